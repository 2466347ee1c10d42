// The names of cuts.
#include "blockdev/crash_test/model/folder_cut.h"

#include <fmt/format.h>

#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kKeptWritesNames[] = {"none", "later", "random"};

std::optional<FolderCut> cut_named(std::string_view name) {
  if (name.ends_with(':')) return std::nullopt;
  const auto point = parse_u64(take_until(name, ':'));
  if (!point) return std::nullopt;
  if (name == "all") return FolderCut::without_loss(*point);
  const auto kept = enum_named<KeptWrites>(take_until(name, ':'), kKeptWritesNames);
  const auto seed = parse_u64(kept == KeptWrites::kRandom ? take_until(name, ':') : "0");
  if (name.empty()) name = "0-0";
  const auto floor = parse_u64(take_until(name, '-'));
  const auto names = parse_u64(name);
  if (!kept || !seed || !floor || !names || *floor > *names || *names > *point) return std::nullopt;
  return FolderCut{*point, *floor, *names, *kept, *seed};
}

}  // namespace

std::string cut_name(const FolderCut& cut) {
  if (cut.floor == cut.point) return fmt::format("{}:all", cut.point);
  std::string out =
      fmt::format("{}:{}", cut.point, kKeptWritesNames[static_cast<size_t>(cut.kept)]);
  if (cut.kept == KeptWrites::kRandom) out += fmt::format(":{}", cut.seed);
  if (cut.names > 0) out += fmt::format(":{}-{}", cut.floor, cut.names);
  return out;
}

Result<FolderCut> parse_cut(std::string_view name) {
  if (const auto cut = cut_named(name)) return *cut;
  return Error(
      Code::kInvalidArgument,
      fmt::format("a state is named like 120:none, 120:all or 120:random:7:100-110, not '{}'",
                  escape_text(name.substr(0, 64))));
}

}  // namespace strata::crash_test
