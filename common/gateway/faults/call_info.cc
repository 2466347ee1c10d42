// Derives a request's traits, bucket and key.
#include "common/gateway/faults/call_info.h"

#include <algorithm>

#include "common/base/parse.h"

namespace strata::faults {

std::string normalized_name(std::string_view operation) {
  std::string out = ascii_lower(operation);
  std::erase(out, ' ');
  return out;
}

CallInfo call_info_of(const gateway::Request& request) {
  const std::string_view resource = request.summary.resource;
  const size_t slash = std::min(resource.find('/'), resource.size());
  return {request, normalized_name(request.summary.operation),
          std::string(resource.substr(0, slash)),
          std::string(resource.substr(std::min(slash + 1, resource.size()))),
          gateway::traits_of(request.summary, request.head.method)};
}

}  // namespace strata::faults
