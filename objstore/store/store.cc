// Formats the id of a blob.
#include "objstore/store/store.h"

#include "common/base/codec/text.h"

namespace strata::store {

std::string BlobId::to_hex() const {
  return codec::to_hex(Bytes(bytes));
}

}  // namespace strata::store
