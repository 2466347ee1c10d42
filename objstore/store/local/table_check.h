// TableCheck: verifies the checksum of every table file of a drive's index, reading from the
// medium. It uses no cursor or cache, so it independently confirms that a scan missed nothing and
// that a negative lookup was right.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <optional>
#include <vector>

#include "objstore/store/local/drive/drive.h"

namespace strata::store::local {

class TableCheck {
 public:
  // The drive outlives this.
  explicit TableCheck(const drive::Drive& drive) : drive_(drive) {}

  // Reads about one more MiB, and adds the amount to `bytes`. True when all files have been read
  // and are good. kBusy says nothing of the drive: the step may be made again.
  [[nodiscard]] Result<bool> step(uint64_t& bytes);

 private:
  [[nodiscard]] Result<bool> step_of_file(uint64_t& bytes);

  const drive::Drive& drive_;
  std::optional<std::vector<drive::IndexFile>> left_;  // the last one is being read
  std::optional<drive::IndexFileCheck> file_;
};

// Whether a segment with live values is missing or cut short. Walks over the locations of all
// values.
[[nodiscard]] Result<bool> has_lost_values(const drive::Drive& drive);

// Whether this drive is reliable enough to refill another: its tables verify, and its segments hold
// every value. A drive with damaged tables gets the mark of Drive::mark_index_damaged.
[[nodiscard]] bool is_sound(drive::Drive& drive);

}  // namespace strata::store::local
