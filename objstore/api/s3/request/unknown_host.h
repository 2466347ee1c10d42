// Error hints for virtual-hosted requests whose domain is not configured on this server.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace strata::s3 {

// A hint ("The host ...") to append to the error of a path-style request whose host looks like
// BUCKET.DOMAIN. Empty for an IP address, a name without a dot, or a configured domain.
[[nodiscard]] std::string unknown_host_hint(std::string_view host,
                                            std::span<const std::string> domains);

// Whether an error of this code may come from such a mistake.
[[nodiscard]] bool may_mean_host(std::string_view error_code_name) noexcept;

}  // namespace strata::s3
