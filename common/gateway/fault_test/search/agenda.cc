// Hands out faults within the budget, settles their results in order, and fits pairs in.
#include "common/gateway/fault_test/search/agenda.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/gateway/fault_test/search/search.h"

namespace strata::fault_test {
namespace {

constexpr size_t kPairsMax = 200;
// Pairs are quick, so they go before the faults that cost waiting. But those must not come later
// than this, or a budget of 50 runs would miss a kind.
constexpr size_t kFaultsBeforeSlowMax = 40;
constexpr size_t kSlowKinds = 5;
constexpr size_t kSinglesPerPair = 2;

// The kind and operation of a trial's last fault.
std::pair<FaultKind, std::string> last_fault_of(const PlannedFault& fault) {
  const std::optional<SecondFault>& then = fault.trial.then;
  return {then ? then->kind : fault.kind, operation_key(then ? then->point : fault.trial.point)};
}

}  // namespace

Agenda::Agenda(const SearchSettings& settings, std::vector<PlannedFault> plan, FollowUps follow_ups)
    : settings_(settings), follow_ups_(std::move(follow_ups)), budget_(settings.faults_max) {
  const auto slow = std::ranges::find_if(plan, costs_waiting, &PlannedFault::kind);
  first_slow_ = static_cast<size_t>(slow - plan.begin());
  next_pair_ = std::min(first_slow_, kFaultsBeforeSlowMax) + kSlowKinds;
  last_pair_ = plan.size();
  while (last_pair_ > 0 && costs_waiting(plan[last_pair_ - 1].kind)) --last_pair_;
  if (!settings.selection.time) last_pair_ = std::max(last_pair_, next_pair_);
  for (PlannedFault& fault : plan) add(std::move(fault), size());
  settle();
}

void Agenda::add(PlannedFault fault, size_t position) {
  pending_.emplace(position, !fault.trial.then, size());
  entries_.push_back({{std::move(fault)}});
  ++waiting_;
}

void Agenda::move_to(Stage stage, Entry& entry) {
  if (std::exchange(entry.stage, stage) == Stage::kWaiting) --waiting_;
  if (stage == Stage::kWaiting) ++waiting_;
}

std::optional<size_t> Agenda::begin() {
  uint64_t ahead = 0;
  for (const auto& [position, is_single, index] : pending_) {
    Entry& entry = entries_[index];
    if (!why_ruled_out(entry.result.fault).empty()) continue;
    const bool ends_search = entry.result.outcome == Outcome::kFailed && !settings_.keep_going;
    if (ahead++ == budget_ || ends_search) break;
    if (entry.stage != Stage::kWaiting) continue;
    move_to(Stage::kRunning, entry);
    return index;
  }
  return std::nullopt;
}

bool Agenda::awaits(size_t index) const {
  return entries_.at(index).stage == Stage::kRunning;
}

void Agenda::end(size_t index) {
  move_to(Stage::kEnded, entries_.at(index));
  settle();
}

void Agenda::put_back(size_t index) {
  move_to(Stage::kWaiting, entries_.at(index));
}

void Agenda::stop(const std::string& why) {
  stopped_ = why;
  settle();
}

std::string_view Agenda::why_ruled_out(const PlannedFault& fault) const {
  if (follow_ups_.is_needless(fault)) return "not selected";
  const auto [kind, operation] = last_fault_of(fault);
  if (stalls(kind) && settings_.is_pytest && settings_.selection.only.empty()) {
    return "stalls, which last for the client's time-out (only=\"stall*\" tries them)";
  }
  if (stalls(kind) && stall_has_hung_) return "further stalls, since the workload hung in one";
  if (!forces_giving_up(kind)) return {};
  if (outlasted_.contains({FaultKind::kDenied, operation})) {
    return "denials and outages of operations whose client outlasted a denial";
  }
  // Without --outage each takes minutes, so one is enough.
  if (outlasted_.contains({kind, operation}) ||
      (kind == FaultKind::kOutage && outage_was_outlasted_ && !settings_.outage)) {
    return "outages of operations whose client outlasted one (--outage sets its length)";
  }
  return {};
}

std::string Agenda::why_given_up(const Entry& entry) const {
  const PlannedFault& fault = entry.result.fault;
  if (has_failed_ && !settings_.keep_going) return "after the failure (--keep-going)";
  if (budget_ == 0) return "beyond --runs";
  const std::string_view ruled_out = why_ruled_out(fault);
  if (!ruled_out.empty() || stopped_.empty() || entry.stage == Stage::kEnded) {
    return std::string(ruled_out);
  }
  if (entry.stage == Stage::kWaiting) return stopped_;
  return fmt::format("{}; {} was still running", stopped_, fault.name);
}

void Agenda::settle() {
  while (!pending_.empty()) {
    const size_t index = std::get<2>(*pending_.begin());
    Entry& entry = entries_[index];
    std::string why = why_given_up(entry);
    if (why.empty() && entry.stage != Stage::kEnded) return;
    pending_.erase(pending_.begin());
    settled_.push_back(index);
    move_to(Stage::kSettled, entry);
    if (why.empty()) {
      --budget_;
      learn_from(index);
    } else {
      entry.result = {entry.result.fault, Outcome::kNotTried, std::move(why)};
    }
  }
}

void Agenda::learn_from(size_t index) {
  FaultOutcome& one = at(index);
  const Trace& trace = one.run.trace;
  one.outlasted = trace.outlasted;
  if (trace.outlasted) outlasted_.insert(last_fault_of(one.fault));
  if (trace.outlasted && one.fault.kind == FaultKind::kOutage) outage_was_outlasted_ = true;
  if (stalls(one.fault.kind) && one.run.workload.timed_out) stall_has_hung_ = true;
  if (one.outcome == Outcome::kPassed || one.outcome == Outcome::kGaveUp) {
    for (PlannedFault& pair : follow_ups_.after(one.fault, trace)) {
      if (++pairs_ > kPairsMax && !settings_.selection.all_requests) continue;
      const size_t position = position_of_pair(pair, index);
      add(std::move(pair), position);
    }
  }
  if (one.outcome == Outcome::kFailed) {
    has_failed_ = true;
    failures_.push_back(index);
  } else if (one.outcome != Outcome::kUnpreventable) {
    one.run = {};
  }
}

size_t Agenda::position_of_pair(const PlannedFault& pair, size_t first) {
  if (pair.trial.interleaves()) return first + 1;
  if (first < first_slow_ && first_slow_ + pairs_ <= kFaultsBeforeSlowMax) return first_slow_;
  const size_t position = std::max(next_pair_, first + 1);
  next_pair_ = position + kSinglesPerPair;
  return std::min(position, last_pair_);
}

std::vector<size_t> Agenda::take_failures() {
  return std::exchange(failures_, {});
}

std::optional<std::string> Agenda::missing_pair() const {
  const bool was_cut_short = has_failed_ || budget_ == 0 || !stopped_.empty();
  if (was_cut_short || follow_ups_.unmatched().empty()) return std::nullopt;
  return follow_ups_.unmatched().front();
}

void Agenda::fill(Report& report) const {
  for (const size_t index : settled_) report.faults.push_back(at(index));
  if (pairs_ <= kPairsMax || settings_.selection.all_requests) return;
  report.left_out[fmt::format("pairs beyond the first {} (--all-requests adds them)", kPairsMax)] =
      pairs_ - kPairsMax;
}

}  // namespace strata::fault_test
