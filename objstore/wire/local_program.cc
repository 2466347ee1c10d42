#include "objstore/wire/local_program.h"

#include <algorithm>
#include <string>

#include "common/access/global_context.h"
#include "common/base/parse.h"

namespace strata::wire {

namespace {

std::string_view without_port(std::string_view host) {
  if (host.starts_with('[')) return host.substr(0, host.find(']') + 1);
  return host.substr(0, host.find(':'));
}

// A name that a stranger cannot own: a page may have its own name lead to this machine.
bool is_local_name(std::string_view host) {
  host = without_port(host);
  if (host.empty() || host.starts_with('[')) return true;
  const bool address = std::all_of(host.begin(), host.end(),
                                   [](char c) { return (c >= '0' && c <= '9') || c == '.'; });
  if (address || host.find('.') == std::string_view::npos) return true;
  const std::string lower = ascii_lower(host);
  constexpr std::string_view kLocal[] = {".localhost", ".local", ".internal", ".test"};
  return std::any_of(std::begin(kLocal), std::end(kLocal),
                     [&](std::string_view end) { return lower.ends_with(end); });
}

}  // namespace

bool is_local_program(const http::RequestHead& head, std::string_view peer, bool from_anywhere) {
  const std::string_view address = access::address_of_peer(peer);
  const bool loopback = address.starts_with("127.") || address == "::1" || address == "unix" ||
                        address.starts_with("::ffff:127.");
  if (!loopback && !from_anywhere) return false;
  for (const char* name : {"forwarded", "x-forwarded-for", "via"}) {
    if (head.fields.find(name) != nullptr) return false;
  }
  if (!is_local_name(head.fields.get("host"))) return false;
  const std::string_view origin = head.fields.get("origin");
  if (origin.empty()) return true;
  const size_t scheme = origin.find("://");
  return scheme != std::string_view::npos && is_local_name(origin.substr(scheme + 3));
}

}  // namespace strata::wire
