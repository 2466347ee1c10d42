// The message text for each kind of loss.
#include "objstore/services/salvage/losses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "objstore/services/salvage/row_names.h"

namespace strata::salvage {

namespace {

// An empty key is no bound.
std::string range_text(std::string_view from, std::string_view to) {
  if (from.empty() && to.empty()) return "records of every kind and name may be missing";
  const RowLabel first = label_row(from);
  const RowLabel last = label_row(to);
  const std::vector<std::string> kinds = kinds_between(from, to);
  if (kinds.size() == 1 && first.text() == last.text()) {
    return fmt::format("records of the kind {}, all named {}, may be missing", first.what,
                       first.name);
  }
  return fmt::format("records from {} to {} may be missing{}",
                     from.empty() ? "the first" : first.text(),
                     to.empty() ? "the last" : last.text(),
                     kinds.size() > 1 ? fmt::format(" ({})", fmt::join(kinds, ", ")) : "");
}

}  // namespace

Loss loss_of_row(std::string_view key, std::string_view value, Flaw flaw) {
  constexpr std::array<std::pair<Loss::Kind, std::string_view>, 5> kByFlaw = {{
      {Loss::Kind::kMissing,
       "is not there; its last change is lost, and may have been its deletion"},
      {Loss::Kind::kMissing,
       "is not there; its older versions are, but cannot be listed or read until it is written "
       "again"},
      {Loss::Kind::kOutdated, "is there, and may have been changed or deleted later"},
      {Loss::Kind::kOutdated, "is there as it was before its last change or deletion"},
      {Loss::Kind::kDamaged, "is there, but bytes of it are lost: reading them is an error"},
  }};
  const auto& [kind, words] = kByFlaw[static_cast<size_t>(flaw)];
  const RowLabel label = label_row(key, value);
  return {.kind = kind,
          .row = std::string(key),
          .what = label.what,
          .name = label.name,
          .detail = label.detail,
          .text = fmt::format("{} {}", label.text(), words)};
}

Loss loss_of_hole(const Hole& hole) {
  Loss loss{.kind = Loss::Kind::kRange,
            .row = hole.from ? hole.from->key : "",
            .last_row = hole.to ? hole.to->key : ""};
  const std::string file = hole.file.empty() ? "a table file that is gone" : "index/" + hole.file;
  loss.text = fmt::format("{}; their names were in {}", range_text(loss.row, loss.last_row), file);
  return loss;
}

Loss loss_of_changes(std::string_view cause) {
  return {.kind = Loss::Kind::kChanges,
          .text = fmt::format("{}: what was written there is missing or older, and what was "
                              "deleted there is back, also if it is not named here",
                              cause)};
}

Loss loss_of_bodies(uint64_t count, uint64_t bytes) {
  return {
      .kind = Loss::Kind::kBodies,
      .text = fmt::format("bodies of objects or parts that have lost their records: {}, with {} "
                          "bytes in all",
                          count, bytes)};
}

}  // namespace strata::salvage
