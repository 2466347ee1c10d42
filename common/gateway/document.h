// Reads a request body as a document, reserving memory for its text, its parse tree and the
// operation's own copy.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "common/base/memory_account.h"
#include "common/base/result.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/task.h"

namespace strata::gateway {

// Copies of the text: as received, in the parser, in the tree and in the decoded result.
inline constexpr uint64_t kDocumentCopies = 4;
// Upper bound on tree node bytes per byte of text, for JSON, XML and forms.
inline constexpr uint64_t kTreeBytesPerByte = 64;
// Upper bound on the size of an element within codec::XmlLimits, with its text and attributes.
inline constexpr uint64_t kXmlElementBytes = 384;

struct DocumentLimits {
  size_t bytes_max = 0;
  uint64_t tree_bytes_max = 0;  // tree size at the parser's node limit

  // Worst-case memory for a document of this length.
  [[nodiscard]] constexpr uint64_t memory_bytes(uint64_t length) const noexcept {
    const uint64_t bytes = std::min<uint64_t>(length, bytes_max);
    return bytes * kDocumentCopies + std::min(bytes * kTreeBytesPerByte, tree_bytes_max);
  }
};

struct Document {
  std::string text;
  MemoryLease memory;

  // Releases the excess reservation once the tree's size is known.
  void parsed_into(uint64_t tree_bytes) noexcept {
    memory.shrink_to(text.size() * kDocumentCopies + tree_bytes);
  }
};

// stated: the body's length, if known. account: null for no limit. kTooLarge past bytes_max; kBusy
// if the wait for memory times out. The body outlives the task.
[[nodiscard]] async::Task<Result<Document>> read_document(async::ByteSource& body,
                                                          std::optional<uint64_t> stated,
                                                          DocumentLimits limits,
                                                          MemoryAccount* account);

}  // namespace strata::gateway
