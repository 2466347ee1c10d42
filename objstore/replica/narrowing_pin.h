// NarrowingPin: a pin that can be told what its reader needs. Until then it holds every blob that
// is dropped, as any ReadPin does. A store that can free the others meanwhile gives such pins.
#pragma once

#include <vector>

#include "objstore/replica/store.h"

namespace strata::replica {

class NarrowingPin : public ReadPin {
 public:
  // Once at most.
  virtual void hold_only(std::vector<BlobId> blobs) = 0;
};

}  // namespace strata::replica
