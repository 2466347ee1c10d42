// Encodes and decodes the tracking file.
#include "blockdev/volume/snapshot/tracking.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "blockdev/volume/metadata.h"
#include "blockdev/volume/record_text.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::snapshot {
namespace {

using volume::checksum_text;
using volume::is_volume_id;  // a snapshot's id has the same form
using volume::take_value;

constexpr std::string_view kFirstKey = "strata-tracking";
constexpr std::string_view kNone = "-";

Error corrupt(std::string_view what) {
  return Error(Code::kCorrupt, "volume_tracking", std::string(what));
}

std::string reference_text(const std::optional<SnapshotReference>& reference) {
  if (!reference) return std::string(kNone);
  return fmt::format("{} {} {}", reference->id, reference->name, reference->location);
}

Status read_reference(std::string_view text, std::optional<SnapshotReference>& out) {
  if (text == kNone) return {};
  const auto parts = split(text, ' ');
  if (parts.size() != 3 || !is_volume_id(parts[0]) ||
      !repository::check_snapshot_name(parts[1]).ok() || !check_location(parts[2]).ok()) {
    return corrupt("a snapshot is not 'ID NAME PLACE'");
  }
  out = SnapshotReference{std::string(parts[0]), std::string(parts[1]), std::string(parts[2])};
  return {};
}

Status read_generations(std::string_view text, std::vector<uint64_t>& out) {
  if (text == kNone) return {};
  for (const std::string_view word : split(text, ' ')) {
    const auto number = parse_u64(word);
    if (!number || *number == 0 || (!out.empty() && out.back() >= *number) ||
        out.size() == kGenerationsMax) {
      return corrupt("the generations of changes are not in order, or too many");
    }
    out.push_back(*number);
  }
  return {};
}

}  // namespace

Status check_location(std::string_view location) {
  const bool good =
      !location.empty() && location.size() <= kLocationBytesMax &&
      std::all_of(location.begin(), location.end(), [](char c) { return c > ' ' && c < 127; });
  if (good) return {};
  return Error(Code::kInvalidArgument, "snapshot_place",
               fmt::format("a snapshot repository is 's3://BUCKET[/PREFIX][?endpoint=URL]' of at "
                           "most {} characters without spaces",
                           kLocationBytesMax));
}

std::string encode_tracking(const Tracking& tracking) {
  const std::string changes = fmt::format("{}", fmt::join(tracking.changes, " "));
  std::string text =
      fmt::format("{} {}\nvolume {}\nbase {}\nchanges {}\norigin {}\n", kFirstKey, kTrackingVersion,
                  tracking.volume_id, reference_text(tracking.base),
                  changes.empty() ? kNone : changes, reference_text(tracking.origin));
  text += fmt::format("xxh3 {}\n", checksum_text(text));
  return text;
}

Result<Tracking> decode_tracking(Bytes file) {
  if (file.size() > kTrackingBytesMax) return corrupt("it is longer than any such file");
  const std::string_view text = as_text(file);
  std::string_view rest = text;
  const auto version = take_value(rest, kFirstKey);
  const auto version_number = version ? parse_u64(*version) : std::nullopt;
  if (!version_number) return corrupt("the first line is not 'strata-tracking VERSION'");
  if (*version_number > kTrackingVersion) {
    return Error(Code::kUnsupported, "newer_format",
                 fmt::format("format version {} is newer than this program's {}; use a newer "
                             "strata",
                             *version_number, kTrackingVersion));
  }
  const auto volume = take_value(rest, "volume");
  const auto base = volume ? take_value(rest, "base") : std::nullopt;
  const auto changes = base ? take_value(rest, "changes") : std::nullopt;
  const auto origin = changes ? take_value(rest, "origin") : std::nullopt;
  const std::string_view covered = text.substr(0, text.size() - rest.size());
  const auto checksum = origin ? take_value(rest, "xxh3") : std::nullopt;
  if (!checksum || !rest.empty()) return corrupt("a line is missing, out of order or too many");
  if (*checksum != checksum_text(covered)) return corrupt("the checksum does not match");
  if (!is_volume_id(*volume)) return corrupt("the volume's id is not one");
  Tracking out;
  out.volume_id = std::string(*volume);
  TRY(read_reference(*base, out.base));
  TRY(read_generations(*changes, out.changes));
  TRY(read_reference(*origin, out.origin));
  if (encode_tracking(out) != text) return corrupt("it is not in the canonical form");
  return out;
}

}  // namespace strata::snapshot
