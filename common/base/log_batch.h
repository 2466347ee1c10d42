// Batches high-volume log lines, so that many go out in one write.
//
// Thread rule: a Batch belongs to the thread that made it, which has one at most.
#pragma once

#include <memory>
#include <string_view>

#include "common/base/log.h"

namespace strata::log {

// Buffers this thread's write_batched() lines. They are written by flush(), on destruction, at
// about 3 KiB, and before any other line of the thread.
class Batch {
 public:
  Batch();
  ~Batch();
  Batch(const Batch&) = delete;
  Batch& operator=(const Batch&) = delete;

  void add(Level level, std::string_view event, Fields fields);
  void flush() noexcept;

 private:
  struct Lines;
  std::unique_ptr<Lines> lines_;  // allocated with the first line
};

// As write(), into the thread's Batch if it has one.
void write_batched(Level level, std::string_view event, Fields fields);

}  // namespace strata::log
