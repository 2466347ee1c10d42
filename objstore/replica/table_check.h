// TableCheck: reads every table file of a drive's index from the medium, and compares its checksum.
// It asks no cursor and no cache, so it is a second witness that a walk over the drive missed
// nothing, and that a look-up which found nothing is right.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <optional>
#include <vector>

#include "objstore/drive/drive.h"

namespace strata::replica {

class TableCheck {
 public:
  // The drive outlives this.
  explicit TableCheck(const drive::Drive& drive) : drive_(drive) {}

  // About a MiB more, which is added to `bytes`. True when all files have been read and are good.
  // kBusy says nothing of the drive: the step may be made again.
  [[nodiscard]] Result<bool> step(uint64_t& bytes);

 private:
  [[nodiscard]] Result<bool> step_of_file(uint64_t& bytes);

  const drive::Drive& drive_;
  std::optional<std::vector<drive::IndexFile>> left_;  // the last one is being read
  std::optional<drive::IndexFileCheck> file_;
};

// Whether a segment with live values is missing or cut short. Walks over the places of all values.
[[nodiscard]] Result<bool> has_lost_values(const drive::Drive& drive);

// Whether another drive may be emptied on this one's word: its tables verify, and its segments hold
// every value. A drive with damaged tables gets the mark of Drive::note_index_damage.
[[nodiscard]] bool is_sound(drive::Drive& drive);

}  // namespace strata::replica
