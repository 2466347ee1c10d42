// Reads and writes a File as a stream, from its start.
//
// Thread rule: one thread at a time. The file outlives the function, whose copies each have their
// own position.
#pragma once

#include <functional>
#include <utility>

#include "common/runtime/io/file_system.h"

namespace strata::io {

// Each call fills the whole buffer. kCorrupt if the file ends before.
[[nodiscard]] inline std::function<Status(MutableBytes)> read_in_order(File& file) {
  return [&file, at = uint64_t{0}](MutableBytes buffer) mutable -> Status {
    TRY_ASSIGN(const size_t got, file.read_at(at, buffer));
    at += got;
    return got == buffer.size() ? Status() : Error(Code::kCorrupt, "the file ends too early");
  };
}

[[nodiscard]] inline std::function<Status(Bytes)> write_in_order(File& file) {
  return [&file, at = uint64_t{0}](Bytes bytes) mutable {
    return file.write_at(std::exchange(at, at + bytes.size()), bytes);
  };
}

}  // namespace strata::io
