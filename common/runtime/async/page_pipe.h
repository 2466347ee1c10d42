// PagePipe: sends file data from the page cache to a socket without a copy, using splice(2).
//
// The pipe references the pages themselves, not file offsets. They are spliced in first and then
// verified through a mapping. The kernel does not evict a referenced page, so the verified bytes
// are the ones sent. The file may be removed, but must not be overwritten in place.
//
// Thread rule: one thread at a time; send_pages inside a task on an event loop.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/socket.h"

namespace strata::io {
class CachedPages;
}

namespace strata::async {

class PagePipe {
 public:
  static constexpr size_t kBytesMax = kMiB;

  // Null where the kernel gives no pipe of that size.
  [[nodiscard]] static std::unique_ptr<PagePipe> create();

  // The range to verify, and the part of it to send.
  struct Range {
    uint64_t offset = 0;  // file offset of the range to verify
    size_t length = 0;    // of that range: 1 to kBytesMax
    size_t skip = 0;      // leading bytes that are verified but not sent
    size_t bytes = 0;     // to send; at most kBytesMax counted from their first page's start
  };
  using Check = std::function<Status(Bytes)>;
  // Fills the empty pipe without blocking. False if the range is not fully cached or cannot be
  // spliced; read the file instead. After an error or false, do not send the pipe's contents.
  [[nodiscard]] Result<bool> fill(io::CachedPages& pages, const Range& range, const Check& check);
  // Bytes in it.
  [[nodiscard]] size_t size() const noexcept { return size_; }

 private:
  friend Task<Result<size_t>> send_pages(Socket& socket, PagePipe& pages, size_t bytes,
                                         Deadline deadline);
  PagePipe(UniqueFd out, UniqueFd in) noexcept : out_(std::move(out)), in_(std::move(in)) {}
  UniqueFd out_;
  UniqueFd in_;
  size_t size_ = 0;
};

// Sends as many of the pipe's next `bytes` (1 to its size) as the socket takes, and returns their
// number. Waits until it takes some. The process must ignore SIGPIPE, which splice() cannot
// suppress.
[[nodiscard]] Task<Result<size_t>> send_pages(Socket& socket, PagePipe& pages, size_t bytes,
                                              Deadline deadline);

// A bounded pool of reusable pipes. Thread rule: any thread.
class PagePipePool {
 public:
  // Limit on pipes in use: the kernel limits a user's pipe memory, and each takes two descriptors.
  static constexpr size_t kPipesMax = 32;

  // Null if no pipe is available; read and copy instead.
  [[nodiscard]] std::unique_ptr<PagePipe> take();
  void give(std::unique_ptr<PagePipe> pipe);

 private:
  Mutex mutex_;
  std::vector<std::unique_ptr<PagePipe>> kept_ GUARDED_BY(mutex_);
  size_t taken_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::async
