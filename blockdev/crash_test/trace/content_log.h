// ContentLog: records changes to the bytes of files, and knows what the recording says each holds.
// Errors go to the writer.
//
// Thread rule: one thread.
#pragma once

#include <unordered_map>

#include "blockdev/crash_test/model/folder_model.h"
#include "blockdev/crash_test/trace/call_writer.h"
#include "blockdev/crash_test/trace/held_file.h"

namespace strata::crash_test {

struct FileRange {
  uint64_t offset = 0;
  uint64_t length = kTracedFileBytesMax;
  [[nodiscard]] uint64_t end() const noexcept { return offset + length; }
};

class ContentLog {
 public:
  explicit ContentLog(CallWriter& writer) : writer_(writer) {}

  [[nodiscard]] uint64_t size_of(InodeId inode) { return files_[inode].size; }
  void resize(InodeId inode, uint64_t size);
  // As far as the range lies within the file.
  void zero(InodeId inode, FileRange range);
  void write(InodeId inode, uint64_t offset, Bytes data, bool synchronous);
  // Records a write whose bytes are in the file now.
  void read_back(InodeId inode, const HeldFile& file, FileRange range, bool synchronous);

  // Records the file's size, and the bytes in which it differs from the recording.
  void compare(InodeId inode, const HeldFile& file, FileRange range = {});
  // Records only bytes, with an event for each page. Returns how many it has read; holes are
  // skipped.
  uint64_t compare_pages(InodeId inode, const HeldFile& readable, FileRange range);
  [[nodiscard]] HeldFile open_readable(const HeldFile& file);

 private:
  [[nodiscard]] bool allows_size(uint64_t size);
  [[nodiscard]] Bytes read_real(const HeldFile& readable, FileRange range);
  [[nodiscard]] Bytes read_recorded(InodeId inode, FileRange range);
  [[nodiscard]] uint64_t next_data(InodeId inode, const HeldFile& readable, uint64_t offset);
  uint64_t compare_range(InodeId inode, const HeldFile& readable, FileRange range,
                         bool joins_pages);
  void write_differences(InodeId inode, uint64_t offset, Bytes real, bool joins_pages);

  CallWriter& writer_;
  std::unordered_map<InodeId, FileContent> files_;
  ByteVector real_;
  ByteVector recorded_;
};

}  // namespace strata::crash_test
