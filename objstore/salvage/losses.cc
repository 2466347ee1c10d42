#include "objstore/salvage/losses.h"

#include <fmt/format.h>

#include "objstore/salvage/row_names.h"

namespace strata::salvage {

Loss loss_of_row(std::string_view key, std::string_view value, Flaw flaw) {
  constexpr std::array<std::pair<Loss::Kind, std::string_view>, 4> kByFlaw = {{
      {Loss::Kind::kMissing,
       "is not there; its last change is lost, and may have been its deletion"},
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
  const auto bound = [](const std::optional<Hole::Bound>& one, std::string_view otherwise) {
    return one ? label_row(one->key).text() : std::string(otherwise);
  };
  return {
      .kind = Loss::Kind::kRange,
      .row = hole.from ? hole.from->key : "",
      .last_row = hole.to ? hole.to->key : "",
      .text = fmt::format("records from {} to {} may be missing; their names were in index/{}",
                          bound(hole.from, "the first"), bound(hole.to, "the last"), hole.file)};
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
