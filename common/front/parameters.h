// The parameters of a URL's query and of a posted form, decoded once and bounded.
#pragma once

#include <bitset>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::front {

inline constexpr size_t kQueryBytesMax = 16384;
inline constexpr size_t kQueryParametersMax = 128;
inline constexpr size_t kFormBytesMax = 256 * kKiB;  // a policy of 20 KB, percent-encoded thrice

// The reason of a query that cannot be decoded or is too long.
inline constexpr std::string_view kBadQueryReason = "bad_query";

class Parameters {
 public:
  // Percent escapes are decoded and '+' is a space, as signing does it. kInvalidArgument for a bad
  // escape, a name that comes twice (but `list`), and past a bound.
  [[nodiscard]] static Result<Parameters> parse(std::string_view raw_query,
                                                std::string_view list = {});

  [[nodiscard]] const std::string* find(std::string_view name) const noexcept;
  [[nodiscard]] std::string_view get(std::string_view name) const noexcept;  // "" if absent
  [[nodiscard]] bool has(std::string_view name) const noexcept { return find(name) != nullptr; }
  // "true" and "True"; absent: false. kInvalidArgument for what is neither.
  [[nodiscard]] Result<bool> flag(std::string_view name) const;
  // Up to 2^63 - 1, as the clouds' numbers.
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  [[nodiscard]] const std::vector<std::pair<std::string, std::string>>& all() const noexcept {
    return parameters_;
  }
  // Whether the parameter at that place of all() came with a '='.
  [[nodiscard]] bool has_value(size_t index) const { return with_value_.test(index); }

 private:
  std::bitset<kQueryParametersMax> with_value_;
  std::vector<std::pair<std::string, std::string>> parameters_;
};

// A form of AWS's query protocol. kInvalidArgument for what is not percent-encoded UTF-8, a name
// that comes twice, or too many.
using Form = std::map<std::string, std::string, std::less<>>;
[[nodiscard]] Result<Form> parse_form(std::string_view text, size_t parameters_max);

// A number of 63 bits, in decimal digits.
[[nodiscard]] std::optional<uint64_t> parse_long(std::string_view text) noexcept;

}  // namespace strata::front
