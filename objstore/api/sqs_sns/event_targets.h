// Queues and topics as the targets of buckets' events: "sqs:ARN" and "sns:ARN".
#pragma once

#include "objstore/api/sqs_sns/deps.h"
#include "objstore/services/events/target.h"

namespace strata::queues {

// `deps` and `formats` outlive every use of the targets.
void add_event_targets(const Deps& deps, events::Targets& targets, const events::Formats& formats);

}  // namespace strata::queues
