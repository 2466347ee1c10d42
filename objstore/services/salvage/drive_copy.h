// The second phase of a salvage: writes the new drive's index and blob files from the surviving
// records (traces.h), and reports the losses.
#pragma once

#include "objstore/services/salvage/blob_bytes.h"
#include "objstore/services/salvage/salvage.h"
#include "objstore/services/salvage/survey.h"

namespace strata::salvage {

struct CopyJob {
  DrivePath from;
  DrivePath to;
  const drive::Identity& identity;
  const Survey& survey;
  Traces& traces;
  const std::function<void(const Loss&)>& lost;
};

// Everything written is durable on return. The caller writes the drive's identity.
[[nodiscard]] Result<Salvaged> copy_drive(const CopyJob& job);

}  // namespace strata::salvage
