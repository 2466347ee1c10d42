// Plans the cuts that expose common bugs, and draws further ones at random.
#include "blockdev/crash_test/model/cut_picker.h"

#include <algorithm>
#include <bit>

#include "blockdev/crash_test/model/effects.h"
#include "blockdev/crash_test/model/rarity.h"
#include "common/base/fault_sampling.h"

namespace strata::crash_test {
namespace {

// After this many known states in a row, few untried ones are left, if any.
constexpr int kKnownStatesMax = 500;
constexpr int kTearAttemptsMax = 32;
constexpr uint64_t kCutSeeds = 1'000'000;

uint64_t mix_in(uint64_t hash, uint64_t value) {
  return mix_bits(mix_bits(hash) + value);
}

Likeness followed_by(const Likeness& first, const Likeness& second) {
  return {mix_in(first.fine, second.fine), mix_in(first.coarse, second.coarse)};
}

Likeness varied(const Likeness& likeness, uint64_t variant) {
  return followed_by(likeness, {variant, variant});
}

uint64_t identity_of(const FolderState& state) {
  uint64_t out = state.marks;
  const auto add = [&out](std::initializer_list<uint64_t> values) {
    for (const uint64_t value : values) out = mix_in(out, value);
  };
  for (const auto& [entry, inode] : state.changes.names) add({entry.folder, entry.name, inode});
  for (const auto& [id, inode] : state.changes.attributes)
    add({id, inode.mode, inode.uid, inode.gid});
  for (const auto& [inode, file] : state.changes.contents) {
    add({inode, file.size});
    // A sum, so that it is the same however a write was split.
    for (const auto& [offset, piece] : file.extents.pieces()) {
      const uint64_t shift = piece.position - offset;
      out += mix_in(shift, offset + piece.length) - mix_in(shift, offset);
    }
  }
  return out;
}

// Cuts of one kind.
class CutList {
 public:
  void add(const FolderCut& cut, const Likeness& likeness) {
    cuts_.push_back(cut);
    likenesses_.push_back(likeness);
  }

  [[nodiscard]] std::deque<FolderCut> ordered(uint64_t seed) const {
    std::deque<FolderCut> out;
    for (const size_t index : rarest_first(likenesses_, seed)) out.push_back(cuts_[index]);
    return out;
  }

 private:
  std::vector<FolderCut> cuts_;
  std::vector<Likeness> likenesses_;
};

class CutPlanner {
 public:
  explicit CutPlanner(const FolderModel& model)
      : events_(model.log().workload),
        durable_(model.durable().of_event),
        block_bytes_(model.block_bytes()) {
    for (const std::string& text : model.log().texts) {
      uint64_t& hash = text_hashes_.emplace_back();
      for (const char c : without_numbers(text)) hash = mix_in(hash, static_cast<uint8_t>(c));
    }
  }

  // Something is promised before it is durable. Two marks are alike if the same calls led to them,
  // and the same of these are unsynced.
  [[nodiscard]] CutList at_marks() const {
    CutList out;
    uint64_t since = 0;
    for (uint64_t point = 1; point <= events_.size(); ++point) {
      if (events_[point - 1].effect != Effect::kMark && point < events_.size()) continue;
      Likeness mark;
      std::set<uint64_t> fine;
      std::set<uint64_t> coarse;
      for (; since < point; ++since) {
        const bool unsynced = durable_[since] > point;
        const Likeness call = varied(likeness_of(since), unsynced ? 1 : 0);
        if (fine.insert(call.fine).second) mark.fine += call.fine;
        if (coarse.insert(call.coarse).second) mark.coarse += call.coarse;
        mark.suspect = mark.suspect || unsynced;
      }
      out.add({.point = point}, mark);
    }
    return out;
  }

  // With several threads, most marks follow another thread's unsynced write. A skipped sync still
  // shows, because the next one covers more changes than usual.
  [[nodiscard]] CutList before_late_syncs() const {
    struct Covered {
      uint64_t first = 0;
      uint64_t count = 0;
    };
    CutList out;
    std::map<uint64_t, Covered> by_point;
    uint64_t last_mark = 0;
    for (uint64_t index = 0; index < events_.size(); ++index) {
      if (events_[index].effect == Effect::kMark) last_mark = index;
      ++by_point.try_emplace(durable_[index], Covered{index}).first->second.count;
      const auto covered = by_point.extract(index + 1);
      if (!covered.empty() && covered.mapped().first < last_mark) {
        out.add({.point = index},
                varied(likeness_of(index), std::bit_floor(covered.mapped().count)));
      }
    }
    return out;
  }

