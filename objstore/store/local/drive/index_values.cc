// Parses the record headers of a RocksDB blob file.
#include "objstore/store/local/drive/index_values.h"

#include <algorithm>
#include <array>

#include "common/base/bytes.h"

namespace strata::drive {
namespace {

// RocksDB's db/blob/blob_log_format.h, version 1. The header of a record begins with the lengths of
// its key and its value, which follow the header.
constexpr uint64_t kValueFileHeaderBytes = 30;
constexpr uint64_t kValueFileFooterBytes = 32;
constexpr size_t kValueHeaderBytes = 32;

}  // namespace

Result<std::vector<Id128>> keys_of_value_file(io::FileSystem& files, const std::string& path) {
  TRY_ASSIGN(const auto file, files.open(path, {}));
  TRY_ASSIGN(const uint64_t size, file->size());
  std::vector<Id128> keys;
  std::array<std::byte, kValueHeaderBytes + sizeof(Id128)> head{};
  uint64_t at = kValueFileHeaderBytes;
  while (at + kValueFileFooterBytes < size) {
    TRY_ASSIGN(const size_t got, file->read_at(at, head));
    const auto key_bytes = load_little<uint64_t>(head.data());
    const auto value_bytes = load_little<uint64_t>(head.data() + sizeof key_bytes);
    if (got < head.size() || key_bytes != sizeof(Id128) || value_bytes > size) break;
    keys.push_back(*Id128::from_key(as_text(Bytes(head).subspan(kValueHeaderBytes))));
    at += head.size() + value_bytes;
  }
  if (keys.empty() || at + kValueFileFooterBytes != size || !std::ranges::is_sorted(keys)) {
    return Error(Code::kCorrupt, "the records of " + path + " cannot be read");
  }
  return keys;
}

}  // namespace strata::drive
