// strata scrub: start a scrub and show its findings.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/routes/workers.h"

namespace strata::app {
namespace {

constexpr const char* kScrubFooter =
    "The scrub reads every copy of everything on every drive and replaces bad ones from good\n"
    "ones. Its pace follows --scrub-period of `strata serve`; 'start' does a pass now, at the\n"
    "rate set with `strata worker rate scrub RATE`. docs/reference/workers.md says what it finds\n"
    "and what it does.\n"
    "Examples:\n"
    "  strata scrub start\n"
    "  strata scrub status --json";

std::string scrub_text(const routes::Scrub& scrub) {
  const auto when = [](int64_t ms) { return ms == 0 ? "never" : utc_time(ms); };
  const worker::Progress& progress = scrub.worker.progress;
  std::string out = fmt::format(
      "state      {}{}\nperiod     {}\npass       began {}, last one ended {}\n"
      "read       {} of about {} in this pass\nfindings   {} in this pass\n"
      "verified   {}, {}, {} since the start\n",
      codec::json_name(scrub.worker.state),
      progress.note.empty() ? std::string() : ": " + progress.note,
      scrub.period_ms == 0 ? "only when asked" : duration_text(scrub.period_ms),
      when(progress.pass_started_ms), when(progress.pass_finished_ms), format_size(progress.done),
      format_size(progress.total), progress.findings, count_of(scrub.verified.records, "record"),
      count_of(scrub.verified.small_blobs, "small blob"),
      count_of(scrub.verified.blob_files, "blob file"));
  for (const auto& [kind, count] : scrub.findings) {
    if (count > 0) out += fmt::format("found      {} {} since the start\n", count, kind);
  }
  if (scrub.failed > 0) {
    out += fmt::format("           {} could not be done; the log says why\n",
                       count_of(scrub.failed, "repair"));
  }
  return out;
}

ExitCode start_scrub(const ClientArguments& arguments) {
  return call_and_print(arguments, routes::kStartScrub, {}, scrub_text);
}

ExitCode print_scrub(const ClientArguments& arguments) {
  return call_and_print(arguments, routes::kGetScrub, {}, scrub_text);
}

}  // namespace

void add_scrub_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<ClientArguments> group(
      program, chosen, "scrub", "Verify and repair every copy of every object", kScrubFooter);
  group.add("start", "Start a pass now, or speed up the running one", start_scrub);
  group.add("status", "Show its progress and findings", print_scrub);
}

}  // namespace strata::app
