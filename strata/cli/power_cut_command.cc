// strata volume power-cut: volumes lose what was not flushed.
#include <fmt/format.h>
#include <poll.h>

#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/cut_off.h"
#include "blockdev/volume/catalog.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/power_cuts.h"

namespace strata::app {
namespace {

using CutState = exports::CutRecord::State;

constexpr size_t kLossesPrinted = 10;

struct PowerCutArguments : ClientArguments {
  std::vector<std::string> names;
  routes::NewPowerCut options;  // without the names
  bool wait = false;
  bool cancel = false;
};

// Whether the cut's only attachment is the device that `volume attach` made on this host.
bool is_only_host_device(const std::string& data, const routes::CutVolume& volume) {
  io::PosixFileSystem files;
  const auto known = host::AttachmentStore(files, data).load(volume.name);
  return known.ok() && *known && volume.attachments->size() == 1 &&
         (*known)->token.starts_with(volume.attachments->front());
}

std::string losses_text(const std::string& data, const routes::CutVolume& volume) {
  if (!volume.problem.empty()) {
    return lines("{}: more may have survived than was asked for: {}\n", volume.name,
                 volume.problem);
  }
  const uint64_t dropped = volume.dropped.value_or(0);
  const uint64_t torn = volume.torn.value_or(0);
  const uint64_t kept = volume.kept.value_or(0);
  const uint64_t lost = dropped + torn;
  std::string out = lines("{}: {}: {} dropped, {} torn, {} kept; {} lost\n", volume.name,
                          count_of(lost + kept, "unflushed write"), dropped, torn, kept,
                          format_size(volume.lost_bytes.value_or(0)));
  for (size_t i = 0; volume.lost && i < std::min(volume.lost->size(), kLossesPrinted); ++i) {
    const routes::LostWrite& one = volume.lost->at(i);
    out += lines("  {} of {} bytes at {}: {}\n", one.op_name, one.length, one.offset,
                 one.kept_bytes == 0 ? "dropped" : lines("torn, {} bytes kept", one.kept_bytes));
  }
  if (lost > kLossesPrinted) out += lines("  and {} more\n", lost - kLossesPrinted);
  if (const uint64_t early = volume.written_back.value_or(0); early != 0) {
    out +=
        lines("  {} survived, as the cache was full\n", count_of(early, "other unflushed write"));
  }
  if (volume.attachments && !volume.attachments->empty()) {
    out += lines(
        "  its attachment is cut off; {}end the programs that use it and run: strata volume attach "
        "{}\n",
        is_only_host_device(data, volume) ? "" : "restart the virtual machine, or ", volume.name);
  }
  return out;
}

std::string power_cut_text(const std::string& data, const routes::PowerCut& cut) {
  if (cut.state == CutState::kCancelled) return "the power cut is cancelled\n";
  std::string out = cut.state == CutState::kArmed ? "power cut armed" : "power cut";
  const auto [at_write, at_flush] = cut.trigger;
  if (at_write != 0) out += fmt::format(" at write {}", at_write);
  if (at_write != 0 && at_flush != 0) out += " or";
  if (at_flush != 0) out += fmt::format(" at flush {}", at_flush);
  out += fmt::format(" with --keep {}", codec::json_name(cut.rule.keep));
  if (cut.rule.keep == layers::Keep::kRandom) {
    out += fmt::format(" --seed {} --sector-size {}", cut.rule.seed, cut.rule.sector_bytes);
  }
  out += "\n";
  if (cut.state == CutState::kArmed) return out;
  for (const routes::CutVolume& volume : cut.volumes) out += losses_text(data, volume);
  return out;
}

// --cancel and --wait find the cut by its first volume, and must not ignore the other names.
Status check_one_cut(const routes::PowerCut& cut, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (std::ranges::count(cut.volumes, name, &routes::CutVolume::name) != 0) continue;
    return Error(
        Code::kNotFound,
        fmt::format("{} is not in the last power cut of {}: name it alone", name, names.front()));
  }
  return {};
}

Result<routes::PowerCut> request_power_cut(const PowerCutArguments& given) {
  constexpr std::chrono::hours kLong{1};
  routes::NewPowerCut request = given.options;
  request.name = given.names.front();
  request.with.assign(given.names.begin() + 1, given.names.end());
  const auto latest = [&] { return call_route(given.data, routes::kGetPowerCut, {request.name}); };
  const bool only_waits = given.wait && given.options == routes::NewPowerCut();
  if (given.cancel || only_waits) {
    TRY_ASSIGN(const routes::PowerCut last, latest());
    TRY(check_one_cut(last, given.names));
    if (given.cancel && last.state == CutState::kDone) {
      print_note("there is nothing to cancel: this power cut has happened");
    }
  }
  if (given.cancel) return call_route(given.data, routes::kCancelPowerCut, {request.name}, kLong);
  auto cut = only_waits ? latest() : call_route(given.data, routes::kCutPower, request, kLong);
  while (given.wait && cut.ok() && cut->state == CutState::kArmed) {
    poll(nullptr, 0, 50);
    cut = latest();
  }
  return cut;
}

// The server has tried that too, but may not be root. Returns a warning for each mount that is
// left.
std::vector<std::string> cut_off_mounts(const std::string& data, const routes::CutVolume& volume) {
  const auto tokens = volume.attachments.value_or(std::vector<std::string>());
  io::PosixFileSystem files;
  std::vector<std::string> out = host::cut_off_attachment(files, data, volume.name, tokens);
  for (std::string& point : out) point += " still shows cached data until it is unmounted";
  const auto known = host::AttachmentStore(files, data).load(volume.name);
  if (out.empty() && !tokens.empty() && !known.ok()) {
    out.push_back(
        fmt::format("a mount of {} may still show cached data; where it is mounted is not "
                    "known: {}",
                    volume.name, known.error().message));
  }
  return out;
}

ExitCode cut_power(const PowerCutArguments& given) {
  for (const std::string& name : given.names) {
    if (const Status good = volume::check_volume_name(name); !good.ok())
      return report_usage(good.error());
  }
  if (given.options.seed && !given.options.keep) {
    return report({Code::kInvalidArgument, "--seed needs --keep random"});
  }
  if (given.options.sector_bytes && !given.options.keep) {
    return report(
        {Code::kInvalidArgument, "--sector-size needs --keep random: only then are writes torn"});
  }
  const Result<routes::PowerCut> cut = request_power_cut(given);
  if (!cut.ok()) return report(cut.error());
  bool whole = given.cancel || cut->state != CutState::kCancelled;
  std::string text = power_cut_text(given.data, *cut);
  for (const routes::CutVolume& one : cut->volumes) {
    whole = whole && one.problem.empty();
    for (const std::string& warning : cut_off_mounts(given.data, one)) {
      if (given.json) print_note(warning);
      text += lines("{}\n", warning);
    }
  }
  print_json_or(given, *cut, text);
  return whole ? ExitCode::kOk : ExitCode::kFailed;
}

}  // namespace

