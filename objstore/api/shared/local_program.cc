// Checks a request's address, host name, origin and proxy headers.
#include "objstore/api/shared/local_program.h"

#include <algorithm>

#include "common/base/parse.h"
#include "common/net/http/site.h"

namespace strata::api {
namespace {

constexpr size_t kNameShownMax = 253;

// Guards against DNS rebinding: accepts only names that a third party cannot own.
bool is_local_name(const LocalPrograms& local, const std::string& name) {
  const bool address = name.find_first_not_of("0123456789.") == std::string::npos;
  if (address || name.starts_with('[') || name.find('.') == std::string::npos) return true;
  const auto is_below = [&name](const std::string& domain) {
    return name == domain || name.ends_with("." + domain);
  };
  return is_below("localhost") || is_below("local") || is_below("internal") || is_below("test") ||
         std::ranges::any_of(local.domains, is_below);
}

}  // namespace

std::string why_not_local(const LocalPrograms& local, const http::RequestHead& head) {
  const std::string lead =
      "Programs on the server's machine need no credentials, but this request ";
  if (!local.anywhere && !http::is_from_loopback(head)) {
    return lead + "came from " + head.client +
           ". Sign it, or start the server with --weak-credentials anywhere.";
  }
  for (const char* name : {"forwarded", "x-forwarded-for", "via"}) {
    if (head.headers.find(name) == nullptr) continue;
    return lead + "came through a proxy (it has the header " + name + "). Sign it.";
  }
  std::string_view origin = head.headers.get("origin");
  const size_t scheme = origin.find("://");
  if (!origin.empty() && scheme == std::string_view::npos) return lead + "came from a web page.";
  if (!origin.empty()) origin.remove_prefix(scheme + 3);
  for (const std::string_view host : {head.headers.get("host"), origin}) {
    const std::string name = ascii_lower(http::without_port(host).substr(0, kNameShownMax + 1));
    if (name.size() <= kNameShownMax && is_local_name(local, name)) continue;
    std::string why = lead;
    why.append(host.data() == origin.data() ? "came from a web page of " : "went to the name ");
    why.append(name).append(", which a stranger could own. If it is yours, start the server with ");
    return why.append("--domain ").append(name).append(".");
  }
  return {};
}

}  // namespace strata::api
