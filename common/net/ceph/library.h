// Loads a Ceph shared library on first use, so that the program can start without it.
#pragma once

#include <initializer_list>
#include <string>

#include "common/base/result.h"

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

class Library {
 public:
  // file: as the linker knows it, "librados.so.2"; package: what Debian calls the package.
  [[nodiscard]] static Result<Library> load(const char* file, const char* package);

  // Converts implicitly to any function pointer.
  struct Symbol {
    void* address;
    template <typename Function>
    operator Function*() const noexcept {
      return reinterpret_cast<Function*>(address);
    }
  };
  // Finds a function under the first of the names that the library has. A failure is recorded: call
  // complete() after the last lookup.
  [[nodiscard]] Symbol find(std::initializer_list<const char*> names);
  // kUnsupported if any function was not found.
  [[nodiscard]] Status complete() const;

 private:
  Library(void* handle, std::string file) : handle_(handle), file_(std::move(file)) {}

  void* handle_;  // stays open: the process may have the library's threads
  std::string file_;
  std::string missing_;  // the first function that was not there
};

}  // namespace strata::ceph
