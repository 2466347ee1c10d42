// Recovers small blobs from their copies, and copies blob files block by block.
#include "objstore/services/salvage/blob_bytes.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/aligned_memory.h"
#include "objstore/services/salvage/survey.h"
#include "objstore/store/local/drive/drive.h"

namespace strata::salvage {

namespace {

std::string blob_file_path(const std::string& drive, const drive::Id128& id) {
  const std::string hex = id.to_hex();
  return fmt::format("{}/blobs/{}/{}", drive, hex.substr(drive::kBlobFolderDigitAt), hex);
}

}  // namespace

Result<std::optional<std::string>> BlobBytes::read_small(
    const drive::BlobName& blob, const std::vector<WithText<Copy>>& copies) {
  for (auto copy = copies.rbegin(); copy != copies.rend(); ++copy) {
    std::string_view record = copy->text;
    if (copy->in != Copy::In::kTrace) {
      if (copy->bytes > drive::kValueBytesMax) continue;
      const std::string name = copy->in == Copy::In::kSegment
                                   ? drive::segment_name(static_cast<uint32_t>(copy->file))
                                   : numbered_name(copy->file, kValueFileSuffix);
      if (name != open_name_) {
        const std::string folder = io::join_path(from_.path, drive::kIndexFolder);
        TRY_ASSIGN(open_, DamagedFile::open(from_.files, io::join_path(folder, name)));
        open_name_ = name;
      }
      record = open_.read(copy->offset, copy->bytes);
      TRY(open_.status());
    }
    if (drive::decode_small(seed_, blob, record).ok()) return std::optional(std::string(record));
  }
  return std::optional<std::string>();
}

Result<bool> BlobBytes::copy_file(const drive::BlobName& blob) {
  const drive::BlobLayout layout{blob.size_bytes};
  TRY_ASSIGN(DamagedFile file, DamagedFile::open(from_.files, blob_file_path(from_.path, blob.id)));
  // The checksum table follows the blocks.
  if (blob.size_bytes > drive::kBlobBytesMax || file.size() <= layout.table_offset()) return false;
  const std::string path = blob_file_path(to_.path, blob.id);
  TRY(io::create_directories(to_.files, io::parent_path(path)));
  TRY_ASSIGN(auto writer,
             drive::BlobFileWriter::create(to_.files, path, seed_, blob.id, blob.size_bytes));
  const AlignedMemory memory = allocate_aligned(drive::kRunBytesMax);
  std::vector<uint64_t> computed;
  for (uint64_t block = 0; block < layout.blocks(); block += drive::kRunBlocksMax) {
    const uint64_t data_bytes =
        std::min(drive::kRunBytesMax, blob.size_bytes - block * drive::kBlockBytes);
    const MutableBytes run(memory.get(), round_up(data_bytes, drive::kBlobAlignment));
    const Bytes data = as_bytes(file.read(drive::BlobLayout::block_offset(block), data_bytes));
    std::ranges::fill(std::ranges::copy(data, run.begin()).out, run.end(), std::byte{0});
    std::ranges::copy(drive::checksums_of(seed_, blob.id, block, run),
                      std::back_inserter(computed));
    TRY(writer.write_blocks(block, run));
  }
  // The footer has a checksum of the table, and so proves the blocks where the table is damaged.
  const ByteVector tail = drive::encode_blob_tail(seed_, blob.id, blob.size_bytes, computed);
  std::vector<uint64_t> stored = computed;
  if (file.read(layout.footer_offset(), drive::kBlobFooterBytes) !=
      as_text(Bytes(tail).last(drive::kBlobFooterBytes))) {
    for (uint64_t block = 0; block < stored.size(); ++block) {
      const Bytes sum =
          as_bytes(file.read(layout.table_offset() + block * sizeof(uint64_t), sizeof(uint64_t)));
      stored[block] =
          sum.size() == sizeof(uint64_t) ? load_little<uint64_t>(sum.data()) : ~computed[block];
    }
  }
  TRY(file.status());
  TRY(writer.finish(blob.size_bytes, stored));
  if (stored == computed) return true;
  if (std::ranges::equal(stored, computed, std::not_equal_to())) TRY(to_.files.remove_file(path));
  return false;
}

}  // namespace strata::salvage
