// Finds and corrects single flipped bits in the files that an index needs in order to open.
//
// A checksum tells which bit is wrong if only one is: CRC32C by its remainder, a short header by
// trying each. One bit is found in each table, each record of the manifest, each header and list of
// operations that a start replays, and in CURRENT.
//
// Every call may block.
#pragma once

#include <string>
#include <vector>

#include "common/runtime/io/file_system.h"

namespace strata::drive {

struct FlippedBit {
  std::string path;
  uint64_t offset = 0;
  std::byte right{};  // the whole byte, so that a read that was wrong once changes nothing
};

// Read-only. Other damage, or an error, ends the part of the search that depends on that data.
[[nodiscard]] std::vector<FlippedBit> find_flipped_bits(io::FileSystem& files,
                                                        const std::string& index_path);
// Writes and flushes the corrected bytes. The index must be closed.
[[nodiscard]] Status correct_bits(io::FileSystem& files, const std::vector<FlippedBit>& bits);

}  // namespace strata::drive
