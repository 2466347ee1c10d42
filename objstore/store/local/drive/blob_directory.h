// BlobDirectory: a drive's blob files, spread over 256 folders: creates, opens, lists and removes
// them.
//
// A failed write is reported to the drive's health.
// Thread rule: any thread; every call may block.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "objstore/store/local/drive/blob_check.h"
#include "objstore/store/local/drive/blob_copy.h"
#include "objstore/store/local/drive/blob_file.h"
#include "objstore/store/local/drive/drive_health.h"
#include "objstore/store/local/drive/drive_records.h"

namespace strata::drive {

class BlobDirectory {
 public:
  BlobDirectory(const OpenFolder& folder, RecordSeed seed, DriveHealth& health)
      : folder_(folder), seed_(seed), health_(health) {}

  [[nodiscard]] Result<BlobFileWriter> create(const Id128& id);
  [[nodiscard]] Result<BlobFileReader> open(const BlobName& blob) const;
  // Opens the file to verify all of it, from the medium.
  [[nodiscard]] Result<BlobFileCheck> check(const BlobName& blob) const;
  // Removes a file that no record owns. A missing file is no error.
  void remove(const Id128& id);
  // Begins to create or replace the blob's file in steps. kNoSpace if it does not fit.
  [[nodiscard]] Result<BlobCopy> begin_copy(const BlobName& blob);
  // Replaces the blob's file by a copy that `from` supplies and that is verified on the way.
  [[nodiscard]] Status rewrite(const BlobName& blob, BlobFileReader& from);

  // A file in one of the 256 folders.
  struct Entry {
    std::string name;
    std::optional<Id128> id;  // of a blob; absent: the remains of a rewrite
  };
  [[nodiscard]] Result<std::vector<Entry>> list(uint8_t folder) const;
  // When the entry's file was last written: wall time, milliseconds since 1970.
  [[nodiscard]] Result<int64_t> modified_ms(uint8_t folder, const std::string& name) const;
  [[nodiscard]] Status remove_entry(uint8_t folder, const std::string& name);
  // Removes all files that no record owns, unless the index is damaged. Only while the drive opens:
  // later, an upload's file has no record yet.
  [[nodiscard]] Status sweep(const DriveRecords& records);

 private:
  [[nodiscard]] std::string blob_path(const Id128& id) const;
  [[nodiscard]] std::string blob_folder(uint8_t folder) const;
  [[nodiscard]] Status make_blob_folder(const Id128& id);

  const OpenFolder& folder_;
  const RecordSeed seed_;
  DriveHealth& health_;
  Mutex mutex_;
  std::set<std::string> folders_ GUARDED_BY(mutex_);  // known to exist, and flushed
};

}  // namespace strata::drive
