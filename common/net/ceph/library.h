// Loads a Ceph shared library on first use, so that the program can start without it.
#pragma once

#include "common/base/shared_library.h"

#ifdef STRATA_WITHOUT_CEPH
#include "common/net/ceph/without_ceph.h"
#else
#define CEPH_FUNCTION_TYPE(function) decltype(&::function)
#endif
// A member of a table of functions. The table's first member is the `library` that it is found in.
// NOLINTBEGIN(bugprone-macro-parentheses): `name` is declared here.
#define CEPH_FUNCTION(prefix, name) \
  CEPH_FUNCTION_TYPE(prefix##_##name) name = library.find({#prefix "_" #name})
// NOLINTEND(bugprone-macro-parentheses)

namespace strata::ceph {

inline constexpr const char* kOldestRelease = "Ceph 16 (Pacific)";

// SharedLibrary::load, but a failure is kUnsupported, also in a build without Ceph.
[[nodiscard]] Result<SharedLibrary> load_library(const char* file, const char* package);

}  // namespace strata::ceph
