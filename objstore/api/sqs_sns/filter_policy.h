// The filter policies of subscriptions. Source: Amazon SNS developer guide, "Message filtering".
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "objstore/services/queues/message.h"

namespace strata::queues {

// kInvalidArgument for anything that passes_filter() cannot apply. Only a body policy may nest.
[[nodiscard]] Status check_filter_policy(std::string_view text, bool on_body);

// The policy must have passed check_filter_policy().
[[nodiscard]] bool passes_filter(const nlohmann::json& policy, bool on_body,
                                 const Message& message);

}  // namespace strata::queues
