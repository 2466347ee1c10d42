// Queues and topics as the targets of buckets' events: "sqs:ARN" and "sns:ARN".
#pragma once

#include "objstore/api/sqs_sns/deps.h"
#include "objstore/services/events/target.h"

namespace strata::queues {

// `deps` outlives every use of the targets.
void add_event_targets(const Deps& deps);
// Deletes pending events of the queue or topic, unless it exists.
[[nodiscard]] async::Task<Status> drop_orphaned_events(const Deps& deps, const Arn& arn,
                                                       events::Orphans which);

}  // namespace strata::queues
