// MarkPipe: a named pipe to which a crash test's workload writes progress marks, one per line.
//
// Thread rule: one thread at a time; descriptor() from any.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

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

}  // namespace strata::crash_test
