// The table of replacements for MinIO's admin calls.
#include "strata/serve/minio_admin.h"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace strata::app {
namespace {

// A part of the call's name, and the replacement. The first that fits counts.
constexpr auto kReplacements = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"add-user",
     "`strata user create NAME --access-key NAME --secret-key SECRET --policy readwrite`, or the "
     "key `users` in STRATA_INIT"},
    {"remove-user", "`strata user delete NAME`"},
    {"policy/attach", "`strata user attach NAME --policy POLICY`"},
    {"user-or-group-policy", "`strata user attach NAME --policy POLICY`"},
    {"policy/detach", "`aws iam detach-user-policy` on this port"},
    {"polic", "`aws iam create-policy` and its relatives on this port, or STRATA_INIT"},
    {"service-account", "`aws iam create-access-key` on this port"},
    {"access-key", "`aws iam create-access-key` on this port"},
    {"group", "`aws iam create-group` and its relatives on this port"},
    {"user", "`strata user list`"},
    {"info", "`strata status`"},
    {"heal", "`strata scrub start`"},
    {"trace", "the server's log, or the console's list of requests"},
});

}  // namespace

std::string minio_admin_refusal(std::string_view path) {
  std::string_view instead = "`strata --help` to find the command";
  for (const auto& [part, replacement] : kReplacements) {
    if (path.find(part) == std::string_view::npos) continue;
    instead = replacement;
    break;
  }
  return fmt::format(
      R"({{"Code":"NotImplemented","Message":"This is Strata, without MinIO's admin API. Use {}"}})",
      instead);
}

}  // namespace strata::app
