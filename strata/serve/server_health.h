// ServerHealth: whether the server is ready, and the warnings for its operator.
#pragma once

#include <string>
#include <vector>

#include "strata/control/admin_api.h"
#include "strata/serve/services.h"

namespace strata::app {

// Thread rule: the checks run during the start, on its thread; the const methods on any afterwards.
class ServerHealth {
 public:
  ServerHealth(Runtime& runtime, const Services& services)
      : runtime_(runtime), options_(runtime.options), services_(services) {}

  // Warns if only one of data folder and drives is new. Call it before the drives are opened.
  void check_for_lost_folders();
  // Finds the guarantees that the filesystems of the data folder and the drives lack.
  void check_filesystems();
  // Warns of files that could not be read. Call it after the volumes and disk APIs are opened.
  void check_for_quarantined_files();

  [[nodiscard]] Readiness readiness() const;
  [[nodiscard]] std::vector<std::string> warnings() const;
  [[nodiscard]] const std::vector<std::string>& durability_warnings() const noexcept {
    return missing_promises_;
  }
  // A line for each volume that is not healthy.
  [[nodiscard]] std::vector<std::string> failed_volumes() const;
  // A line for each volume whose attachment to this host is broken; they are logged too.
  [[nodiscard]] std::vector<std::string> broken_attachments() const;

 private:
  Runtime& runtime_;
  const ServeOptions& options_;
  const Services& services_;
  std::vector<std::string> missing_promises_;
  std::vector<std::string> warnings_;  // about the data folder
};

}  // namespace strata::app
