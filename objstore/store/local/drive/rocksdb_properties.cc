// Locates a table file's properties block, and verifies its checksum.
// Source: RocksDB, table/format.cc, for table format 5.
#include "objstore/store/local/drive/rocksdb_properties.h"

#include <rocksdb/table.h>

#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/base/digest/checksum.h"

namespace strata::drive {

namespace {

constexpr uint64_t kTableFooterBytes = 53;  // the kind of checksum, then the metaindex's handle
constexpr uint64_t kBlockTrailerBytes = 5;  // the kind of compression, which is 0, and the checksum
constexpr uint64_t kMetaBlockBytesMax = kMiB;
constexpr std::string_view kPropertiesName = "rocksdb.properties";

struct BlockHandle {
  uint64_t offset = 0;
  uint64_t bytes = 0;
};

// Parses two varints. nullopt unless the block lies within the file.
std::optional<BlockHandle> handle_at(std::string_view text, uint64_t file_bytes) {
  constexpr unsigned kDigitBits = 7;
  constexpr unsigned kDigitMask = 0x7f;
  BlockHandle handle;
  for (uint64_t* const number : {&handle.offset, &handle.bytes}) {
    for (unsigned shift = 0;; shift += kDigitBits) {
      if (text.empty() || shift >= 64) return std::nullopt;
      const auto digit = static_cast<uint8_t>(text.front());
      text.remove_prefix(1);
      *number |= uint64_t{digit & kDigitMask} << shift;
      if (digit <= kDigitMask) break;
    }
  }
  const bool fits = handle.bytes <= kMetaBlockBytesMax && handle.offset <= file_bytes &&
                    handle.bytes + kBlockTrailerBytes <= file_bytes - handle.offset;
  return fits ? std::optional(handle) : std::nullopt;
}

rocksdb::IOStatus read_block(const rocksdb::FSRandomAccessFile& table, BlockHandle block,
                             std::string& out) {
  out.assign(block.bytes, '\0');
  rocksdb::Slice got;
  return table.Read(block.offset, out.size(), {}, &got, out.data(), nullptr);
}

}  // namespace

rocksdb::IOStatus check_properties(const rocksdb::FSRandomAccessFile& table,
                                   const std::string& path, uint64_t size_bytes) {
  if (size_bytes < kTableFooterBytes) return {};
  std::string text;
  rocksdb::IOStatus read =
      read_block(table, {size_bytes - kTableFooterBytes, kTableFooterBytes}, text);
  if (!read.ok() || text.front() != rocksdb::kXXH3) return read;
  const auto metaindex = handle_at(std::string_view(text).substr(1), size_bytes);
  if (!metaindex) return {};
  read = read_block(table, *metaindex, text);
  const size_t name_at = text.find(kPropertiesName);
  if (!read.ok() || name_at == std::string::npos) return read;
  const auto block =
      handle_at(std::string_view(text).substr(name_at + kPropertiesName.size()), size_bytes);
  if (!block) return {};
  read = read_block(table, {block->offset, block->bytes + kBlockTrailerBytes}, text);
  if (!read.ok()) return read;
  const Bytes all = as_bytes(text);
  const auto sum = static_cast<uint32_t>(digest::xxh3(all.first(block->bytes)));
  if (text[block->bytes] == 0 && sum == load_little<uint32_t>(&all[block->bytes + 1])) return {};
  return rocksdb::IOStatus::Corruption("the properties of " + path +
                                       " do not match their checksum");
}

}  // namespace strata::drive
