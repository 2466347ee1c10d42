// `strata drive salvage`: copies what can be read of a drive into a new one, and lists what is
// lost.
//
// Guarantees
//   1. Nothing in the old drive is made, changed or removed.
//   2. Every record and block that the new drive serves has passed its checksum.
//   3. A row that differs from the old drive's last state is named by a loss, or lies in the range
//      of one, or there is a loss of changes, or the result is `unproven`.
//   4. The new folder has an identity, and so is a drive, only when all else in it is durable.
//
// Thread rule: any one thread. It blocks for as long as the copy takes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "objstore/store/local/drive/identity.h"

namespace strata::salvage {

struct Loss {
  enum class Kind {
    kDamaged,   // the row exists, but some of its data is lost and fails to read
    kOutdated,  // the row is there, and was or may have been changed or removed later
    kMissing,   // the row is not there, and its last change, perhaps a removal, is lost
    kRange,     // rows from `row` to `last_row` may be missing; their names are lost
    kChanges,   // changes are lost, and which rows they touched may be too
    kBodies,    // blobs whose rows are lost
  };
  Kind kind = Kind::kDamaged;
  std::string row{};
  std::string last_row{};  // empty: unbounded
  // Display text for the first three kinds: "object", "BUCKET/KEY", and the version or part.
  std::string what{};
  std::string name{};
  std::string detail{};
  std::string text{};  // the full description, as a sentence
};
[[nodiscard]] std::string_view kind_name(Loss::Kind kind);

struct Salvaged {
  drive::Identity identity;
  uint64_t rows = 0;
  uint64_t blobs = 0;  // intact ones
  uint64_t blob_bytes = 0;
  uint64_t losses = 0;
  bool filling = false;  // not authoritative until refilled from other drives
  // The manifest is damaged or old, and nothing else proves that no table file is gone.
  bool unproven = false;
  std::vector<std::string> damage{};  // damage to index files, whether or not data was lost
  uint64_t damage_not_listed = 0;
};

struct SalvageRequest {
  io::FileSystem& old_files;
  std::string old_path;
  io::FileSystem& new_files;
  std::string new_path;  // missing or empty, and not inside the old one
  // Called for each loss, when all has been copied: rows in their order, then the others.
  std::function<void(const Loss&)> lost;
};

// kConflict: a server has the old drive open. kInvalidArgument: the paths are unsuitable. After any
// other error the new folder may have files, but is not a drive.
[[nodiscard]] Result<Salvaged> salvage_drive(const SalvageRequest& request);

}  // namespace strata::salvage