  // A change takes several calls.
  [[nodiscard]] CutList between_calls() const {
    CutList out;
    for (uint64_t index = 0; index < events_.size(); ++index) {
      if (!is_sync_event(events_[index])) out.add(FolderCut::without_loss(index + 1), step(index));
    }
    return out;
  }

  // A name, or what a sync has made durable, overtakes what it depends on.
  [[nodiscard]] CutList overtaking() const {
    CutList out;
    uint64_t bytes_durable = 0;
    uint64_t names_durable = 0;
    for (uint64_t index = 0; index < events_.size(); ++index) {
      const FileEvent& event = events_[index];
      const uint64_t point = index + 1;
      uint64_t& durable = changes_bytes(event) ? bytes_durable : names_durable;
      durable = std::max(durable, durable_[index]);
      const bool synced = is_sync_event(event) || (index > 0 && events_[index - 1].synchronous);
      const Likeness likeness = followed_by(step(index - 1), likeness_of(point));
      if (bytes_durable > point && (synced || !changes_bytes(event))) {
        out.add({.point = point, .names = point}, likeness);
      }
      if (names_durable > point && synced) out.add({.point = point}, varied(likeness, 1));
    }
    return out;
  }

  // One write is torn, or lost although later ones are not.
  [[nodiscard]] CutList of_one_write() const {
    CutList out;
    for (uint64_t index = 0; index < events_.size(); ++index) {
      const FileEvent& event = events_[index];
      if (!changes_bytes(event)) continue;
      const uint64_t last = std::min<uint64_t>(durable_[index] - 1, events_.size());
      if (last > index + 1) out.add({last, index, last, KeptWrites::kLater}, step(index));
      if (event.offset % block_bytes_ + event.length > block_bytes_) {
        out.add({index + 1, index, index + 1, KeptWrites::kRandom}, likeness_of(index));
      }
    }
    return out;
  }

 private:
  // All marks are alike, and so is what lies outside the workload.
  [[nodiscard]] Likeness likeness_of(uint64_t index) const {
    if (index >= events_.size() || events_[index].effect == Effect::kMark) return {};
    const auto effect = static_cast<uint64_t>(events_[index].effect);
    return {mix_in(effect, text_hashes_[events_[index].text]), effect};
  }

  [[nodiscard]] Likeness step(uint64_t index) const {
    return followed_by(likeness_of(index), likeness_of(index + 1));
  }

  const std::vector<FileEvent>& events_;
  const std::vector<uint64_t>& durable_;
  const uint64_t block_bytes_;
  std::vector<uint64_t> text_hashes_;
};

}  // namespace

CutPicker::CutPicker(const FolderModel& model, uint64_t seed) : model_(model), random_(seed) {
  const CutPlanner planner(model);
  planned_ = {planner.at_marks().ordered(seed), planner.between_calls().ordered(seed),
              planner.overtaking().ordered(seed), planner.of_one_write().ordered(seed),
              planner.before_late_syncs().ordered(seed)};
}

std::optional<PickedCut> CutPicker::next() {
  for (int known = 0; known < kKnownStatesMax;) {
    const size_t kind = turn_++ % (planned_.size() + 1);
    const bool is_planned = kind < planned_.size();
    if (is_planned && planned_[kind].empty()) continue;
    PickedCut picked = is_planned ? take_from(planned_[kind]) : draw_cut();
    if (seen_.insert(identity_of(picked.state)).second) return picked;
    ++known;
  }
  return std::nullopt;
}

PickedCut CutPicker::take_from(std::deque<FolderCut>& cuts) {
  PickedCut out{cuts.front(), {}};
  cuts.pop_front();
  const bool to_tear = out.cut.kept == KeptWrites::kRandom;
  for (int attempt = 0; attempt < kTearAttemptsMax; ++attempt) {
    if (to_tear) out.cut.seed = random_() % kCutSeeds;
    out.state = model_.state_after(out.cut);
    if (!to_tear || (!out.state.lost.empty() && out.state.lost.back().kept_bytes > 0)) break;
  }
  return out;
}

PickedCut CutPicker::draw_cut() {
  const std::vector<FileEvent>& events = model_.log().workload;
  FolderCut cut{.point = random_() % (events.size() + 1), .kept = KeptWrites::kRandom};
  // Just before a sync there is the most to lose.
  if (random_() % 2 == 0) {
    while (cut.point < events.size() && !is_sync_event(events[cut.point])) ++cut.point;
  }
  cut.names = random_() % 2 == 0 ? cut.point : random_() % (cut.point + 1);
  cut.seed = random_() % kCutSeeds;
  return {cut, model_.state_after(cut)};
}

}  // namespace strata::crash_test
