// The parameters of a URL's query, decoded once and bounded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.h"

namespace strata::front {

inline constexpr size_t kQueryBytesMax = 16384;
inline constexpr size_t kQueryParametersMax = 100;

class Parameters {
 public:
  // kInvalidArgument for a bad escape, a name that comes twice (but `list`), and past a bound.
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

 private:
  std::vector<std::pair<std::string, std::string>> parameters_;
};

// A number of 63 bits, in decimal digits.
[[nodiscard]] std::optional<uint64_t> parse_long(std::string_view text) noexcept;

}  // namespace strata::front
