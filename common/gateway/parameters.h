// Decodes URL query strings, with size limits.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::gateway {

inline constexpr size_t kQueryBytesMax = 16384;
inline constexpr size_t kQueryParametersMax = 128;
inline constexpr size_t kFormBytesMax = 256 * kKiB;  // a policy of 20 KB, percent-encoded thrice

// The reason of a query that cannot be decoded or is too long.
inline constexpr std::string_view kBadQueryReason = "bad_query";

class Parameters {
 public:
  // Decodes percent escapes, and '+' as a space, as signing does. kInvalidArgument for a bad
  // escape, a duplicate name (other than `list`) or an exceeded limit.
  [[nodiscard]] static Result<Parameters> parse(std::string_view raw_query,
                                                std::string_view list = {});

  [[nodiscard]] const std::string* find(std::string_view name) const noexcept;
  [[nodiscard]] std::string_view get(std::string_view name) const noexcept;  // "" if absent
  [[nodiscard]] bool has(std::string_view name) const noexcept { return find(name) != nullptr; }
  // Accepts "true" and "True"; false if absent. kInvalidArgument if the value is not a boolean.
  [[nodiscard]] Result<bool> flag(std::string_view name) const;
  // Up to 2^63 - 1, as the clouds' numbers.
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  [[nodiscard]] const std::vector<std::pair<std::string, std::string>>& all() const noexcept {
    return parameters_;
  }
  // Whether all()[index] was followed by '='.
  [[nodiscard]] bool has_value(size_t index) const { return with_value_.test(index); }

 private:
  std::bitset<kQueryParametersMax> with_value_;
  std::vector<std::pair<std::string, std::string>> parameters_;
};

struct QueryPair {
  std::string name;
  std::string value;
  bool has_value = false;
};
// Decodes and removes the first "name=value", and the '&' after it. nullopt for a bad escape.
[[nodiscard]] std::optional<QueryPair> take_pair(std::string_view& text);

// A number of 63 bits, in decimal digits.
[[nodiscard]] std::optional<uint64_t> parse_long(std::string_view text) noexcept;

}  // namespace strata::gateway
