// MarkPipe: a named pipe to which a workload writes progress marks, one per line.
//
// Thread rule: one thread at a time; descriptor() from any.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::harness {

inline constexpr uint64_t kMarkBytesMax = 4095;  // PIPE_BUF less the newline: one atomic write

class MarkPipe {
 public:
  // Every user may write to it: databases seldom run as root.
  [[nodiscard]] static Result<MarkPipe> create(const std::string& path);
  // All lines that were written before the call and not yet taken. It does not wait.
  [[nodiscard]] Result<std::vector<std::string>> take();
  // kInvalidArgument if the last line lacks its newline.
  [[nodiscard]] Status check_complete() const;
  [[nodiscard]] int descriptor() const noexcept { return pipe_.get(); }

 private:
  explicit MarkPipe(UniqueFd pipe) : pipe_(std::move(pipe)) {}
  UniqueFd pipe_;
  std::string line_;
};

// Replaces `path` with a plain file of these marks, which every user may read.
[[nodiscard]] Status write_marks(const std::string& path, std::span<const std::string> marks);

}  // namespace strata::harness
