// Compares a run with those without a fault, and names and selects faults for what is new in it.
#include "common/gateway/fault_test/search/follow_ups.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/auth/access/pattern.h"
#include "common/base/strings.h"

namespace strata::fault_test {
namespace {

constexpr std::string_view kThen = ":then:";
constexpr size_t kNewRequestsMax = 6;

bool names_pair(std::string_view pattern) {
  return pattern.find(kThen) != std::string_view::npos;
}

// What a first fault leaves the client to deal with.
FaultKind representative_of(FaultKind kind) {
  using enum FaultKind;
  if (kind == kErrorAfterWrite) return kLostResponse;
  if (kind == kThrottle || kind == kReset) return kUnavailable;
  return kind == kExpired ? kDenied : kind;
}

bool is_worth_a_second(FaultKind kind, const TraceLine& line, const PlannedFault& first) {
  using enum FaultKind;
  if (kind == kInterleave) return first.trial.copy != 0;
  if (kind == kUnavailable) return !line.retry;  // else it is a burst
  return kind == kLostResponse || kind == kCut || kind == kDenied || kind == kEmptyPage ||
         kind == kPartial || kind == kErrorIn200;
}

std::string name_of_second(const SecondFault& second) {
  const std::string_view kind = codec::json_name(second.kind);
  if (second.at_retry) return fmt::format("{}:retry", kind);
  std::string operation = second.point.operation;
  std::erase(operation, ' ');
  return fmt::format("{}:{}{}:{}:{}", kind, operation, second.point.conditional ? "+if" : "",
                     second.point.pattern, second.point.occurrence);
}

bool selects_half(std::string_view pattern, std::string_view name) {
  return access::glob_matches(pattern, name) ||
         access::glob_matches(pattern, name.substr(0, name.find(':')));
}

}  // namespace

Selection of_first_faults(Selection selection) {
  for (std::string& pattern : selection.only) {
    if (names_pair(pattern)) pattern.resize(pattern.find(kThen));
  }
  return selection;
}

FollowUps::FollowUps(std::span<const Baseline> baselines, Selection selection)
    : selection_(std::move(selection)) {
  std::ranges::copy_if(selection_.only, std::back_inserter(unmatched_), names_pair);
  for (const Baseline& baseline : baselines) {
    Usual usual{.patterns = KeyPatterns(baseline.first, baseline.second)};
    usual.operations = baseline.first.operations;
    for (const auto& [operation, count] : baseline.second.operations) {
      usual.operations[operation] = std::max(usual.operations[operation], count);
    }
    for (const TraceLine& line : baseline.first.lines) {
      if (line.copy != baseline.copy) continue;
      usual.series.emplace(operation_key(line), usual.patterns.of(line));
    }
    usual_.emplace(baseline.copy, std::move(usual));
  }
}

std::vector<const TraceLine*> FollowUps::new_requests(const Trace& trace, uint64_t copy) const {
  const Usual& usual = usual_.at(copy);
  std::map<std::string, uint64_t> surplus = trace.operations;
  for (const auto& [operation, count] : usual.operations) {
    surplus[operation] -= std::min(surplus[operation], count);
  }
  std::vector<const TraceLine*> found;
  // Retries and unknown keys explain a surplus best. The rest of it is taken to come soonest.
  for (const bool takes_any : {false, true}) {
    for (const TraceLine& line : trace.sequel) {
      if (found.size() == kNewRequestsMax || is_one_of(&line, found)) continue;
      uint64_t& left = surplus[operation_key(line)];
      const bool is_unknown =
          !usual.series.contains({operation_key(line), usual.patterns.of(line)});
      if (!is_unknown && (left == 0 || !(line.retry || takes_any))) continue;
      found.push_back(&line);
      if (left > 0) --left;
    }
  }
  return found;
}

// Counts occurrences as the server will: from the first fault on.
Point FollowUps::point_of(const TraceLine& line, const Trace& trace, uint64_t copy) const {
  Point point{line.api, line.operation, !line.condition.empty(), usual_.at(copy).patterns.of(line)};
  for (const TraceLine& other : trace.sequel) {
    if (other.number < line.number && is_in_series(other, point)) ++point.occurrence;
  }
  return point;
}

bool FollowUps::select(const PlannedFault& first, const SecondFault& second) {
  const std::string name = name_of_second(second);
  const auto selects_pair = [&](std::string_view pattern) {
    const size_t middle = pattern.find(kThen);
    return names_pair(pattern) && selects_half(pattern.substr(0, middle), first.name) &&
           selects_half(pattern.substr(middle + kThen.size()), name);
  };
  std::erase_if(unmatched_, selects_pair);
  for (const std::string& pattern : selection_.skip) {
    if (selects_pair(pattern) || selects_half(pattern, name)) return false;
  }
  const std::vector<std::string>& only = selection_.only;
  const bool interleaves = second.kind == FaultKind::kInterleave;
  if (only.empty()) return first.trial.copy == 0 || interleaves;
  return std::ranges::any_of(only, selects_pair) || is_one_of("*", only) ||
         (interleaves && is_one_of("interleave", only));
}

std::vector<PlannedFault> FollowUps::after(const PlannedFault& first, const Trace& trace) {
  std::vector<PlannedFault> pairs;
  if (first.trial.then || !can_begin_pair(first.kind)) return pairs;
  const Point& at = first.trial.point;
  const std::string situation = fmt::format(
      "{} {} {} {} {}", codec::json_name(representative_of(first.kind)), operation_key(at),
      at.pattern, first.trial.copy, selection_.all_requests ? at.occurrence : 0);
  for (const TraceLine* line : new_requests(trace, first.trial.copy)) {
    if (line->retry && hits_retries(first.kind)) continue;
    for (const FaultKind kind : line->fits) {
      const SecondFault second{kind, point_of(*line, trace, first.trial.copy), line->retry};
      if (!is_worth_a_second(kind, *line, first) || !select(first, second)) continue;
      if (!planned_.insert(situation + name_of_second(second)).second) continue;
      PlannedFault& pair = pairs.emplace_back(first);
      pair.name.append(kThen).append(name_of_second(second));
      pair.trial.then = second;
    }
  }
  return pairs;
}

bool FollowUps::is_needless(const PlannedFault& first) const {
  return !can_begin_pair(first.kind) && !selection_.only.empty() &&
         std::ranges::all_of(selection_.only, names_pair);
}

}  // namespace strata::fault_test
