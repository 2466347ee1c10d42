// CallWriter: appends to a recording of system calls. After an error it writes nothing more, and
// status() has the first.
//
// Thread rule: one thread.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "blockdev/crash_test/trace/call_format.h"
#include "common/base/result.h"

namespace strata::crash_test {

class CallWriter {
 public:
  // file: empty, and open for reading and writing as long as this lives.
  CallWriter(int file, uint32_t block_bytes);

  // Its index in CallLog::texts.
  [[nodiscard]] uint32_t text(const std::string& text);
  void add_inode(const Inode& inode);
  // The text of the events that follow.
  void set_call(std::string call) { call_ = std::move(call); }
  [[nodiscard]] const std::string& call() const noexcept { return call_; }
  // Returns the position of the data, which a kWrite has.
  uint64_t add_event(FileEvent event, Bytes data = {});
  void add_mark(const std::string& mark);
  // Ends the setup. The recording may grow by limit_bytes from here.
  void begin(uint64_t limit_bytes);
  void finish(const std::vector<std::string>& unseen);

  // Reads data that was added.
  void read(uint64_t position, MutableBytes into);
  void fail_unless(const Status& done);
  [[nodiscard]] const Status& status() const noexcept { return status_; }
  [[nodiscard]] bool has_begun() const noexcept { return setup_bytes_ != 0; }
  [[nodiscard]] uint64_t events() const noexcept { return events_; }

 private:
  void append(CallEntry kind, std::string_view fields, Bytes data = {});

  const int file_;
  Status status_;
  std::string call_;
  std::unordered_map<std::string, uint32_t> texts_;
  uint64_t bytes_ = kCallsMagic.size();
  uint64_t setup_bytes_ = 0;
  uint64_t limit_bytes_ = UINT64_MAX;
  uint64_t text_bytes_ = 0;
  uint64_t entries_ = 0;
  uint64_t events_ = 0;
  uint32_t checksum_ = 0;
};

}  // namespace strata::crash_test
