// Who is calling, and under which address: the one place that knows of proxies.
//
// Thread rule: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/network.h"
#include "common/base/result.h"
#include "common/http/message.h"

namespace strata::http {

// How clients reach a listener, as its operator says.
struct Site {
  std::vector<Network> proxies{};  // whose X-Forwarded-For and X-Forwarded-Proto are believed
  std::string url{};               // "https://s3.example.com"; empty: none
};

// "http[s]://HOST[:PORT]" in lower case, without a slash at its end and without the scheme's own
// port, as clients write it in Host and Origin. kInvalidArgument for anything else.
[[nodiscard]] Result<std::string> parse_public_url(std::string_view text);

// Sets the head's client, secure and public_url. peer: the connection's address without its port;
// tls: whether the connection has TLS. The site outlives the head.
void note_sender(const Site& site, std::string_view peer, bool tls, RequestHead& head);

// Whether Host names a bucket or an account, so that a link has to keep it.
enum class HostNames : bool { kServer, kResource };

// "https://HOST:PORT": what links in an answer begin with. The public URL, else what the request
// says. X-Forwarded-Proto counts here from anybody, for a lie changes only the liar's own links.
[[nodiscard]] std::string address_of_request(const RequestHead& head,
                                             HostNames host_names = HostNames::kServer);

// "host" of "host:port"; "[::1]" keeps its brackets.
[[nodiscard]] std::string_view without_port(std::string_view host) noexcept;
// Whether the client is on this machine.
[[nodiscard]] bool is_from_loopback(const RequestHead& head) noexcept;

}  // namespace strata::http
