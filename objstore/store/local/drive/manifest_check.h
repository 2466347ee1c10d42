// Verifies an index's manifest, which is RocksDB's list of table files.
//
// It is flushed record by record. RocksDB passes over a record that is all zeros (its write was
// lost), and takes one whose length reaches beyond the end of the file for the end. It would then
// open without some of its tables, and remove them.
//
// Every call may block. Damage is kCorrupt with kReasonIndexDamaged.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

inline constexpr std::string_view kCurrentName = "CURRENT";
inline constexpr std::string_view kManifestPrefix = "MANIFEST-";

// What CURRENT says, without its line feed; absent if there is no such file.
[[nodiscard]] Result<std::optional<std::string>> current_manifest(io::FileSystem& files,
                                                                  const std::string& index_path);
// Before the index is opened: no good record begins behind a bad one.
[[nodiscard]] Status check_manifest(io::FileSystem& files, const std::string& index_path);
// Where the last record begins, if a power cut tore it: it is bad, no good one follows, and its
// part of some sector is all zeros. RocksDB would refuse the whole manifest for it.
[[nodiscard]] Result<std::optional<uint64_t>> torn_manifest_end(io::File& manifest);
// While it is open: CURRENT names this manifest, and so many of its bytes are good on the medium.
[[nodiscard]] Status verify_manifest_file(io::FileSystem& files, const std::string& index_path,
                                          const std::string& name, uint64_t bytes);

}  // namespace strata::drive
