// Loads librbd and resolves its functions.
#include "blockdev/volume/rbd/rbd_functions.h"

namespace strata::rbd {
namespace {

Result<RbdFunctions> load() {
  TRY_ASSIGN(SharedLibrary library, ceph::load_library("librbd.so.1", "librbd1"));
  RbdFunctions functions{std::move(library)};
  TRY(functions.library.complete(ceph::kOldestRelease));
  return functions;
}

}  // namespace

Result<const RbdFunctions*> rbd_functions() {
  static const Result<RbdFunctions> loaded = load();
  if (!loaded.ok()) return loaded.error();
  return &loaded.value();
}

}  // namespace strata::rbd
