// Creates, finds and removes ublk devices through the control API or the kernel.
#include "strata/attach/attach_ublk.h"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "blockdev/export/registry/ublk_list.h"
#include "blockdev/export/ublk/device.h"
#include "strata/base/control_client.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

namespace fs = std::filesystem;

Result<std::optional<exports::UblkRecord>> listed(io::FileSystem& files, const std::string& data,
                                                  const std::string& volume) {
  TRY_ASSIGN(const auto records, exports::load_ublk_list(files, exports::ublk_list_path(data)));
  const auto found = std::ranges::find_if(
      records, [&](const exports::UblkRecord& one) { return one.volume == volume; });
  if (found == records.end()) return std::optional<exports::UblkRecord>();
  return std::optional<exports::UblkRecord>(*found);
}

}  // namespace

std::string missing_ublk_support() {
  if (fs::exists(ublk::kControlPath)) return {};
  return "this kernel has no ublk (try: modprobe ublk_drv; Linux 6.0 or newer, Debian 12: "
         "linux-image-6.12-amd64)";
}

Result<std::string> connect_ublk(const std::string& data, const host::Attachment& attachment,
                                 const UblkOptions& options, uint32_t sector_bytes,
                                 std::string& why) {
  const exports::UblkSpec wanted{.volume = attachment.volume,
                                 .token = attachment.token,
                                 .read_only = attachment.read_only,
                                 .queues = options.queues,
                                 .copy = options.copy,
                                 .sector_bytes = sector_bytes};
  TRY_ASSIGN(const routes::UblkDevice made, call_route(data, routes::kAddUblk, wanted));
  why += made.zero_copy ? "; zero copy" : "; data is copied";
  if (!made.recoverable) why += "; the device ends with the server";
  return made.device;
}

Result<std::string> find_ublk(io::FileSystem& files, const std::string& data,
                              const std::string& volume) {
  const auto response = call_route(data, routes::kListUblk);
  if (response.ok()) {
    for (const routes::UblkDevice& one : response->devices) {
      if (one.record.volume == volume) return one.device;
    }
    return std::string();
  }
  if (response.error().code != Code::kClosed) return response.error();
  TRY_ASSIGN(const auto record, listed(files, data, volume));
  if (!record) return std::string();
  TRY_ASSIGN(const auto driver, ublk::open_kernel_driver());
  TRY_ASSIGN(const bool there, ublk::Device::exists(*driver, record->number, record->identity));
  return there ? ublk::block_path(record->number) : std::string();
}

Status release_ublk(io::FileSystem& files, const std::string& data, const std::string& volume,
                    bool force) {
  const auto ended = call_route(data, routes::kEndUblk, {volume, force});
  if (ended.ok() || ended.error().code == Code::kNotFound) return {};
  if (ended.error().code != Code::kClosed) return ended.error();
  TRY_ASSIGN(const auto record, listed(files, data, volume));
  if (!record) return {};
  TRY_ASSIGN(const auto driver, ublk::open_kernel_driver());
  // The device stays in the stored list; the next server notices that it is gone.
  return ublk::Device::discard(*driver, record->number, record->identity);
}

}  // namespace strata::app
