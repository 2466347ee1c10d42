// Locates a flipped bit from a checksum mismatch, in each kind of index file.
#include "objstore/store/local/drive/flipped_bits.h"

#include <algorithm>
#include <array>
#include <climits>
#include <optional>

#include "objstore/store/local/drive/corrected_file_system.h"
#include "objstore/store/local/drive/index_check.h"
#include "objstore/store/local/drive/log_fragment.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/rocksdb_table_check.h"
#include "objstore/store/local/drive/segment_files.h"

namespace strata::drive {

namespace {

constexpr uint32_t kCrc32cPolynomial = 0x82f63b78;  // with its lowest bit first
constexpr uint64_t kCurrentBytesMax = 64;
// No record of an index is longer; a header that says so is not followed.
constexpr uint32_t kOperationBytesMax = 128 * kMiB;

struct Bit {
  uint64_t offset = 0;
  std::byte mask{};
};

Bit bit_number(uint64_t number) {
  return {number / CHAR_BIT, std::byte{1} << (number % CHAR_BIT)};
}

// The one bit among so many bytes that makes their CRC32C differ by `difference`. A wrong last bit
// changes it by the polynomial, and each bit before that by one more step of the division.
std::optional<Bit> bit_by_crc(uint32_t difference, uint64_t bytes) {
  uint32_t change = kCrc32cPolynomial;
  for (uint64_t number = bytes * CHAR_BIT; number > 0 && difference != 0; --number) {
    if (change == difference) return bit_number(number - 1);
    change = (change >> 1) ^ ((change & 1) == 0 ? 0 : kCrc32cPolynomial);
  }
  return std::nullopt;
}

// Finds the bit of `bytes` whose flip makes is_good() true, and leaves it corrected.
template <typename IsGood>
std::optional<Bit> bit_by_trial(MutableBytes bytes, IsGood is_good) {
  for (uint64_t number = 0; number < bytes.size() * CHAR_BIT; ++number) {
    const Bit bit = bit_number(number);
    bytes[bit.offset] ^= bit.mask;
    if (is_good()) return bit;
    bytes[bit.offset] ^= bit.mask;
  }
  return std::nullopt;
}

// Finds and corrects the flipped bit in the bad fragment at the start of `rest`.
std::optional<Bit> bit_of_fragment(MutableBytes rest) {
  if (rest.size() < kFragmentHeaderBytes) return std::nullopt;
  const auto is_good = [&] { return valid_fragment(rest).has_value(); };
  if (const auto bit = bit_by_trial(rest.first(kFragmentHeaderBytes), is_good)) return bit;
  const size_t length = load_little<uint16_t>(rest.data() + kFragmentLengthAt);
  if (kFragmentHeaderBytes + length > rest.size()) return std::nullopt;
  const uint32_t sum = digest::crc32c(Bytes(rest).subspan(kFragmentTypeAt, 1 + length));
  std::optional<Bit> bit = bit_by_crc(sum ^ stored_fragment_sum(rest), length);
  if (!bit) return std::nullopt;
  bit->offset += kFragmentHeaderBytes;
  rest[bit->offset] ^= bit->mask;
  return is_good() ? bit : std::nullopt;
}

// In a long list, other damage may look like one bit.
bool are_operations_with(Bit bit, Bytes damaged) {
  ByteVector corrected(damaged.begin(), damaged.end());
  corrected[bit.offset] ^= bit.mask;
  for (std::string_view rest = as_text(Bytes(corrected)); !rest.empty();) {
    if (!take_operation(rest)) return false;
  }
  return true;
}

// Searches file by file. Each step reads with the corrections found so far applied.
class BitSearch {
 public:
  BitSearch(io::FileSystem& files, const std::string& folder) : files_(files), folder_(folder) {}

  Status run() {
    TRY_ASSIGN(const std::string manifest, search_current());
    TRY(search_manifest(io::join_path(folder_, manifest)));
    TRY_ASSIGN(const Index::Outline before, outline());
    for (const IndexFile& file : before.files) {
      if (file.name.ends_with(".sst")) (void)search_table(file);
    }
    TRY_ASSIGN(const Index::Outline after, outline());
    return after.replay_from ? search_segments(*after.replay_from) : Status();
  }
  [[nodiscard]] const std::vector<FlippedBit>& found() const { return found_; }

 private:
  [[nodiscard]] Result<Index::Outline> outline() const {
    CorrectedFileSystem view(files_, found_);
    return Index::outline(view, folder_);
  }

