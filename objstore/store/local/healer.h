// Read repair: replaces a bad copy of a row or blob with a verified good one, in the background.
//
// Thread rule: from any thread.
#pragma once

#include <string>
#include <vector>

#include "objstore/store/local/core.h"

namespace strata::store::local {

// A copy that was found bad, and on which drive.
struct BadCopy {
  size_t member;
  Error error;
};

// Each counts and logs the bad copies and, unless a repair of them is already in progress, starts
// one. They are called once a good copy has been read somewhere.
void heal_row(Core& core, const std::vector<BadCopy>& bad, uint64_t placement,
              const std::string& key);
void heal_blob(Core& core, const std::vector<BadCopy>& bad, uint64_t placement,
               const drive::BlobName& blob);

// Only counts and logs, for when no drive has a good copy.
void report_bad(Core& core, const std::vector<BadCopy>& bad, std::string_view kind,
                std::string_view name);

}  // namespace strata::store::local
