// Scans the manifest's records for damage and for a torn tail.
#include "objstore/store/local/drive/manifest_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/aligned_memory.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/log_fragment.h"

namespace strata::drive {

namespace {

// Reads a file from the medium, by the blocks of RocksDB's logs.
class BlockReader {
 public:
  explicit BlockReader(io::File& file) : file_(file), memory_(allocate_aligned(kLogBlockBytes)) {}
  // Valid until the next call.
  Result<Bytes> read(uint64_t offset) {
    TRY_ASSIGN(const size_t got, file_.read_at(offset, {memory_.get(), kLogBlockBytes}));
    return Bytes(memory_.get(), got);
  }

 private:
  io::File& file_;
  const AlignedMemory memory_;
};

Result<uint64_t> end_of_good_records(BlockReader& blocks) {
  for (uint64_t offset = 0;; offset += kLogBlockBytes) {
    TRY_ASSIGN(const Bytes block, blocks.read(offset));
    const size_t end = end_of_fragments(block);
    // The last bytes of a block stay unused if no header fits there.
    if (block.size() < kLogBlockBytes || end + kFragmentHeaderBytes <= kLogBlockBytes) {
      return offset + end;
    }
  }
}

// The rest of the bad record itself, in later blocks, does not count.
Result<bool> has_record_behind(BlockReader& blocks, uint64_t bad_at) {
  size_t at = bad_at % kLogBlockBytes + 1;
  for (uint64_t offset = round_down(bad_at, kLogBlockBytes);; offset += kLogBlockBytes, at = 0) {
    TRY_ASSIGN(const Bytes block, blocks.read(offset));
    for (; at < block.size(); ++at) {
      if (valid_fragment(block.subspan(at), static_cast<uint8_t>(FragmentType::kFirst)))
        return true;
    }
    if (block.size() < kLogBlockBytes) return false;
  }
}

// Whether a sector between `from` and the end of its block was never written.
Result<bool> has_unwritten_sector(BlockReader& blocks, uint64_t from) {
  constexpr size_t kSmallestSectorBytes = 512;
  TRY_ASSIGN(const Bytes block, blocks.read(round_down(from, kLogBlockBytes)));
  for (size_t at = from % kLogBlockBytes; at < block.size();) {
    const size_t end = std::min<size_t>(round_up(at + 1, kSmallestSectorBytes), block.size());
    const auto is_zero = [](std::byte byte) { return byte == std::byte{0}; };
    if (std::ranges::all_of(block.subspan(at, end - at), is_zero)) return true;
    at = end;
  }
  return false;
}

Error damaged_manifest(std::string message) {
  return Error(Code::kCorrupt, kReasonIndexDamaged, std::move(message));
}

}  // namespace

Result<std::optional<std::string>> current_manifest(io::FileSystem& files,
                                                    const std::string& index_path) {
  const auto file = files.open(io::join_path(index_path, kCurrentName), {.direct = true});
  if (!file.ok() && file.error().code == Code::kNotFound) return std::optional<std::string>();
  if (!file.ok()) return file.error();
  BlockReader blocks(**file);
  TRY_ASSIGN(const Bytes read, blocks.read(0));
  std::string name(as_text(read));
  // Without its line feed it names no file.
  if (name.ends_with('\n')) return std::optional(name.substr(0, name.size() - 1));
  return damaged_manifest(io::join_path(index_path, kCurrentName) + " is damaged");
}

Status check_manifest(io::FileSystem& files, const std::string& index_path) {
  TRY_ASSIGN(const std::optional<std::string> name, current_manifest(files, index_path));
  if (!name || !name->starts_with(kManifestPrefix) || name->find('/') != std::string::npos) {
    return {};
  }
  const std::string path = io::join_path(index_path, *name);
  const auto file = files.open(path, {.direct = true});
  if (!file.ok()) return file.error().code == Code::kNotFound ? Status() : file.error();
  BlockReader blocks(**file);
  TRY_ASSIGN(const uint64_t end, end_of_good_records(blocks));
  TRY_ASSIGN(const bool followed, has_record_behind(blocks, end));
  if (!followed) return {};
  return damaged_manifest(
      fmt::format("the manifest {} is damaged at byte {}, in front of other records", path, end));
}

Result<std::optional<uint64_t>> torn_manifest_end(io::File& manifest) {
  const std::optional<uint64_t> not_torn;
  BlockReader blocks(manifest);
  TRY_ASSIGN(const uint64_t end, end_of_good_records(blocks));
  TRY_ASSIGN(const bool unwritten, has_unwritten_sector(blocks, end));
  if (!unwritten) return not_torn;
  TRY_ASSIGN(const bool followed, has_record_behind(blocks, end));
  // One wrong read must not hide a record.
  TRY_ASSIGN(const uint64_t again, end_of_good_records(blocks));
  return followed || again != end ? not_torn : std::optional(end);
}

Status verify_manifest_file(io::FileSystem& files, const std::string& index_path,
                            const std::string& name, uint64_t bytes) {
  TRY_ASSIGN(const std::optional<std::string> current, current_manifest(files, index_path));
  const std::string path = io::join_path(index_path, name);
  if (current != name) return damaged_manifest("CURRENT does not name the manifest " + path);
  const auto file = files.open(path, {.direct = true});
  if (!file.ok() && file.error().code != Code::kNotFound) return file.error();
  if (!file.ok()) return damaged_manifest("the manifest " + path + " is missing");
  BlockReader blocks(**file);
  TRY_ASSIGN(const uint64_t end, end_of_good_records(blocks));
  if (end >= bytes) return {};
  return damaged_manifest(fmt::format("the manifest {} is damaged at byte {}", path, end));
}

}  // namespace strata::drive
