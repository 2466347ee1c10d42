// Maps a website request to a redirect or an object key. No I/O. Thread rule: any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "objstore/object/bucket_config/website.h"

namespace strata::bucket_config {

// The parts of the request that a redirect keeps unless it overrides them.
struct WebsiteRequest {
  std::string_view protocol;  // http or https
  std::string_view host;      // as the Host header has it
  std::string_view key;       // decoded, without the leading slash; empty for the root
};

struct Redirect {
  int status = 301;
  std::string location;
};

// The redirect of a site that only redirects: host and protocol change, the key stays.
[[nodiscard]] Redirect redirect_everything(const RedirectAll& all, const WebsiteRequest& request);

// The redirect of the first matching rule, or nullopt. Without `error_status` (before the object
// lookup) only rules without an error code match; with it, only rules for that status.
[[nodiscard]] std::optional<Redirect> route_website(const WebsiteConfiguration& website,
                                                    const WebsiteRequest& request,
                                                    std::optional<int> error_status);

// The object key to serve: a folder, or the root, maps to its index document.
[[nodiscard]] std::string website_key(const WebsiteConfiguration& website, std::string_view key);

}  // namespace strata::bucket_config
