// strata verify: check every copy of an object, or of all objects in a bucket.
#include <CLI/CLI.hpp>
#include <atomic>
#include <memory>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "strata/base/bucket_url.h"
#include "strata/base/control_client.h"
#include "strata/base/progress_line.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/routes/drives.h"

namespace strata::app {
namespace {

// A single object may be read for long; a server that ends closes the connection.
constexpr std::chrono::seconds kVerifyTimeout = std::chrono::hours(24);
// The limit on requests for one bucket. Each verifies 1 to 100 objects.
constexpr uint64_t kRequestsMax = 1'000'000'000;

struct VerifyArguments : ClientArguments {
  std::string name;
};

constexpr const char* kVerifyFooter =
    "Reads every copy of the object, or of every object of the bucket, from the drives and prints\n"
    "a receipt: where each copy is, whether its record and its data are good, their XXH3\n"
    "checksums, the write's sequence number, with relaxed durability whether it\n"
    "is flushed yet, and since when a scrub has verified it. The checksum of the data is that of\n"
    "`xxhsum -H3`. Nothing is repaired: that is the scrub's work.\n"
    "For a bucket it also reads all that a start needs of each drive's index.\n"
    "With --json each object is one line, and so is each drive with a damaged index.\n"
    "Exit status: 0 all is good, 1 some copy is bad, missing or on a drive that is out, or an\n"
    "index is damaged.\n"
    "Examples:\n"
    "  strata verify photos/2024/cat.jpg\n"
    "  strata verify photos --json";

struct Tally {
  uint64_t objects = 0;
  uint64_t bytes = 0;
  uint64_t copies = 0;
  uint64_t bad_objects = 0;
  uint64_t bad_drives = 0;
};

std::string copy_text(const routes::VerifiedCopy& copy) {
  const auto verified = copy.verified_ms;
  std::string out = lines(
      "  {}\n    drive      {}\n    record     {}  xxh3 {}\n    data       {}  xxh3 {}\n"
      "    sequence   {}{}\n    scrubbed   {}\n",
      copy.drive_path, copy.drive_id, codec::json_name(copy.row), copy.row_xxh3.value_or("-"),
      codec::json_name(copy.data), copy.data_xxh3.value_or("-"), copy.sequence,
      copy.flushed ? "" : ", NOT flushed yet: a power cut may take it",
      verified == 0 ? "not since it was written" : "after " + utc_time(verified));
  if (!copy.error.empty()) out += lines("    error      {}\n", copy.error);
  return out;
}

std::string receipt_text(const routes::Receipt& receipt) {
  std::string out = lines("{}/{}\n  etag {}, {}: {}{}\n", receipt.bucket, receipt.key, receipt.etag,
                          count_of(receipt.size_bytes, "byte"),
                          receipt.good ? "all copies are good" : "NOT all copies are good",
                          receipt.durability == "relaxed"
                              ? "; relaxed durability: a success is flushed within 1 s"
                              : "");
  if (!receipt.error.empty()) out += lines("  error: {}\n", receipt.error);
  for (const routes::VerifiedCopy& copy : receipt.copies) out += copy_text(copy);
  return out;
}

// Formats the receipts, as JSON or escaped for a terminal, and counts them in `tally`.
std::string receipts_text(const routes::Receipts& response, bool json, bool whole_bucket,
                          Tally& tally) {
  std::string out;
  for (const routes::Receipt& receipt : response.objects) {
    ++tally.objects;
    tally.bytes += receipt.size_bytes;
    tally.copies += receipt.copies.size();
    if (!receipt.good) ++tally.bad_objects;
    if (json) {
      out += codec::encode_json(receipt) + "\n";
    } else if (!whole_bucket || !receipt.good) {
      out += receipt_text(receipt);  // of a bucket only what needs attention
    }
  }
  for (const routes::DamagedDrive& drive : response.damaged_drives) {
    ++tally.bad_drives;
    out += json ? codec::encode_json(drive) + "\n"
                : lines("drive {}\n  its index is damaged: {}\n", drive.drive_path, drive.error);
  }
  return out;
}

std::string summary_of(const Tally& tally) {
  if (tally.bad_objects > 0) {
    return count_of(tally.bad_objects, "object needs", "objects need") + " attention";
  }
  if (tally.bad_drives > 0) {
    return count_of(tally.bad_drives, "drive needs", "drives need") + " attention";
  }
  return "all are good";
}

ExitCode print_receipts(const VerifyArguments& arguments) {
  const std::string name(without_bucket_scheme(arguments.name));
  const size_t slash = name.find('/');
  const bool whole_bucket = slash == std::string::npos || slash + 1 == name.size();
  routes::VerifyRequest request{name.substr(0, slash)};
  if (!whole_bucket) request.key = name.substr(slash + 1);
  Tally tally;
  std::atomic<uint64_t> verified_bytes = 0;
  const ProgressLine progress(
      [&] { return "verifying: " + format_size(verified_bytes) + " done"; });
  for (uint64_t i = 0; i < kRequestsMax; ++i) {
    const auto page = call_route(arguments.data, routes::kVerify, request, kVerifyTimeout);
    if (!page.ok()) return report(page.error());
    (arguments.json ? print_exact
                    : print)(receipts_text(*page, arguments.json, whole_bucket, tally));
    verified_bytes = tally.bytes;
    const std::optional<std::string>& next = page->next;
    if (!next) break;
    request.after = *next;
  }
  if (whole_bucket && !arguments.json) {
    print(lines("{}, {}, {} read: {}\n", count_of(tally.objects, "object"),
                format_size(tally.bytes), count_of(tally.copies, "copy", "copies"),
                summary_of(tally)));
  }
  return tally.bad_objects + tally.bad_drives == 0 ? ExitCode::kOk : ExitCode::kFailed;
}

}  // namespace

void add_verify_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "verify", "Read every copy of an object or a bucket and print a durability receipt");
  command->footer(kVerifyFooter);
  const auto arguments = std::make_shared<VerifyArguments>();
  make_client_command(*command, arguments, chosen, print_receipts);
  command->add_option("NAME", arguments->name, "BUCKET or BUCKET/KEY")->required();
  command->get_option("--json")->description("Print JSON, one line an object");
}

}  // namespace strata::app
