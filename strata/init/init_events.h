// Parses and creates the queues, topics and bucket notifications of an `--init` document.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>

#include "strata/init/init_plan.h"
#include "strata/init/init_run.h"

namespace strata::app {

[[nodiscard]] Status plan_queue(InitPlan& plan, const nlohmann::json& entry);
[[nodiscard]] Status plan_topic(InitPlan& plan, const nlohmann::json& entry);
[[nodiscard]] Status plan_notifications(InitPlan& plan, const std::string& bucket,
                                        const nlohmann::json& list);

// The buckets must exist. carry_out: sends an S3 request.
[[nodiscard]] Status set_up_events(const InitPlan& plan, const InitDeps& deps,
                                   const std::function<Status(const InitCall&)>& carry_out);

}  // namespace strata::app
