// PagePipe: bytes of a file on their way from the page cache to a socket, without a copy.
//
// The pipe refers to the pages themselves, not to their place in the file. They are put in first
// and checked then, through a mapping: a page that somebody refers to is not given up by the
// kernel, so what was checked is what is sent. The file's bytes must not be changed in place; it
// may be removed.
//
// Thread rule: one thread at a time; send_pages inside a task on an event loop.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/async/socket.h"
#include "common/base/mutex.h"

namespace strata::io {
class CachedPages;
}

namespace strata::async {

class PagePipe {
 public:
  static constexpr size_t kBytesMax = kMiB;

  // Null where the kernel gives no pipe of that size.
  [[nodiscard]] static std::unique_ptr<PagePipe> create();

  // Where the bytes lie that are to be sent, and what around them has to be looked at.
  struct Range {
    uint64_t offset = 0;  // of what is checked, in the file
    size_t length = 0;    // of it: 1 to kBytesMax
    size_t skip = 0;      // the first so many of these are not sent
    size_t bytes = 0;     // that are sent; from the start of their first page on at most kBytesMax
  };
  using Check = std::function<Status(Bytes)>;
  // Fills the empty pipe. False, without having waited: not all is in memory, or the system cannot
  // do it; read the file instead. After an error or false what lies in the pipe must not be sent.
  [[nodiscard]] Result<bool> fill(io::CachedPages& pages, const Range& range, const Check& check);
  // Bytes in it.
  [[nodiscard]] size_t size() const noexcept { return size_; }

 private:
  friend Task<Status> send_pages(Socket& socket, PagePipe& pages, size_t bytes, Deadline deadline);
  PagePipe(UniqueFd out, UniqueFd in) noexcept : out_(std::move(out)), in_(std::move(in)) {}
  UniqueFd out_;
  UniqueFd in_;
  size_t size_ = 0;
};

// Sends the next `bytes` of the pipe, at most its size. The process ignores SIGPIPE: there is no
// call that would not raise it.
[[nodiscard]] Task<Status> send_pages(Socket& socket, PagePipe& pages, size_t bytes,
                                      Deadline deadline);

// Pipes for many, some of them kept. Thread rule: any thread.
class PagePipes {
 public:
  // At once: the kernel allows a user some memory in pipes, and each takes two descriptors.
  static constexpr size_t kPipesMax = 32;

  // Null: there is none now; read and copy.
  [[nodiscard]] std::unique_ptr<PagePipe> take();
  void give(std::unique_ptr<PagePipe> pipe);

 private:
  Mutex mutex_;
  std::vector<std::unique_ptr<PagePipe>> kept_ GUARDED_BY(mutex_);
  size_t taken_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::async
