// The console's origin and transport checks, and its cookies; all from the request head alone.
//
// Three things that a browser does on a stranger's behalf are refused: requests that another page
// makes (Origin, Sec-Fetch-Site), requests to a name that only pretends to be this server (DNS
// rebinding: Host), and passwords sent in the clear over a network.
#pragma once

#include <string>
#include <string_view>

#include "common/net/http/message.h"

namespace strata::app {

// A header that pages of other origins cannot set without a CORS preflight.
inline constexpr std::string_view kConsoleHeader = "x-strata-console";

// Whether the Host means the browser's own machine: localhost, 127.x.y.z or [::1], with any port.
[[nodiscard]] bool names_this_machine(std::string_view host) noexcept;

// Whether a password may be sent over the connection: under TLS, or in the clear to the browser's
// own machine, which is also where ssh, kubectl and container engines forward ports.
[[nodiscard]] bool is_safe(const http::RequestHead& request) noexcept;

// Whether the browser says that the request comes from the console's page. A mutation must carry
// kConsoleHeader; a form cannot, so there the browser must vouch for the origin.
enum class SentBy { kScript, kForm };
[[nodiscard]] bool is_from_own_page(const http::RequestHead& request, SentBy sender);

// A cookie's value, or empty. any_ending: match the first cookie whose name has this prefix.
[[nodiscard]] std::string_view cookie_value(const http::Headers& headers, std::string_view name,
                                            bool any_ending = false);

// The name of the session's cookie. Cookies are shared by the ports of a host, so it has the port.
[[nodiscard]] std::string session_cookie(const http::RequestHead& request);
// The session cookie's value. any_port: fall back to the cookie of another port.
[[nodiscard]] std::string session_token(const http::RequestHead& request, bool any_port);

}  // namespace strata::app
