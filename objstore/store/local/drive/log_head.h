// The file `head` of an index: how far its segments have been flushed.
//
// A truncated segment cannot be detected from its own content, so this file is the independent
// check. It is written after the flush that it records, so it may lag but is never ahead.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/segment_format.h"

namespace strata::drive {

class ReserveFile;

inline constexpr std::string_view kLogHeadName = "head";

struct LogHead {
  SegmentPoint flushed;
  bool closed = false;  // the index was closed there, and its tables hold every record
  friend bool operator==(const LogHead&, const LogHead&) = default;
};

[[nodiscard]] std::string encode_log_head(const LogHead& head);
// Absent if there is no such file: an older program wrote the index. kCorrupt if it is damaged.
[[nodiscard]] Result<std::optional<LogHead>> read_log_head(io::FileSystem& files,
                                                           const std::string& index_path);

class LogHeadFile {
 public:
  // Writes and flushes `head`. If the disk has no space for it, there is no file afterwards and
  // updates do nothing. reserve: may be null.
  [[nodiscard]] Status open(io::FileSystem& files, const std::string& index_path,
                            ReserveFile* reserve, const LogHead& head);
  // Flushed only if the head is closed. A full disk is no error: the file then lags.
  [[nodiscard]] Status update(const LogHead& head);
  void close() { file_.reset(); }

 private:
  std::unique_ptr<io::File> file_;
  LogHead noted_;
};

}  // namespace strata::drive
