// Decides which version of a key a salvage keeps, from its traces and the damage found. No I/O
// here.
#pragma once

#include <optional>
#include <string_view>

#include "objstore/services/salvage/survey.h"

namespace strata::salvage {

struct Resolution {
  std::optional<std::string_view> record;  // in the traces; absent: the key is not there
  uint64_t sequence = 0;    // of the change that put or removed a row or blob; 0: not known
  bool bad_record = false;  // it fails its own checksum, and is left out
  // Holes that may have held something newer.
  std::vector<const Hole*> holes;
};

[[nodiscard]] Resolution resolve(const Survey& survey, drive::RecordSeed seed, drive::Table table,
                                 const KeyTraces& traces);

}  // namespace strata::salvage
