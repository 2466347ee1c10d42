// Polls the running server for a volume's writer, and checks the volume's state.
#include "strata/attach/volume_writer.h"

#include "common/base/strings.h"
#include "common/base/wait_until.h"
#include "strata/base/control_client.h"

namespace strata::app {

Result<std::string> writer_of(const std::string& data, const std::string& volume) {
  constexpr std::chrono::seconds kLeaveTime{2};
  Result<std::string> writer = std::string();
  const auto is_settled = [&] {
    const auto shown = call_route(data, routes::kGetVolume, {volume});
    writer = shown.ok() ? Result<std::string>(shown->writer) : shown.error();
    return !writer.ok() || writer->empty();
  };
  (void)wait_until(is_settled, kLeaveTime);
  return writer;
}

Status check_usable(const routes::Volume& shown) {
  if (shown.state != "failed" && shown.state != "missing") return {};
  return Error(Code::kIo,
               "the volume '" + shown.name + "' cannot be used: " + shown.problem.value_or(""));
}

Status check_writable(const routes::Volume& shown) {
  if (!shown.read_only.value_or(false) && !shown.overlay &&
      !is_one_of(kReadOnlyLayer, shown.layers))
    return {};
  return Error(Code::kConflict,
               "the volume '" + shown.name +
                   "' does not write to its image; if attach made it, detach it first");
}

}  // namespace strata::app
