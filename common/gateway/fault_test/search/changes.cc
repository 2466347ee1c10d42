// Subtracts the contents before a run from those after it.
#include "common/gateway/fault_test/search/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/base/digest/checksum.h"
#include "common/gateway/fault_test/key_shape.h"
#include "common/gateway/fault_test/search/text_forms.h"

namespace strata::fault_test {
namespace {

// Shorter content, such as a date, may be equal by chance.
constexpr uint64_t kCopiedBytesMin = 32;

std::string item_identity(const Item& item) {
  if (!shares_names(item.kind)) return label_of(item);
  return fmt::format("{} {} {}", label_of(item), item.bytes, item.digest);
}

Forms forms_of(const Change& change) {
  const Item& item = change.item;
  const std::string_view sign = change.action == Action::kDeleted ? "-" : "+";
  // To overwrite an item must not pass for creating one with a random name.
  const std::string_view age = change.action == Action::kCreated ? "new" : "old";
  const auto form = [sign, age](std::string_view name, std::string_view content) {
    return fmt::format("{}{} {} {}", sign, age, name, content);
  };
  std::string exact;
  if (shares_names(item.kind)) exact = change.content + codec::encode_json(item.metadata);
  // The lines of a log are compared only if its name is fixed.
  const std::string content = is_log(item) && change.source.empty() ? "" : change.content;
  const auto outline = [&](Mask mask) -> std::string {
    if (!change.source.empty()) return change.source;
    return is_log(item) || item.text.empty() ? content : masked(item.text, mask);
  };
  const std::string_view kind = codec::json_name(item.kind);
  return {fmt::format("{}{} {}", sign, label_of(item), exact),
          form(change.shape, content),
          form(change.shape, outline(Mask::kIds)),
          form(change.shape, outline(Mask::kGenerated)),
          form(change.shape, ""),
          form(kind, content),
          form(kind, "")};
}

void add_change(Changes& changes, Change change) {
  const Item& item = change.item;
  change.shape = label_of({.kind = item.kind, .name = key_shape(item.name)});
  std::ranges::replace(change.shape, '#', '*');
  change.content = item.digest.empty() ? std::to_string(item.bytes) : item.digest;
  if (!item.text.empty() && !is_log(item)) {
    change.content = std::to_string(digest::xxh3(as_bytes(masked(item.text, Mask::kTimings))));
  }
  changes.by_label.emplace(label_of(item), changes.all.size());
  changes.forms.push_back(forms_of(change));
  changes.all.push_back(std::move(change));
}

}  // namespace

const Change* Changes::find(const Item& item) const {
  const auto found = by_label.find(label_of(item));
  return found == by_label.end() ? nullptr : &all[found->second];
}

Changes changes_between(const Contents& before, const Contents& after) {
  Changes changes;
  std::multimap<std::string, const Item*> earlier;
  std::map<std::string_view, const Item*> sources;
  for (const Item& item : before.items) {
    earlier.emplace(item_identity(item), &item);
    if (item.bytes >= kCopiedBytesMin && !item.digest.empty()) sources.emplace(item.digest, &item);
  }
  std::map<std::pair<std::string_view, std::string_view>, size_t> twins;
  for (const Item& item : after.items) ++twins[{item.name, item.digest}];
  std::set<std::string_view> kept;
  std::set<std::string_view> written;
  for (const Item& item : after.items) {
    if (item.kind == ItemKind::kMessage) ++changes.backlog[item.name];
    if (item.bytes > 0 && !item.digest.empty()) kept.insert(item.digest);
    Change change;
    const Item* old = nullptr;
    if (const auto found = earlier.find(item_identity(item)); found != earlier.end()) {
      old = found->second;
      earlier.erase(found);
      const bool same =
          old->bytes == item.bytes && old->digest == item.digest && old->metadata == item.metadata;
      if (shares_names(item.kind) || (same && old->stamp == item.stamp)) continue;
      change.action = same ? Action::kRewritten : Action::kChanged;
    }
    change.item = item;
    if (item.kind == ItemKind::kObject || item.kind == ItemKind::kFile) written.insert(item.digest);
    const auto source = sources.find(item.digest);
    if (source != sources.end() && source->second != old) change.source = label_of(*source->second);
    change.repeats = twins[{item.name, item.digest}] > 1;
    add_change(changes, std::move(change));
  }
  for (const auto& [identity, item] : earlier) {
    const bool survives = kept.contains(item->digest);
    add_change(changes, {.action = Action::kDeleted,
                         .item = *item,
                         .survives = survives,
                         .moved = survives && written.contains(item->digest)});
  }
  return changes;
}

}  // namespace strata::fault_test
