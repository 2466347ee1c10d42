// IP addresses and networks.
#pragma once

#include <array>
#include <optional>
#include <string_view>

namespace strata {

struct Network {
  std::array<unsigned char, 16> address{};
  int prefix_bits = 0;
  bool v6 = false;

  // False for a text that is no address, or one of the other family.
  [[nodiscard]] bool contains(std::string_view text) const;
};

// "10.0.0.0/8", "::1"; an address alone is a network of one.
[[nodiscard]] std::optional<Network> parse_network(std::string_view text);

}  // namespace strata
