// Refuses calls of MinIO's admin API (`mc admin`). Each error names Strata's equivalent.
#pragma once

#include <string>
#include <string_view>

namespace strata::app {

inline constexpr std::string_view kMinioAdminPaths = "/minio/admin/";

// The body of the 501 for a path below kMinioAdminPaths: an error in JSON, whose message mc shows.
[[nodiscard]] std::string minio_admin_refusal(std::string_view path);

}  // namespace strata::app
