// dlopen and symbol lookup for Ceph's libraries.
#include "common/net/ceph/library.h"

#include <dlfcn.h>
#include <fmt/format.h>

namespace strata::ceph {

#ifdef STRATA_WITHOUT_CEPH
constexpr bool kBuiltWithCeph = false;
#else
constexpr bool kBuiltWithCeph = true;
#endif

Result<Library> Library::load(const char* file, const char* package) {
  if (!kBuiltWithCeph) {
    return Error(
        Code::kUnsupported,
        "this program was built without Ceph's headers: install those of Ceph 16 or later, "
        "on Debian with `apt-get install librados-dev librbd-dev`, and build it again");
  }
  void* const handle = dlopen(file, RTLD_NOW | RTLD_LOCAL);
  if (handle != nullptr) return Library(handle, file);
  const char* const why = dlerror();
  return Error(Code::kUnsupported,
               fmt::format("Ceph's library {} cannot be loaded ({}): install it, on Debian with "
                           "`apt-get install {}`",
                           file, why == nullptr ? "no reason given" : why, package));
}

Library::Symbol Library::find(std::initializer_list<const char*> names) {
  for (const char* const name : names) {
    if (void* const found = dlsym(handle_, name)) return {found};
  }
  if (missing_.empty()) missing_ = *names.begin();
  return {nullptr};
}

Status Library::complete() const {
  if (missing_.empty()) return {};
  return Error(Code::kUnsupported,
               fmt::format("Ceph's library {} is too old, it has no {}: Strata needs Ceph 16 "
                           "(Pacific) or later",
                           file_, missing_));
}

}  // namespace strata::ceph
