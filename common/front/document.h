// The document in a request's body, with memory for all that it becomes: its text, its tree, and
// what the operation makes of them.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "common/async/byte_source.h"
#include "common/async/task.h"
#include "common/base/memory_account.h"
#include "common/base/result.h"

namespace strata::front {

// As it came, in the parser, in the tree, and as what it means.
inline constexpr uint64_t kDocumentCopies = 4;
// What the nodes of a tree take for a byte of text at most, in JSON, XML and forms.
inline constexpr uint64_t kTreeBytesPerByte = 64;
// What an element that codec::XmlLimits allows takes at most, with its texts and attributes.
inline constexpr uint64_t kXmlElementBytes = 352;

struct DocumentLimits {
  size_t bytes_max = 0;
  uint64_t tree_bytes_max = 0;  // what the nodes take when the parser's limit on them is reached

  // For a document of this length, whatever is in it.
  [[nodiscard]] constexpr uint64_t memory_bytes(uint64_t length) const noexcept {
    const uint64_t bytes = std::min<uint64_t>(length, bytes_max);
    return bytes * kDocumentCopies + std::min(bytes * kTreeBytesPerByte, tree_bytes_max);
  }
};

struct Document {
  std::string text;
  MemoryLease memory;

  // Once the size of the tree is known: gives back what was taken for a larger one.
  void parsed_into(uint64_t tree_bytes) noexcept {
    memory.shrink_to(text.size() * kDocumentCopies + tree_bytes);
  }
};

// stated: the body's length, if it is known. kTooLarge past bytes_max; kBusy if there is no memory
// in time. Without an account (null) there is always room. The body outlives the task.
[[nodiscard]] async::Task<Result<Document>> read_document(async::ByteSource& body,
                                                          std::optional<uint64_t> stated,
                                                          DocumentLimits limits,
                                                          MemoryAccount* account);

}  // namespace strata::front
