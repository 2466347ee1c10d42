// Detects damage to flushed records in the RocksDB write-ahead log of a format 1 drive.
//
// A crash leaves a torn tail, so RocksDB stops at the first bad record and treats the rest as never
// written. If a flushed record was damaged instead, that loses data silently. To tell the two
// apart, every record states whether all earlier ones had been flushed: a bad record before such a
// record is damage.
//
// Records after a tear must not be replayed. RocksDB skips a zeroed range (a lost write) and
// continues, which would omit a change in the middle. So the newest log is truncated at the tear.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

// What format 1 has behind every batch, as RocksDB's log data: kept in the log only.
inline constexpr std::string_view kAllBeforeFlushed = "strataF";

// The most that is read of one log file; a longer one is not checked beyond.
inline constexpr uint64_t kCheckedLogBytesMax = uint64_t{1} << 30;

// Where the newest log is torn.
struct TornEnd {
  std::string path;
  uint64_t offset = 0;
};

// kCorrupt, naming file and offset, when flushed records of the logs in this folder are bad; else
// the torn end that a crash left, if it did. A folder that is missing or has no logs is fine. May
// block.
[[nodiscard]] Result<std::optional<TornEnd>> check_logs(io::FileSystem& files,
                                                        const std::string& index_path);

// Truncates the log at the tear and flushes it. Call it before writing records that claim that all
// earlier ones were flushed.
[[nodiscard]] Status cut_off(io::FileSystem& files, const TornEnd& end);

}  // namespace strata::drive
