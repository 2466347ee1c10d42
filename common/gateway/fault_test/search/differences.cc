// Decides which items are missing, extra or damaged, and which extra ones are harmless.
#include "common/gateway/fault_test/search/differences.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/plural.h"
#include "common/gateway/fault_test/search/text_forms.h"

namespace strata::fault_test {
namespace {

// Says which of a queue's messages or a key's versions is meant.
std::string full_label(const Item& item) {
  if (!shares_names(item.kind)) return label_of(item);
  return fmt::format("{} ({})", label_of(item),
                     item.text.empty() ? count_of(item.bytes, "byte") : excerpt(item.text));
}

std::string unexpected_text(const Change& change) {
  if (change.action == Action::kCreated) return full_label(change.item) + " is extra";
  return full_label(change.item) +
         (change.action == Action::kDeleted ? " was deleted" : " was changed");
}

// Programs write their logs when something goes wrong.
bool is_logging(const Change& change) {
  return is_log(change.item) && change.action != Action::kDeleted && change.source.empty() &&
         mentions_trouble(change.item.text);
}

class RunDifferences {
 public:
  RunDifferences(const std::vector<Changes>& good, const Changes& run, const Leeway& leeway)
      : good_(good), run_(run), leeway_(leeway) {}

  Differences find() {
    std::vector<const std::vector<Forms>*> forms;
    forms.reserve(good_.size());
    for (const Changes& one : good_) forms.push_back(&one.forms);
    const Pairing pairing = pair_up(forms, run_.forms);
    note_unstable(pairing);
    for (const Pairing::Expected& one : pairing.expected) note_expected(one);
    for (const size_t index : pairing.extra) extra_.emplace(run_.forms[index][kByShape], index);
    for (const Pairing::Expected& one : pairing.expected) check_expected(one);
    for (const auto& [shape, index] : extra_) check_extra(index);
    return std::move(out_);
  }

 private:
  void note_unstable(const Pairing& pairing) {
    for (size_t run = 0; run < good_.size(); ++run) {
      for (const size_t index : pairing.unstable[run]) {
        uncounted_.insert(good_[run].forms[index][kByShape]);
        uncounted_.insert(good_[run].forms[index][kByKind]);
        out_.varying.insert("every " + good_[run].all[index].shape);
      }
    }
  }

  void note_expected(const Pairing::Expected& one) {
    const Change& change = good_.front().all[one.index];
    const ItemKind kind = change.item.kind;
    const auto differs = [&change](const Changes& other) {
      return other.find(change.item)->content != change.content;
    };
    const bool content_varies = one.level == kByName
                                    ? !shares_names(kind) && std::ranges::any_of(good_, differs)
                                    : one.level != kByContent && one.level != kByContentAlone;
    const bool is_opaque = change.item.text.empty() && change.source.empty();
    if (content_varies && change.action != Action::kDeleted && (is_opaque || shares_names(kind))) {
      opaque_.insert(change.shape);
    }
    if (one.level == kByName) return;
    if (!shares_names(kind)) out_.varying.insert("the name of " + change.shape);
    if ((one.level == kByAmounts || one.level == kByOutline) && change.source.empty()) {
      out_.varying.insert("times and ids in " + change.shape);
    } else if (one.level == kByShape || one.level == kByKind) {
      out_.varying.insert("the content of " + change.shape);
    }
  }

  void check_expected(const Pairing::Expected& one) {
    const Change& change = good_.front().all[one.index];
    const std::string& shape = good_.front().forms[one.index][kByShape];
    if (uncounted_.contains(shape)) return;
    const bool is_written = change.action != Action::kDeleted;
    const bool has_own_name = one.level == kByName && !shares_names(change.item.kind);
    if (one.found && has_own_name && is_written) {
      // One more file in a numbered series moves the content of the others.
      if (is_in_opaque_series(change) && extra_.contains(shape)) return;
      std::vector<const Change*> same;
      same.reserve(good_.size());
      for (const Changes& other : good_) same.push_back(other.find(change.item));
      add_item_differences(same, *run_.find(change.item), leeway_, out_);
      return;
    }
    if (one.level != kByShape && one.level != kByKind) ++out_.compared;
    if (one.found || change.action == Action::kRewritten) return;
    const auto instead = is_written && !has_own_name ? extra_.find(shape) : extra_.end();
    if (instead != extra_.end() && run_.all[instead->second].content != change.content) {
      const Item& item = run_.all[instead->second].item;
      out_.wrong.push_back(label_of(item) + " has " + content_contrast(item, change.item));
      extra_.erase(instead);
      return;
    }
    const std::string label =
        has_own_name || shares_names(change.item.kind) ? full_label(change.item) : change.shape;
    if (change.action == Action::kCreated) {
      out_.wrong.push_back(label + " is missing");
    } else {
      out_.wrong.push_back(label + (is_written ? " was not updated" : " was not deleted"));
    }
  }

