// The first bytes of HTTP and TLS, and the error for such a client.
#include "blockdev/export/nbd/foreign_client.h"

#include <fmt/format.h>

#include "common/base/strings.h"

namespace strata::nbd {

std::string_view foreign_client_problem(Bytes first_bytes) noexcept {
  const std::string_view start = as_text(first_bytes).substr(0, 4);
  if (start.starts_with("\x16\x03")) {
    return "the client began with TLS, as for https://, but this port serves NBD; `strata status` "
           "lists the ports";
  }
  if (!is_one_of(start, {"GET ", "PUT ", "POST", "HEAD", "DELE", "OPTI", "PATC"})) return {};
  return "the client sent HTTP, but this port serves NBD; `strata status` lists the ports";
}

std::string response_for_http_client() {
  constexpr std::string_view kBody =
      "<Error><Code>InvalidRequest</Code><Message>This is Strata's port for NBD, which is not "
      "HTTP. `strata status` lists the other ports, and `strata env` prints them for clients."
      "</Message></Error>\n";
  return fmt::format(
      "HTTP/1.1 400 Bad Request\r\nContent-Type: application/xml\r\nContent-Length: {}\r\n"
      "Connection: close\r\n\r\n{}",
      kBody.size(), kBody);
}

}  // namespace strata::nbd
