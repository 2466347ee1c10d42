// Parses CIDR notation and matches addresses by prefix.
#include "common/base/network.h"

#include <arpa/inet.h>

#include <string>

#include "common/base/parse.h"

namespace strata {

bool Network::contains(std::string_view text) const {
  const std::optional<Network> host = parse_network(text);
  if (!host || host->v6 != v6) return false;
  for (int bit = 0; bit < prefix_bits; ++bit) {
    const auto byte = static_cast<size_t>(bit / 8);
    const unsigned mask = 0x80U >> (bit % 8);
    if ((host->address[byte] & mask) != (address[byte] & mask)) return false;
  }
  return true;
}

std::optional<Network> parse_network(std::string_view text) {
  if (text.size() > 64) return std::nullopt;
  Network network;
  const size_t slash = text.find('/');
  const std::string address(text.substr(0, slash));
  network.v6 = address.find(':') != std::string::npos;
  const int family = network.v6 ? AF_INET6 : AF_INET;
  if (inet_pton(family, address.c_str(), network.address.data()) != 1) return std::nullopt;
  const int bits_max = network.v6 ? 128 : 32;
  network.prefix_bits = bits_max;
  if (slash != std::string_view::npos) {
    const auto bits = parse_u64(text.substr(slash + 1));
    if (!bits || *bits > static_cast<uint64_t>(bits_max)) return std::nullopt;
    network.prefix_bits = static_cast<int>(*bits);
  }
  return network;
}

}  // namespace strata
