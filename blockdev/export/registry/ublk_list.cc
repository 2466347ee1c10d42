// Reads, writes and repairs DATA/ublk.json.
#include "blockdev/export/registry/ublk_list.h"

#include <fmt/format.h>

#include <charconv>

#include "blockdev/volume/catalog.h"
#include "common/runtime/records/list_file.h"

namespace strata::exports {
namespace {

constexpr std::string_view kUblkFile = "ublk.json";

Status check_ublk_record(const UblkRecord& record) {
  if (record.number == UINT32_MAX) return Error(Code::kInvalidArgument, "a device has a number");
  return volume::check_volume_name(record.volume);
}

records::ListFile<UblkRecord> ublk_file(io::FileSystem& files, const std::string& path) {
  return {files, path, "devices", kUblkDevicesMax, kMiB, check_ublk_record};
}

}  // namespace

Status UblkIdentityJson::read(const codec::JsonInput& in, uint64_t& value) {
  std::string text;
  TRY(JsonCodec::read(in, text));
  std::from_chars(text.data(), text.data() + text.size(), value, 16);
  if (value != 0 && text == fmt::format("{:016x}", value)) return {};
  return in.must_be("16 hexadecimal digits");
}

void UblkIdentityJson::write(uint64_t value, nlohmann::json& out) {
  JsonCodec::write(fmt::format("{:016x}", value), out);
}

std::string ublk_list_path(const std::string& data) {
  return io::join_path(data, kUblkFile);
}

Result<std::vector<UblkRecord>> load_ublk_list(io::FileSystem& files, const std::string& path) {
  std::vector<UblkRecord> records;
  const Status read = ublk_file(files, path).read(records);
  if (read.ok()) return records;
  return Error(Code::kCorrupt, fmt::format("the list of ublk devices {} cannot be read: {}", path,
                                           read.error().message));
}

Result<std::vector<UblkRecord>> recover_ublk_list(io::FileSystem& files, const std::string& path) {
  return ublk_file(files, path).recover();
}

Status save_ublk_list(io::FileSystem& files, const std::string& path,
                      const std::vector<UblkRecord>& records) {
  return ublk_file(files, path).write(records);
}

}  // namespace strata::exports
