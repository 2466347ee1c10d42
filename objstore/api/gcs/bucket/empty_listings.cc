// storage.folders.list, which always returns an empty list here.
#include "objstore/api/gcs/call/operations.h"

namespace strata::gcs {

ResponseTask list_no_folders(const Call& /*call*/) {
  co_return json_response(R"({"kind":"storage#folders"})");
}

}  // namespace strata::gcs
