// The part of a saved state that is not in the object store. The store keeps it as JSON beside its
// own part.
//
// Thread rule: any thread that may block, one at a time.
#pragma once

#include <memory>
#include <string>

#include "common/gateway/faults/saved_emulation.h"
#include "strata/serve/services.h"

namespace strata::app {

// An attachment that this server can restore.
struct CheckedAttachment {
  std::string clock{};
  worker::SettingsByName workers{};
  faults::SavedEmulation emulation{};
  std::unique_ptr<exports::CheckedVolumes> volumes{};
};

// Copies the data of the volumes. Call it while no request and no background work runs.
[[nodiscard]] Result<std::string> make_attachment(Services& services);
// The text may come from a file of any origin. Changes nothing.
[[nodiscard]] Result<CheckedAttachment> check_attachment(Services& services,
                                                         const std::string& text);
// Removes the data of volumes that no state refers to. A failure is only logged.
void free_unused_volume_data(Services& services);

}  // namespace strata::app
