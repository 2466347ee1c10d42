// NarrowingPin: a ReadPin that can be restricted to the blobs its reader needs. Until then it holds
// every dropped blob. A store returns such pins if it can free the other blobs early.
#pragma once

#include <vector>

#include "objstore/store/store.h"

namespace strata::store {

class NarrowingPin : public ReadPin {
 public:
  // Releases all blobs except these. Call it at most once.
  virtual void hold_only(std::vector<BlobId> blobs) = 0;
};

}  // namespace strata::store
