// Advisor: the pipeline's hook for explaining a client's mistake. Only failed requests reach it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/gateway/response.h"

namespace strata::gateway {

struct Request;

// Thread rule: on any number of loops at once.
class Advisor {
 public:
  virtual ~Advisor() = default;
  // May change `error`, which is the API's form of `cause`, and set the summary's reason. A
  // returned response replaces the API's own, for a client that cannot read that one.
  [[nodiscard]] virtual std::optional<Response> advise(Request& request, const Error& cause,
                                                       ApiError& error) const = 0;
};

// Adds a sentence to a message. Clients match on the cloud's words before it.
inline void add_sentence(std::string& message, std::string_view sentence) {
  if (!message.empty()) message += message.back() == '.' ? " " : ". ";
  message += sentence;
}

}  // namespace strata::gateway
