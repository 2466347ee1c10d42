// Closes an attachment's connections, and waits for their requests to finish.
#include "strata/control/control_attachments.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/volume/export_name.h"
#include "blockdev/volume/metadata.h"
#include "common/base/codec/json.h"
#include "common/base/wait_until.h"

namespace strata::app {
namespace {

// How long the disk may take to finish the requests of closed connections.
constexpr std::chrono::seconds kAttachmentEndTime{10};

Status end_attachment(const volume::Catalog& volumes, const DisconnectExport& disconnect,
                      const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string name, codec::json_string(request, "volume"));
  TRY_ASSIGN(const std::string token, codec::json_string(request, "token"));
  TRY(volume::check_volume_name(name));
  if (!volume::is_volume_id(token)) {
    return Error(Code::kInvalidArgument, "an attachment's token has 32 hexadecimal digits");
  }
  const auto has_ended = [&] {
    if (std::ranges::count(volumes.attachments(name), volume::short_token(token)) == 0) return true;
    // Disconnect on every poll, because a connection may have been in its handshake.
    for (const bool read_only : {false, true}) {
      disconnect(volume::attachment_export(name, token, read_only));
    }
    return false;
  };
  if (wait_until(has_ended, kAttachmentEndTime)) return {};
  return Error(Code::kTimeout, "the disk still holds requests of the attachment; try again");
}

}  // namespace

ControlRoute attachments_route(const volume::Catalog& volumes, DisconnectExport disconnect) {
  return [&volumes, disconnect = std::move(disconnect)](
             const std::string& method, const std::string& path, const std::string& body) {
    if (method != "POST" || path != std::string(kAttachmentsPath) + "/end") {
      return control_error(
          Error(Code::kUnsupported, "attachments take POST at /v1/attachments/end"));
    }
    const Status ended = end_attachment(volumes, disconnect, body);
    return ended.ok() ? ControlResponse{200, "{}"} : control_error(ended.error());
  };
}

}  // namespace strata::app
