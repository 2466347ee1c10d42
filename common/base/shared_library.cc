// dlopen and symbol lookup.
#include "common/base/shared_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

namespace strata {

Result<SharedLibrary> SharedLibrary::load(const char* file, const char* package) {
  void* const handle = dlopen(file, RTLD_NOW | RTLD_LOCAL);
  if (handle != nullptr) return SharedLibrary(handle, file);
  const char* const why = dlerror();
  return Error(Code::kIo,
               fmt::format("the library {} cannot be loaded ({}): install it, on Debian with "
                           "`apt-get install {}`",
                           file, why == nullptr ? "no reason given" : why, package));
}

SharedLibrary::Symbol SharedLibrary::find(std::initializer_list<const char*> names) {
  for (const char* const name : names) {
    if (void* const found = dlsym(handle_, name)) return {found};
  }
  if (missing_.empty()) missing_ = *names.begin();
  return {nullptr};
}

Status SharedLibrary::complete(const char* needed) const {
  if (missing_.empty()) return {};
  return Error(Code::kUnsupported,
               fmt::format("the library {} is too old, it has no {}: Strata needs {} or later",
                           file_, missing_, needed));
}

}  // namespace strata
