// Error hints for virtual-hosted requests whose domain is not configured on this server.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace strata::s3 {

// What to add to an error of a request whose bucket was taken from the path: " The host ..." if the
// host is a name that could have been BUCKET.DOMAIN; empty where it is an address, a name without a
// dot, or one of the domains.
[[nodiscard]] std::string unknown_host_hint(std::string_view host,
                                            std::span<const std::string> domains);

// Whether an error of this code may come from such a mistake.
[[nodiscard]] bool may_mean_host(std::string_view error_code_name) noexcept;

}  // namespace strata::s3
