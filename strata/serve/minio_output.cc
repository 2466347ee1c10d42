// Formats MinIO's version and start-up lines, which name Strata too.
#include "strata/serve/minio_output.h"

#include <fmt/format.h>

#include "strata/base/terminal.h"
#include "strata/base/version.h"

namespace strata::app {

std::string minio_version() {
  // The release whose behaviour is followed.
  return fmt::format("minio version RELEASE.2025-01-20T14-49-07Z (strata {})", kVersion);
}

void announce_as_minio(const BannerInfo& info, bool brief) {
  if (!info.s3) return;
  const auto url = [&info](const HostPort& address) {
    return (info.s3_tls ? "https://" : "http://") + address.to_string();
  };
  const std::string api = "API: " + url(*info.s3);
  if (brief) return print_note(api);
  const std::string title = "Strata in place of MinIO Object Storage Server";
  const std::string guide = "docs/guides/coming-from.md";
  const std::string console = info.console && info.admin ? url(*info.admin) : "";
  // Releases until early 2024 wrote to standard output. The status counts this one server.
  print(fmt::format("\n{}\nStatus:         1 Online, 0 Offline.\nS3-{}\n", title, api));
  if (!console.empty()) print("Console: " + console + "\n");
  print("Documentation: " + guide + "\n");
  print_note(title);
  print_note(api);
  if (!console.empty()) print_note("WebUI: " + console);
  print_note("Docs: " + guide);
}

}  // namespace strata::app
