// The option --sector-size of the commands that create a volume.
#include <fmt/format.h>

#include "common/base/parse.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/cli/volume_command.h"

namespace strata::app {

void add_sector_size(CLI::App& action, const SharedVolumeArguments& arguments) {
  const auto in_bytes = [](std::string& text) -> std::string {
    const Result<uint64_t> bytes = parse_size(text);
    if (!bytes.ok() ||
        (*bytes != volume::kDefaultSectorBytes && *bytes != volume::kLargeSectorBytes)) {
      return "a sector has 512 or 4096 bytes";
    }
    text = std::to_string(*bytes);
    return {};
  };
  action
      .add_option("--sector-size", arguments->sector_bytes,
                  "Logical sector of the new volume; default: 512, or that of its snapshot")
      ->type_name("512|4096")
      ->transform(CLI::Validator(in_bytes, ""));
}

Status check_same_sectors(const VolumeArguments& arguments, const std::string& volume) {
  if (!arguments.sector_bytes) return {};
  TRY_ASSIGN(const routes::Volume now, call_route(arguments.data, routes::kGetVolume, {volume}));
  if (now.sector_bytes == *arguments.sector_bytes) return {};
  return Error(Code::kConflict,
               fmt::format("the volume '{}' was created with sectors of {} bytes, and keeps them; "
                           "leave out --sector-size",
                           now.name, now.sector_bytes));
}

void note_sectors_not_exported(const routes::Volume& exported) {
  if (exported.sector_bytes == volume::kDefaultSectorBytes) return;
  print_note(fmt::format(
      "the file does not record the sector size: import or attach it with --sector-size {}",
      exported.sector_bytes));
}

}  // namespace strata::app
