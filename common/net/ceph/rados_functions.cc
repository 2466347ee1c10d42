// Loads librados once and resolves its function table.
#include "common/net/ceph/rados_functions.h"

namespace strata::ceph {
namespace {

Result<RadosFunctions> load() {
  TRY_ASSIGN(SharedLibrary library, load_library("librados.so.2", "librados2"));
  RadosFunctions functions{std::move(library)};
  TRY(functions.library.complete(kOldestRelease));
  return functions;
}

}  // namespace

Result<const RadosFunctions*> rados_functions() {
  static const Result<RadosFunctions> loaded = load();
  if (!loaded.ok()) return loaded.error();
  return &loaded.value();
}

}  // namespace strata::ceph
