// A shared library that is loaded when it is first needed, and not at the program's start.
#pragma once

#include <initializer_list>
#include <string>

#include "common/base/result.h"

namespace strata {

class SharedLibrary {
 public:
  // file: as the linker knows it, "librados.so.2"; package: what Debian calls the package.
  // kIo with the linker's reason. That can pass: loading takes descriptors and memory.
  [[nodiscard]] static Result<SharedLibrary> load(const char* file, const char* package);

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
  // kUnsupported if any function was not found. needed: the oldest release that has them all.
  [[nodiscard]] Status complete(const char* needed) const;

 private:
  SharedLibrary(void* handle, std::string file) : handle_(handle), file_(std::move(file)) {}

  void* handle_;  // stays open: the process may have the library's threads
  std::string file_;
  std::string missing_;  // the first function that was not there
};

}  // namespace strata
