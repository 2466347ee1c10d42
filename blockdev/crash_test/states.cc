// Crash states: their names, their contents, and StatePicker's heuristics.
#include "blockdev/crash_test/states.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "blockdev/crash_test/model/rarity.h"
#include "common/base/fault_sampling.h"
#include "common/base/parse.h"

namespace strata::crash_test {
namespace {

using layers::Keep;

// After this many duplicate candidates in a row, few untried states are left, if any.
constexpr int kRepeatsMax = 500;

// The writes between the last flush and the cut, and what is left of them.
struct CacheAtCut {
  uint64_t flushed = 0;           // the entries before this one are durable
  std::vector<uint64_t> entries;  // the index of each write in the workload
  std::vector<layers::Survivor> survivors;
};

CacheAtCut cache_at_cut(const Recording& recording, const CrashState& state) {
  const std::vector<Entry>& entries = recording.workload;
  CacheAtCut out;
  out.flushed = state.point;
  while (out.flushed > 0 && entries[out.flushed - 1].kind != EntryKind::kFlush) --out.flushed;
  std::vector<layers::UnflushedWrite> writes;
  for (uint64_t index = out.flushed; index < state.point; ++index) {
    const Entry& entry = entries[index];
    if (!entry.changes_disk()) continue;
    out.entries.push_back(index);
    writes.push_back({.offset = entry.offset, .length = entry.length, .durable = entry.fua});
  }
  out.survivors = layers::choose_survivors(
      writes,
      {.keep = state.keep, .seed = state.seed, .sector_bytes = recording.volume.sector_bytes});
  return out;
}

}  // namespace

std::string state_name(const CrashState& state) {
  const std::string name = fmt::format("{}:{}", state.point, codec::json_name(state.keep));
  return state.keep == Keep::kRandom ? fmt::format("{}:{}", name, state.seed) : name;
}

Result<CrashState> parse_state(std::string_view name) {
  const size_t colon = name.find(':');
  const std::optional<uint64_t> point = parse_u64(name.substr(0, colon));
  if (point && colon != std::string_view::npos) {
    const std::string_view rest = name.substr(colon + 1);
    if (rest == "none") return CrashState{*point, Keep::kNone};
    if (rest == "all") return CrashState{*point, Keep::kAll};
    const auto seed = rest.starts_with("random:") ? parse_u64(rest.substr(7)) : std::nullopt;
    if (seed) return CrashState{*point, Keep::kRandom, *seed};
  }
  return Error(Code::kInvalidArgument,
               fmt::format("a state is named like 120:none, 120:all or 120:random:7, not '{}'",
                           name.substr(0, 64)));
}

Result<CrashedDisk> build_state(const Recording& recording, const CrashState& state) {
  if (state.point > recording.workload.size()) {
    return Error(Code::kOutOfRange, fmt::format("the recording has no state {}: it has {} entries",
                                                state_name(state), recording.workload.size()));
  }
  const CacheAtCut cache = cache_at_cut(recording, state);
  const auto happened = std::span(recording.workload).first(state.point);
  const int file = recording.file.get();
  CrashedDisk out;
  for (const auto durable : {std::span(recording.setup), happened.first(cache.flushed)}) {
    for (const Entry& entry : durable) {
      if (entry.changes_disk()) out.content.apply(file, entry, entry.offset, entry.length);
    }
  }
  std::vector<uint64_t> kept(cache.entries.size());
  for (const layers::Survivor& piece : cache.survivors) {
    out.content.apply(file, happened[cache.entries[piece.write]], piece.offset, piece.length);
    kept[piece.write] += piece.length;
  }
  for (size_t write = 0; write < kept.size(); ++write) {
    const Entry& entry = happened[cache.entries[write]];
    if (!entry.fua) ++out.unflushed;
    if (kept[write] == entry.length) continue;
    out.lost.push_back({cache.entries[write] + 1, entry.offset, entry.length, kept[write]});
  }
  out.marks = static_cast<size_t>(std::ranges::count(happened, EntryKind::kMark, &Entry::kind));
  return out;
}

std::optional<Step> step_at(const Recording& recording, uint64_t point) {
  const auto happened = std::span(recording.workload).first(point);
  if (happened.empty() || happened.back().kind != EntryKind::kStep) return std::nullopt;
  const auto count = std::ranges::count(happened, EntryKind::kStep, &Entry::kind);
  return step_from_text(recording.steps[static_cast<size_t>(count) - 1]);
}

StatePicker::StatePicker(const Recording& recording, uint64_t seed)
    : recording_(recording), random_(mix_bits(seed)) {
  bool dirty = false;
  for (uint64_t index = 0; index < recording.workload.size(); ++index) {
    const Entry& entry = recording.workload[index];
    if (entry.kind == EntryKind::kMark) after_marks_.push_back(index + 1);
    if (entry.kind == EntryKind::kFlush && std::exchange(dirty, false)) {
      before_flushes_.push_back(index);
    }
    dirty = dirty || entry.changes_disk();
  }
  if (dirty) before_flushes_.push_back(recording.workload.size());
  // The first flushes after the last mark commit the journal, often before any data is written
  // back. ext4 takes two for it.
  auto flush =
      std::ranges::upper_bound(before_flushes_, after_marks_.empty() ? 0 : after_marks_.back());
  for (; flush != before_flushes_.end() && at_commit_.size() < 2; ++flush) {
    at_commit_.insert(at_commit_.begin(), *flush);
  }
  order_marks();
  order_steps();
}

// Marks are alike if about as many flushes and writes led to them. One without a flush is suspect.
void StatePicker::order_marks() {
  std::vector<Likeness> marks;
  uint64_t flushes = 0;
  uint64_t writes = 0;
  bool dirty = false;
  for (const Entry& entry : recording_.workload) {
    if (entry.kind == EntryKind::kFlush || entry.fua) ++flushes;
    if (entry.changes_disk()) ++writes;
    dirty = entry.kind != EntryKind::kFlush && (dirty || (entry.changes_disk() && !entry.fua));
    if (entry.kind != EntryKind::kMark) continue;
    const uint64_t coarse = mix_bits(2 * flushes + (dirty ? 1 : 0));
    marks.push_back({coarse + std::bit_floor(writes), coarse, flushes == 0 || dirty});
    flushes = writes = 0;
  }
  for (const size_t mark : rarest_first(marks, random_)) rare_marks_.push_back(after_marks_[mark]);
  std::ranges::reverse(rare_marks_);
}

uint64_t StatePicker::next_mark() {
  if (rare_marks_.empty()) return one_of(after_marks_);
  const uint64_t point = rare_marks_.back();
  rare_marks_.pop_back();
  return point;
}

void StatePicker::order_steps() {
  struct Candidate {
    uint64_t point = 0;
    size_t step = 0;
    StepCounter::Counts counts = {};
  };
  std::vector<Candidate> candidates;
  size_t step = 0;
  bool changed = true;  // a call that failed or changed nothing leaves the same state as before
  for (uint64_t index = 0; index < recording_.workload.size(); ++index) {
    const Entry& entry = recording_.workload[index];
    changed = changed || entry.changes_disk() || entry.kind == EntryKind::kMark;
    if (entry.kind != EntryKind::kStep) continue;
    if (std::exchange(changed, false)) candidates.push_back({index + 1, step});
    ++step;
  }
  // Not std::shuffle, whose result differs between libraries.
  for (size_t left = candidates.size(); left > 1; --left) {
    std::swap(candidates[left - 1], candidates[draw() % left]);
  }
  StepCounter counter;
  for (Candidate& one : candidates) {
    const Step calls = step_from_text(recording_.steps[one.step]);
    one.counts = counter.count(calls);
    // The workload's end comes last: it is much like the disk without a cut, which has passed.
    if (calls.next_call.empty()) one.counts.same_files = UINT64_MAX;
  }
  std::ranges::stable_sort(candidates, {}, &Candidate::counts);
  for (const Candidate& one : candidates) after_steps_.push_back(one.point);
}

uint64_t StatePicker::draw() noexcept {
  return mix_bits(random_++);
}

// Picks one of `points` at random, or any point of the workload if the list is empty.
uint64_t StatePicker::one_of(const std::vector<uint64_t>& points) {
  return points.empty() ? draw() % (recording_.workload.size() + 1)
                        : points[draw() % points.size()];
}

CrashState StatePicker::propose() {
  if (turn_ == 1 && !at_commit_.empty()) {
    const uint64_t point = at_commit_.back();
    at_commit_.pop_back();
    return {point, Keep::kAll};
  }
  const uint64_t turn = turn_++;
  // A program that flushes too little has promised the most at its last mark.
  if (turn == 0 && !after_marks_.empty()) return {after_marks_.back(), Keep::kNone};
  const uint64_t seed = draw() % 1'000'000;
  switch (turn == 1 ? 0 : turn % 6) {
    case 0:  // something is acknowledged before it is durable
      return {next_mark(), Keep::kNone};
    case 1:
    case 4:  // a flush is missing between two writes; here the cache is fullest
      return {one_of(before_flushes_), Keep::kRandom, seed};
    case 2:  // steps are made durable in the wrong order, as a rename before its data
      return {one_of(before_flushes_), Keep::kAll};
    case 3:
      return {one_of(after_marks_), Keep::kRandom, seed};
    default:
      return {one_of({}), draw() % 4 == 0 ? Keep::kAll : Keep::kRandom, seed};
  }
}

std::optional<CrashState> StatePicker::next() {
  if (!after_steps_.empty()) {
    if (turn_ == after_steps_.size()) return std::nullopt;
    return CrashState{after_steps_[turn_++], Keep::kAll};
  }
  for (int repeats = 0; repeats < kRepeatsMax; ++repeats) {
    const CrashState state = propose();
    const CacheAtCut cache = cache_at_cut(recording_, state);
    const auto marks = std::ranges::upper_bound(after_marks_, state.point) - after_marks_.begin();
    uint64_t identity = mix_bits(mix_bits(cache.flushed) + static_cast<uint64_t>(marks));
    for (const layers::Survivor& piece : cache.survivors) {
      identity = mix_bits(mix_bits(mix_bits(identity + piece.write) + piece.offset) + piece.length);
    }
    if (seen_.insert(identity).second) return state;
  }
  return std::nullopt;
}

}  // namespace strata::crash_test
