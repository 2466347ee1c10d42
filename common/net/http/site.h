// Determines a request's client address and public URL. All reverse proxy handling is here.
//
// Thread rule: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/network.h"
#include "common/base/result.h"
#include "common/net/http/message.h"

namespace strata::http {

// The configured proxies and public URL of a listener.
struct Site {
  std::vector<Network> proxies{};  // trusted for X-Forwarded-For and X-Forwarded-Proto
  std::string url{};               // "https://s3.example.com"; empty: none
};

// "http[s]://HOST[:PORT]" in lower case, without a slash at its end and without the scheme's own
// port, as clients write it in Host and Origin. kInvalidArgument for anything else.
[[nodiscard]] Result<std::string> parse_public_url(std::string_view text);

// Sets the head's client, secure and public_url. peer: the connection's address without its port;
// tls: whether the connection has TLS. The site outlives the head.
void resolve_client(const Site& site, std::string_view peer, bool tls, RequestHead& head);

// Whether Host names a bucket or an account, so that a link has to keep it.
enum class HostNames : bool { kServer, kResource };

// The "https://HOST:PORT" prefix for links in a response: the public URL if set, else taken from
// the request. X-Forwarded-Proto is accepted from anyone here, since a forged value affects only
// the sender's own links.
[[nodiscard]] std::string address_of_request(const RequestHead& head,
                                             HostNames host_names = HostNames::kServer);

// "host" of "host:port"; "[::1]" keeps its brackets.
[[nodiscard]] std::string_view without_port(std::string_view host) noexcept;
// Whether the client is on this machine.
[[nodiscard]] bool is_from_loopback(const RequestHead& head) noexcept;

}  // namespace strata::http
