// Reassembles RocksDB's log fragments into records, and reports the bytes skipped.
#include "objstore/services/salvage/record_file.h"

#include "objstore/store/local/drive/log_fragment.h"

namespace strata::salvage {

namespace {
constexpr size_t kJoinedBytesMax = 256 * kMiB;
}  // namespace

Result<uint64_t> read_records(DamagedFile& file, const RecordVisitor& visitor) {
  using drive::FragmentType;
  uint64_t good_to = 0;     // the end of the last whole record
  uint64_t written_to = 0;  // the end of the last byte that is not zero
  uint64_t begun_at = 0;    // of the record in `joined`
  bool skipping = false;    // something is bad between good_to and here
  bool in_record = false;
  std::string joined;
  for (uint64_t at = 0; at < file.size();) {
    const uint64_t block_rest = drive::kLogBlockBytes - at % drive::kLogBlockBytes;
    if (block_rest < drive::kFragmentHeaderBytes) {
      at += block_rest;
      continue;
    }
    const std::string_view rest = file.read(at, block_rest);
    const std::optional<size_t> length = drive::valid_fragment(as_bytes(rest));
    if (!length) {
      ++at;
      if (rest.front() != '\0') written_to = at;
      skipping = true;
      in_record = false;
      continue;
    }
    const auto type = static_cast<FragmentType>(rest[drive::kFragmentTypeAt]);
    if (type == FragmentType::kFull || type == FragmentType::kFirst) {
      skipping = skipping || in_record;
      in_record = true;
      begun_at = at;
      joined.clear();
    }
    written_to = at += drive::kFragmentHeaderBytes + *length;
    if (!in_record || joined.size() > kJoinedBytesMax) {
      skipping = true;
      in_record = false;
      continue;
    }
    joined.append(rest.substr(drive::kFragmentHeaderBytes, *length));
    if (type != FragmentType::kFull && type != FragmentType::kLast) continue;
    if (skipping) visitor.skipped(good_to, begun_at);
    skipping = in_record = false;
    good_to = at;
    TRY(visitor.record(joined));
  }
  if (written_to > good_to) visitor.skipped(good_to, written_to);
  return good_to;
}

}  // namespace strata::salvage