  // Returns the manifest's name.
  Result<std::string> search_current() {
    const std::string path = io::join_path(folder_, kCurrentName);
    TRY_ASSIGN(ByteVector bytes, io::read_file(files_, path, kCurrentBytesMax));
    TRY_ASSIGN(const std::vector<std::string> names, files_.list(folder_));
    const std::string_view text = as_text(Bytes(bytes));
    const std::string_view name = text.substr(0, text.size() - 1);
    const auto is_good = [&] {
      return text.ends_with('\n') && name.starts_with(kManifestPrefix) &&
             std::ranges::binary_search(names, name);
    };
    if (is_good()) return std::string(name);
    const std::optional<Bit> bit = bit_by_trial(bytes, is_good);
    if (!bit) return Error(Code::kCorrupt, "CURRENT names no manifest");
    found_.push_back({path, bit->offset, bytes[bit->offset]});
    return std::string(name);
  }

  Status search_manifest(const std::string& path) {
    TRY_ASSIGN(const auto file, files_.open(path, {.direct = true}));
    const AlignedMemory memory = allocate_aligned(kLogBlockBytes);
    for (uint64_t offset = 0;; offset += kLogBlockBytes) {
      TRY_ASSIGN(const size_t got, file->read_at(offset, {memory.get(), kLogBlockBytes}));
      const MutableBytes block(memory.get(), got);
      for (;;) {
        const size_t bad_at = end_of_fragments(block);
        const std::optional<Bit> bit = bit_of_fragment(block.subspan(bad_at));
        if (!bit) break;
        found_.push_back({path, offset + bad_at + bit->offset, block[bad_at + bit->offset]});
      }
      if (got < kLogBlockBytes) return {};
    }
  }

  Status search_table(const IndexFile& table) {
    TRY_ASSIGN(IndexFileCheck check, IndexFileCheck::open(files_, folder_, table));
    Result<bool> good = false;
    while (good.ok() && !*good) good = check.step();
    if (good.ok() || check.bytes_read() != table.size_bytes) return {};
    if (table.checksum.size() != sizeof(uint32_t)) return {};
    const auto right_sum = load_big<uint32_t>(as_bytes(table.checksum).data());
    const std::optional<Bit> bit = bit_by_crc(check.sum() ^ right_sum, table.size_bytes);
    if (!bit) return {};
    const std::string path = io::join_path(folder_, table.name);
    TRY_ASSIGN(const auto file, files_.open(path, {}));
    std::array<std::byte, 1> wrong{};
    TRY(file->read_at(bit->offset, wrong));
    // In a long file other damage may look like one bit, and the first read may have been wrong.
    const FlippedBit candidate{path, bit->offset, wrong[0] ^ bit->mask};
    CorrectedFileSystem view(files_, {candidate});
    TRY(check_table_blocks(view, path));
    found_.push_back(candidate);
    return {};
  }

  Status search_segments(SegmentPoint at) {
    const SegmentFiles segments(files_, folder_, 1);
    MediumReader reader(segments);
    for (;;) {
      const std::string path = segments.path(at.segment);
      TRY_ASSIGN(const Bytes first, reader.read(at, kRecordHeaderBytes));
      ByteVector bytes(first.begin(), first.end());
      std::optional<RecordHeader> header;
      const auto is_good = [&] { return (header = decode_header(bytes, at)).has_value(); };
      if (!is_good()) {
        const std::optional<Bit> bit = bit_by_trial(bytes, is_good);
        if (bit) found_.push_back({path, at.offset + bit->offset, bytes[bit->offset]});
      }
      if (!header || header->operation_bytes > kOperationBytesMax) return {};
      const uint64_t end = at.offset + record_bytes(header->operation_bytes, header->value_bytes);
      if (end > kSegmentBytesLimit) return {};
      at.offset += kRecordHeaderBytes;
      TRY_ASSIGN(const Bytes operations, reader.read(at, header->operation_bytes));
      const uint32_t difference = digest::crc32c(operations) ^ header->operation_sum;
      const std::optional<Bit> bit = bit_by_crc(difference, operations.size());
      if (bit && are_operations_with(*bit, operations)) {
        found_.push_back({path, at.offset + bit->offset, operations[bit->offset] ^ bit->mask});
      }
      at = header->last ? SegmentPoint{at.segment + 1, 0}
                        : SegmentPoint{at.segment, static_cast<uint32_t>(end)};
    }
  }

  io::FileSystem& files_;
  const std::string& folder_;
  std::vector<FlippedBit> found_;
};

}  // namespace

std::vector<FlippedBit> find_flipped_bits(io::FileSystem& files, const std::string& index_path) {
  BitSearch search(files, index_path);
  (void)search.run();  // whoever opens the index meets that error again
  return search.found();
}

Status correct_bits(io::FileSystem& files, const std::vector<FlippedBit>& bits) {
  for (const FlippedBit& bit : bits) {
    TRY_ASSIGN(const auto file, files.open(bit.path, {.write = true}));
    TRY(file->write_stable_at(bit.offset, Bytes(&bit.right, 1)));
  }
  return {};
}

}  // namespace strata::drive
