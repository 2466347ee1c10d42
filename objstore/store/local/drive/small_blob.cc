// Computes the checksums of small blobs, and reads and verifies their ranges.
#include "objstore/store/local/drive/small_blob.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/digest/checksum.h"

namespace strata::drive {

namespace {

constexpr uint64_t kSumBytes = 8;

// The number of bytes that one checksum covers.
uint64_t unit_of(uint64_t size_bytes) {
  return size_bytes <= kWholeBlobBytesMax ? kWholeBlobBytesMax : kBlockBytes;
}

uint64_t header_bytes_of(uint64_t size_bytes) {
  if (size_bytes <= kWholeBlobBytesMax) return kSumBytes;
  return BlobLayout{size_bytes}.blocks() * kSumBytes;
}

// Calls each(number, checksum) for the units of `data`, which begins at `offset` of the blob.
template <typename Each>
Status for_each_sum(RecordSeed seed, const Id128& id, uint64_t size_bytes, uint64_t offset,
                    Bytes data, Each each) {
  if (size_bytes <= kWholeBlobBytesMax) {
    return each(0, small_checksum(seed, id, size_bytes, digest::xxh3(data)));
  }
  for (uint64_t block = offset / kBlockBytes; !data.empty(); ++block) {
    const Bytes one = data.first(std::min<size_t>(kBlockBytes, data.size()));
    TRY(each(block, block_checksum(seed, id, block, one)));
    data = data.subspan(one.size());
  }
  return {};
}

Status check_small(RecordSeed seed, const BlobName& blob, Bytes header, uint64_t offset,
                   Bytes data) {
  const auto compare = [&](uint64_t number, uint64_t computed) -> Status {
    const auto stored = load_little<uint64_t>(header.data() + number * kSumBytes);
    if (stored == computed) return {};
    return Error(Code::kCorrupt,
                 fmt::format("small blob record: checksum {:016x} stored, {:016x} computed", stored,
                             computed));
  };
  return for_each_sum(seed, blob.id, blob.size_bytes, offset, data, compare);
}

Status check_record_length(const BlobName& blob, uint64_t stored) {
  const uint64_t expected = header_bytes_of(blob.size_bytes) + blob.size_bytes;
  if (stored == expected && stored > blob.size_bytes) return {};
  return Error(Code::kCorrupt,
               fmt::format("small blob record: {} bytes stored, {} expected", stored, expected));
}

}  // namespace

std::string encode_small_header(RecordSeed seed, const Id128& id, Bytes bytes) {
  std::string header(header_bytes_of(bytes.size()), '\0');
  const MutableBytes sums = std::as_writable_bytes(std::span(header));
  (void)for_each_sum(seed, id, bytes.size(), 0, bytes, [&](uint64_t number, uint64_t sum) {
    store_little(sums.data() + number * kSumBytes, sum);
    return Status();
  });
  return header;
}

std::string encode_small(RecordSeed seed, const Id128& id, Bytes bytes) {
  return encode_small_header(seed, id, bytes).append(as_text(bytes));
}

uint64_t small_bytes_of_record(uint64_t record_bytes) noexcept {
  constexpr uint64_t kBlockWithSum = kBlockBytes + kSumBytes;
  const uint64_t sums = record_bytes <= kWholeBlobBytesMax + kSumBytes
                            ? 1
                            : (record_bytes + kBlockWithSum - 1) / kBlockWithSum;
  return record_bytes - std::min(record_bytes, sums * kSumBytes);
}

Result<Bytes> decode_small(RecordSeed seed, const BlobName& blob, std::string_view record) {
  TRY(check_record_length(blob, record.size()));
  const Bytes data = as_bytes(record).last(blob.size_bytes);
  TRY(check_small(seed, blob, as_bytes(record), 0, data));
  return data;
}

Index::ValueCheck small_record_check(RecordSeed seed) {
  return [seed](std::string_view key, std::string_view value) -> Status {
    const std::optional<Id128> id = Id128::from_key(key);
    if (!id) return Error(Code::kCorrupt, "its key is no id");
    TRY(decode_small(seed, {.id = *id, .size_bytes = small_bytes_of_record(value.size())}, value));
    return {};
  };
}

SmallRead::SmallRead(const BlobName& blob, uint64_t offset, uint64_t blocks)
    : blob_(blob),
      offset_(offset < blob.size_bytes ? round_down(offset, unit_of(blob.size_bytes)) : 0) {
  bytes_ = std::min(blob.size_bytes - offset_, blocks * unit_of(blob.size_bytes));
}

Result<bool> SmallRead::run(const Index& index, RecordSeed seed, Tier tier, MutableBytes buffer) {
  lacking_ = {};
  TRY_ASSIGN(const std::optional<Index::Value> value, index.find_value(blob_.id.key(), tier));
  if (!value) return false;
  TRY(check_record_length(blob_, value->size()));
  const uint64_t header_bytes = header_bytes_of(blob_.size_bytes);
  const bool lent = !buffer.empty() && blob_.size_bytes > kWholeBlobBytesMax;
  const uint64_t own_bytes = header_bytes + (lent ? 0 : bytes_);
  own_ = std::make_unique_for_overwrite<std::byte[]>(own_bytes);
  const MutableBytes own(own_.get(), own_bytes);
  header_ = own.first(header_bytes);
  data_ = lent ? buffer.first(bytes_) : own.subspan(header_bytes);
  // One read where header and data are adjacent, on the disk and here.
  const bool together = !lent && offset_ == 0;
  if (!together) {
    TRY_ASSIGN(const bool known, value->read(0, header_, tier));
    if (!known) return false;
  }
  const uint64_t at = together ? 0 : header_bytes + offset_;
  const MutableBytes out = together ? own : data_;
  TRY_ASSIGN(const bool read, value->read(at, out, tier));
  if (!read) {
    // Not with a lent buffer: a caller whose read timed out could not reclaim it.
    if (!lent) lacking_ = value->read_from_memory(at, out);
    return false;
  }
  TRY(check(seed));
  return true;
}

Status SmallRead::check(RecordSeed seed) const {
  return check_small(seed, blob_, header_, offset_, data_);
}

}  // namespace strata::drive
