// Creates the queues, topics and bucket notifications of an `--init` document.
#pragma once

#include <functional>

#include "strata/init/init_plan.h"
#include "strata/init/init_run.h"

namespace strata::app {

// The buckets must exist. carry_out: sends an S3 request.
[[nodiscard]] Status set_up_events(const InitPlan& plan, const InitDeps& deps,
                                   const std::function<Status(const InitCall&)>& carry_out);

}  // namespace strata::app
