// ChangedKeys: the keys in which a returning drive may differ from the others, taken from the
// change logs, so that it needs no full comparison.
//
// Thread rule: a thread that may block.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/core.h"

namespace strata::store::local {

// With more, everything is compared: it would take too much memory, and hardly less time.
inline constexpr size_t kChangedKeysMax = 200'000;

struct ChangedKeys {
  std::vector<std::string> blobs;  // keys of kBlobs and of kRows: in order, each once
  std::vector<std::string> rows;
};

// The keys changed after `agreed`, the last sequence at which this instance matched the others.
// `sources` are serving drives that together hold all data. nullopt if a log does not reach back
// that far, or too much has changed.
[[nodiscard]] Result<std::optional<ChangedKeys>> changed_keys(Core& core, size_t instance,
                                                              const std::vector<size_t>& sources,
                                                              uint64_t agreed);

}  // namespace strata::store::local
