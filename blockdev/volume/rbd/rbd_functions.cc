// Loads librbd and resolves its functions.
#include "blockdev/volume/rbd/rbd_functions.h"

namespace strata::rbd {
namespace {

Result<RbdFunctions> load() {
  TRY_ASSIGN(ceph::Library library, ceph::Library::load("librbd.so.1", "librbd1"));
  RbdFunctions functions{std::move(library)};
  // Volumes need a Ceph release one newer than objects do.
  if (const Status whole = functions.library.complete(); !whole.ok()) {
    return whole.error().with_context("volumes on Ceph need Ceph 16 (Pacific) or later");
  }
  return functions;
}

}  // namespace

Result<const RbdFunctions*> rbd_functions() {
  static const Result<RbdFunctions> loaded = load();
  if (!loaded.ok()) return loaded.error();
  return &loaded.value();
}

}  // namespace strata::rbd
