// The encoding of the records in a drive's index. The decoders treat their input as untrusted.
//
// Every record starts with a checksum that covers the cluster, the kind of record, its key and its
// content, so that a record found under the wrong key or from another cluster is not taken for
// good. docs/internals/drive-format.md has the grammar and a worked example.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/store/local/drive/change.h"

namespace strata::drive {

// Ties every record to its cluster.
struct RecordSeed {
  uint64_t value = 0;
  [[nodiscard]] static RecordSeed of_cluster(const Id128& cluster);
};

// Bounds of one log entry, checked when it is decoded. They must admit the largest commit.
inline constexpr uint32_t kLogNamesMax = 262'144;
inline constexpr uint32_t kLogKeyBytesMax = 64 * 1024;

struct RowRecord {
  uint64_t sequence = 0;
  uint64_t placement = 0;
  std::string value;
};
inline constexpr size_t kRowHeaderBytes = 24;
// The first bytes of a row's record; the value follows.
[[nodiscard]] std::string encode_row_header(RecordSeed seed, std::string_view key,
                                            uint64_t sequence, uint64_t placement,
                                            uint64_t value_digest);
[[nodiscard]] Result<RowRecord> decode_row(RecordSeed seed, std::string_view key,
                                           std::string_view record);

// Of a small blob that has one checksum (small_blob.h). digest: xxh3 of its bytes.
[[nodiscard]] uint64_t small_checksum(RecordSeed seed, const Id128& id, uint64_t size_bytes,
                                      uint64_t digest);

// What the index knows of an owned blob.
struct BlobRecord {
  uint64_t size_bytes = 0;
  bool in_index = false;
  uint64_t sequence = 0;
  uint64_t placement = 0;
};
[[nodiscard]] std::string encode_blob(RecordSeed seed, const Id128& id, const BlobRecord& blob);
[[nodiscard]] Result<BlobRecord> decode_blob(RecordSeed seed, const Id128& id,
                                             std::string_view record);

// A change's log entry: the keys it touched, from which recovery finds what another drive lacks.
struct LogRecord {
  uint64_t sequence = 0;
  uint64_t agreed = 0;
  uint64_t failed = 0;  // the epoch's changes after this one and up to `agreed` have succeeded
  uint64_t placement = 0;
  bool marker = false;              // changes nothing, and belongs on every drive
  std::vector<std::string> rows;    // keys put or deleted
  std::vector<BlobName> blobs;      // adopted or dropped
  std::vector<Receipt> receipts{};  // of a marker: one for each member at most
};
[[nodiscard]] std::string encode_log_key(uint64_t sequence);
[[nodiscard]] Result<uint64_t> decode_log_key(std::string_view key);
[[nodiscard]] std::string encode_log(RecordSeed seed, const LogRecord& entry);
[[nodiscard]] Result<LogRecord> decode_log(RecordSeed seed, uint64_t sequence,
                                           std::string_view record);
[[nodiscard]] LogRecord log_record_of(const Change& change);

// A number kept under a name ("log_start").
[[nodiscard]] std::string encode_number(RecordSeed seed, std::string_view name, uint64_t number);
[[nodiscard]] Result<uint64_t> decode_number(RecordSeed seed, std::string_view name,
                                             std::string_view record);

// Numbers and a text kept under a name: a worker's persistent state.
struct MetaRecord {
  std::vector<uint64_t> numbers;  // at most kMetaNumbersMax
  std::string text;
};
inline constexpr uint32_t kMetaNumbersMax = 64;
[[nodiscard]] std::string encode_meta_record(RecordSeed seed, std::string_view name,
                                             const MetaRecord& meta);
[[nodiscard]] Result<MetaRecord> decode_meta_record(RecordSeed seed, std::string_view name,
                                                    std::string_view record);

}  // namespace strata::drive
