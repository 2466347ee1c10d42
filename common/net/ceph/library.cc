// Loads Ceph's libraries, unless the program was built without their headers.
#include "common/net/ceph/library.h"

namespace strata::ceph {

#ifdef STRATA_WITHOUT_CEPH
constexpr bool kBuiltWithCeph = false;
#else
constexpr bool kBuiltWithCeph = true;
#endif

Result<SharedLibrary> load_library(const char* file, const char* package) {
  if (!kBuiltWithCeph) {
    return Error(
        Code::kUnsupported,
        "this program was built without Ceph's headers: install those of Ceph 16 or later, "
        "on Debian with `apt-get install librados-dev librbd-dev`, and build it again");
  }
  Result<SharedLibrary> library = SharedLibrary::load(file, package);
  if (!library.ok()) return Error(Code::kUnsupported, library.error().message);
  return library;
}

}  // namespace strata::ceph
