// IP networks in CIDR notation, and whether they contain an address.
#pragma once

#include <array>
#include <optional>
#include <string_view>

namespace strata {

struct Network {
  std::array<unsigned char, 16> address{};
  int prefix_bits = 0;
  bool v6 = false;

  // False if the text is not an address, or belongs to the other address family.
  [[nodiscard]] bool contains(std::string_view text) const;
};

// "10.0.0.0/8", "::1"; an address alone is a network of one.
[[nodiscard]] std::optional<Network> parse_network(std::string_view text);

}  // namespace strata
