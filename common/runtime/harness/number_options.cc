// Words the errors for numbers that are malformed or out of range.
#include "common/runtime/harness/number_options.h"

#include <fmt/format.h>

#include "common/base/parse.h"

namespace strata::harness {

Result<uint64_t> option_in_range(std::string_view option, const Result<uint64_t>& value,
                                 uint64_t least, uint64_t most, std::string_view range) {
  if (!value.ok()) return value.error().with_context(option);
  if (*value >= least && *value <= most) return value;
  return Error(Code::kInvalidArgument, fmt::format("{} is {}", option, range));
}

Result<uint64_t> whole_number(std::string_view text) {
  if (const std::optional<uint64_t> number = parse_u64(text)) return *number;
  return Error(Code::kInvalidArgument, fmt::format("'{}' is no whole number", text.substr(0, 32)));
}

}  // namespace strata::harness
