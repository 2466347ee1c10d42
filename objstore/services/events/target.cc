// Looks up targets by scheme and payload formats by subscription.
#include "objstore/services/events/target.h"

#include <fmt/format.h>

namespace strata::events {

Result<std::shared_ptr<Target>> Targets::find(std::string_view name) const {
  const size_t colon = name.find(':');
  const auto found = resolvers_.find(name.substr(0, colon));
  if (colon == std::string_view::npos || found == resolvers_.end()) {
    return Error(Code::kNotFound, fmt::format("this server has no target {}", name));
  }
  return found->second(name.substr(colon + 1));
}

Result<Payload> Formats::render(const Notice& notice) const {
  const Format& format = formats_.at(static_cast<size_t>(notice.subscription.format) - 1);
  if (!format) return Error(Code::kUnsupported, "this server does not write events in that format");
  return format(notice.event, notice.subscription);
}

}  // namespace strata::events
