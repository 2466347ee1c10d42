// Reads, writes and repairs DATA/ublk.json.
#include "blockdev/export/registry/ublk_list.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "blockdev/volume/catalog.h"
#include "common/base/bytes.h"
#include "common/base/codec/json.h"
#include "common/runtime/io/quarantine.h"

namespace strata::exports {
namespace {

constexpr std::string_view kUblkFile = "ublk.json";
constexpr uint64_t kUblkListVersion = 1;
constexpr size_t kUblkListBytesMax = kMiB;

Result<uint64_t> identity_of(const std::string& text) {
  uint64_t out = 0;
  constexpr size_t kDigits = 16;
  bool good = text.size() == kDigits;
  for (const char digit : text) {
    const bool decimal = digit >= '0' && digit <= '9';
    const bool letter = digit >= 'a' && digit <= 'f';
    good = good && (decimal || letter);
    out = out << 4U | static_cast<uint64_t>(decimal ? digit - '0' : digit - 'a' + 10);
  }
  if (good && out != 0) return out;
  return Error(Code::kInvalidArgument, "an identity has 16 hexadecimal digits");
}

Result<UblkRecord> record_of(const nlohmann::json& one) {
  UblkRecord out;
  TRY_ASSIGN(out.volume, codec::json_string(one, "volume"));
  TRY_ASSIGN(out.token, codec::json_string(one, "token"));
  TRY_ASSIGN(const uint64_t number, codec::json_u64(one, "number"));
  TRY_ASSIGN(const std::string identity, codec::json_string(one, "identity"));
  TRY_ASSIGN(out.identity, identity_of(identity));
  if (!one.contains("read_only") || !one["read_only"].is_boolean() || number >= UINT32_MAX) {
    return Error(Code::kInvalidArgument, "a device has a number and says whether it is read-only");
  }
  out.number = static_cast<uint32_t>(number);
  out.read_only = one["read_only"].get<bool>();
  TRY(volume::check_volume_name(out.volume));
  return out;
}

// After an error `out` has the records that can be read.
Status read_list(io::FileSystem& files, const std::string& path, std::vector<UblkRecord>& out) {
  const Result<ByteVector> bytes = io::read_file(files, path, kUblkListBytesMax);
  if (!bytes.ok()) return bytes.error().code == Code::kNotFound ? Status() : bytes.error();
  TRY_ASSIGN(const nlohmann::json list, codec::parse_json(as_text(*bytes), kUblkListBytesMax));
  TRY_ASSIGN(const uint64_t version, codec::json_u64(list, "version"));
  if (version != kUblkListVersion) {
    return Error(Code::kUnsupported, fmt::format("version {} is newer than this program's {}",
                                                 version, kUblkListVersion));
  }
  if (!list.contains("devices") || !list["devices"].is_array() ||
      list["devices"].size() > kUblkDevicesMax) {
    return Error(Code::kInvalidArgument, "the member 'devices' must be a list");
  }
  Status whole;
  for (const nlohmann::json& one : list["devices"]) {
    auto record = record_of(one);
    if (record.ok()) {
      out.push_back(std::move(*record));
    } else {
      whole = record.error();
    }
  }
  return whole;
}

}  // namespace

std::string ublk_list_path(const std::string& data) {
  return io::join_path(data, kUblkFile);
}

Result<std::vector<UblkRecord>> load_ublk_list(io::FileSystem& files, const std::string& path) {
  std::vector<UblkRecord> records;
  const Status read = read_list(files, path, records);
  if (read.ok()) return records;
  return Error(Code::kCorrupt, fmt::format("the list of ublk devices {} cannot be read: {}", path,
                                           read.error().message));
}

Result<std::vector<UblkRecord>> recover_ublk_list(io::FileSystem& files, const std::string& path) {
  std::vector<UblkRecord> records;
  if (const Status read = read_list(files, path, records); !read.ok()) {
    TRY(io::quarantine(files, path, read.error()));
    if (!records.empty()) TRY(save_ublk_list(files, path, records));
  }
  return records;
}

Status save_ublk_list(io::FileSystem& files, const std::string& path,
                      const std::vector<UblkRecord>& records) {
  nlohmann::json list = {{"version", kUblkListVersion}, {"devices", nlohmann::json::array()}};
  for (const UblkRecord& one : records) {
    list["devices"].push_back({{"volume", one.volume},
                               {"token", one.token},
                               {"read_only", one.read_only},
                               {"number", one.number},
                               {"identity", fmt::format("{:016x}", one.identity)}});
  }
  const std::string text = codec::dump_json(list, 2) + "\n";
  return io::write_file_atomic(files, path, as_bytes(text));
}

}  // namespace strata::exports
