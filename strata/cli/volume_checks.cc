// Finds options of `strata volume` that would have no effect, or not the one that was meant.
#include <fmt/format.h>

#include "blockdev/volume/metadata.h"
#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "strata/base/terminal.h"
#include "strata/cli/typed_values.h"
#include "strata/cli/volume_command.h"

namespace strata::app {

Result<std::optional<uint64_t>> size_of_new_volume(const VolumeArguments& arguments, bool copies) {
  if (arguments.size.empty()) return std::optional<uint64_t>();
  if (copies) TRY(check_not_relative("the size", arguments.size));
  TRY_ASSIGN(const uint64_t size, read_typed_size(arguments.size));
  // With a snapshot, 0 stands for its size.
  if (size == 0 && arguments.from_snapshot.empty()) TRY(volume::check_volume_size(size));
  return std::optional(size);
}

Status check_volume_layers(const routes::VolumeSettings& settings, std::optional<uint64_t> size) {
  TRY_ASSIGN(const auto wanted, volume::apply_change({}, {.layers = settings.limits.layers}));
  bool read_only = false;
  for (const layers::LayerSpec& layer : wanted.layers) {
    read_only = read_only || std::holds_alternative<layers::ReadOnlySpec>(layer);
    const auto* const fault = std::get_if<layers::FaultSettings>(&layer);
    if (fault != nullptr && read_only && fault->on == layers::FaultTarget::kWrite) {
      return Error(Code::kInvalidArgument,
                   "the fault could never fire: the layer read-only before it lets no write pass");
    }
    const bool has_range = fault != nullptr && fault->on != layers::FaultTarget::kFlush;
    if (has_range && size && fault->from >= *size) {
      return Error(Code::kInvalidArgument,
                   fmt::format("the fault could never fire: it begins at {}, and the volume has {}",
                               format_size(fault->from), format_size(*size)));
    }
    const auto* const rate = std::get_if<layers::RateSettings>(&layer);
    if (rate != nullptr && rate->bytes.per_second != 0 && rate->bytes.per_second < 4 * kKiB) {
      print_note(fmt::format("the throttle allows {} a second; for more, add a unit, as in 125M",
                             format_size(rate->bytes.per_second)));
    }
  }
  return {};
}

Status check_export_options(const VolumeArguments& arguments) {
  const auto wrong = [](const char* why) { return Error(Code::kInvalidArgument, why); };
  if (!arguments.vhost_user.empty()) {
    return is_one_of(arguments.format, {"auto", "raw"}) ? Status()
                                                        : wrong("--format is for a FILE");
  }
  if (arguments.other.find("://") != std::string::npos) {
    return wrong("FILE is a local file; for a bucket, use `strata snapshot create --to URL`");
  }
  if (arguments.other == "-") return wrong("FILE cannot be standard output; name a new file");
  if (arguments.read_only || arguments.queues != vhost_user::kServerQueuesMax) {
    print_note("--read-only and --queues have no effect without --vhost-user");
  }
  return {};
}

}  // namespace strata::app