void add_power_cut_action(CLI::App& command, CommandAction& chosen) {
  const auto given = std::make_shared<PowerCutArguments>();
  CLI::App* cut =
      add_action(command, "power-cut",
                 "Simulate a power cut: drop unflushed writes and disconnect the clients", given,
                 chosen, cut_power);
  cut->footer("The volumes need the layer volatile-cache, and lose their power at one instant.");
  cut->add_option("NAME", given->names, "Names of the volumes")->required();
  CLI::Option* cancel = cut->add_flag("--cancel", given->cancel, "Cancel the cut that is armed");
  routes::NewPowerCut& options = given->options;
  add_enum_option<layers::Keep>(*cut, "--keep", options.keep,
                                "Which unflushed writes survive; default: none")
      ->excludes(cancel);
  const auto number = [&](const char* option, auto& value, const char* help) {
    return cut->add_option(option, value, help)->excludes(cancel);
  };
  number("--seed", options.seed, "Seed for --keep random; default: a new one, which is printed")
      ->check(CLI::NonNegativeNumber);
  number("--sector-size", options.sector_bytes,
         "Writes tear at multiples of this size; default: 4096")
      ->check(CLI::IsMember({512, 4096}));
  number("--at-write", options.at_write, "Not now, but during the Nth write from now")
      ->check(CLI::PositiveNumber);
  number("--at-flush", options.at_flush, "Not now, but before the Nth flush from now")
      ->check(CLI::PositiveNumber);
  cut->add_flag("--wait", given->wait,
                "Wait for the armed cut and print its report; alone, it cuts nothing")
      ->excludes(cancel);
}

}  // namespace strata::app