  // Such as a database's segments: a retry may add one, and only the program can read them.
  [[nodiscard]] bool is_in_opaque_series(const Change& change) const {
    return leeway_.repeats != Repeats::kNone && opaque_.contains(change.shape);
  }

  // Empty if it is not harmless.
  [[nodiscard]] std::string_view why_harmless(const Change& change) const {
    const ItemKind kind = change.item.kind;
    if (is_logging(change)) return "has more lines, about errors or retries";
    if (change.action != Action::kCreated || leeway_.repeats == Repeats::kNone) return {};
    if (leeway_.undeletable.contains(label_of(change.item))) {
      return "is left, since every try to remove it failed";
    }
    if (kind == ItemKind::kUpload) {
      if (leeway_.killed) return "is left, since the service was killed";
      return change.item.bytes == 0 ? "is left without parts; the client may never have got its id"
                                    : "";
    }
    if ((shares_names(kind) && change.repeats) ||
        (kind == ItemKind::kMessage && leeway_.repeats == Repeats::kMessages)) {
      return "came twice, as it can with any retry";
    }
    return is_in_opaque_series(change)
               ? "is extra, but its content varies; only --check can tell if that is right"
               : "";
  }

  void check_extra(size_t index) {
    const Change& change = run_.all[index];
    if (change.action == Action::kRewritten) return;
    // Random names may have any shape, but they do not explain the loss of something else.
    const ChangeLevel level = change.action == Action::kCreated ? kByKind : kByShape;
    if (uncounted_.contains(run_.forms[index][level])) return;
    if (const std::string_view why = why_harmless(change); !why.empty()) {
      out_.harmless.insert(fmt::format("{} {}", change.shape, why));
    } else {
      out_.wrong.push_back(unexpected_text(change));
    }
  }

  const std::vector<Changes>& good_;
  const Changes& run_;
  const Leeway& leeway_;
  std::set<std::string> uncounted_;           // forms whose number varies
  std::set<std::string> opaque_;              // shapes whose content varies and cannot be compared
  std::multimap<std::string, size_t> extra_;  // of the run, by their form kByShape
  Differences out_;
};

// Whether each good run deletes the item and keeps a copy.
bool is_always_moved(const std::vector<const Changes*>& good, const Item& item) {
  return !shares_names(item.kind) && std::ranges::all_of(good, [&item](const Changes* one) {
    const Change* const same = one->find(item);
    return same != nullptr && same->moved;
  });
}

}  // namespace

Differences differences_of(const std::vector<Changes>& good, const Changes& run,
                           const Leeway& leeway) {
  return RunDifferences(good, run, leeway).find();
}

Differences damage_of(const std::vector<const Changes*>& good, const Changes& run) {
  // Where a setup makes random names, the good runs do not show which of this run's they touch.
  std::map<std::string, size_t> runs_by_label;
  for (const Changes* const one : good) {
    for (const auto& [label, index] : one->by_label) ++runs_by_label[label];
  }
  std::set<ItemKind> random;
  for (const Changes* const one : good) {
    for (const Change& change : one->all) {
      if (change.action != Action::kCreated && runs_by_label[label_of(change.item)] == 1) {
        random.insert(change.item.kind);
      }
    }
  }
  Differences out;
  for (const Change& change : run.all) {
    const Item& item = change.item;
    if (change.action == Action::kCreated || change.action == Action::kRewritten) continue;
    if (change.action == Action::kDeleted && !change.survives && is_always_moved(good, item)) {
      out.wrong.push_back(label_of(item) + " was deleted, and its copy is missing");
    }
    if (runs_by_label.contains(label_of(item)) || is_logging(change)) continue;
    if (!random.contains(item.kind)) out.wrong.push_back(unexpected_text(change));
  }
  return out;
}

}  // namespace strata::fault_test
