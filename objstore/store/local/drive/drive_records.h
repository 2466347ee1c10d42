// DriveRecords: reads and verifies the records in a drive's index: rows, blobs, the log and marks.
//
// kCorrupt: this drive's copy is bad. kIo: it cannot be read.
// Thread rule: any thread. Calls may block, unless their Tier forbids it.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "objstore/store/local/drive/drive_health.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/record_format.h"
#include "objstore/store/local/drive/small_blob.h"

namespace strata::drive {

// Names of marks. filling: the drive is being backfilled, so its content is not consistent. strays:
// it may hold rows and blobs of placements that belong to other drives.
inline constexpr std::string_view kFillingName = "filling";
inline constexpr std::string_view kStraysName = "strays";
// A mark's value is "1", but an interrupted start may leave `filling` with one of these.
inline constexpr std::string_view kFillingAtStart = "2";  // it was comparing the drive with others
inline constexpr std::string_view kFillingOlderCopy = "3";  // it had found an older copy

// A view that is cheap to copy; the drive outlives it.
class DriveRecords {
 public:
  DriveRecords(const Index& index, RecordSeed seed, const DriveHealth& health) noexcept
      : index_(index), seed_(seed), health_(health) {}

  struct RowFound {
    bool would_block = false;
    std::optional<RowRecord> row;
  };
  [[nodiscard]] Result<RowFound> get_row(std::string_view key, Tier tier) const;
  // SmallRead::run on this drive.
  [[nodiscard]] Result<bool> read_small(SmallRead& read, Tier tier, MutableBytes buffer = {}) const;
  // The record of a small blob (small_blob.h), checked.
  [[nodiscard]] Result<std::string> small_record(const BlobName& blob) const;
  [[nodiscard]] Result<std::optional<BlobRecord>> blob_record(const Id128& id) const;
  // Whether two different reads of the index agree that the blob has no record.
  [[nodiscard]] Result<bool> is_unowned(const Id128& id) const;

  // The last sequence in the log and what that entry says was agreed; both 0 for an empty log.
  struct Position {
    uint64_t sequence = 0;
    uint64_t agreed = 0;
  };
  [[nodiscard]] Result<Position> position() const;
  // Entries after `after`, in order; stops early when the function returns an error.
  [[nodiscard]] Status read_log(uint64_t after,
                                const std::function<Status(const LogRecord&)>& each) const;
  // Log entries up to this one may be missing.
  [[nodiscard]] Result<uint64_t> stored_log_start() const;

  // Marks are named flags in Table::kMeta; Drive::set_mark writes them.
  [[nodiscard]] Result<bool> has_mark(std::string_view name) const;
  // Whether the drive is being filled from others, so that its content is not yet consistent.
  [[nodiscard]] Result<bool> filling() const;
  // The value of that mark; empty without it.
  [[nodiscard]] Result<std::string> filling_mark() const;

 private:
  const Index& index_;
  const RecordSeed seed_;
  const DriveHealth& health_;
};

}  // namespace strata::drive
