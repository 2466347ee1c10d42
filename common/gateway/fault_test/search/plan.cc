// Groups a trace into series of equal requests, names their faults, and selects and orders them.
#include "common/gateway/fault_test/search/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "common/auth/access/pattern.h"
#include "common/base/strings.h"
#include "common/gateway/fault_test/search/key_patterns.h"
#include "common/gateway/fault_test/search/order.h"
#include "common/gateway/fault_test/search/sample.h"

namespace strata::fault_test {
namespace {

// Each is matched against the whole trace.
constexpr size_t kGlobsMax = 256;

using Lines = std::vector<const TraceLine*>;
using SeriesKey = std::tuple<std::string, std::string, bool, std::string>;

SeriesKey series_key(const TraceLine& line, const std::string& pattern) {
  return {line.api, line.operation, !line.condition.empty(), pattern};
}

struct Position {
  const TraceLine* line = nullptr;
  Point point;
  uint64_t series_length = 0;
  bool stands_out = false;  // although key_shape() puts it into the series
  bool is_in_sample = true;

  [[nodiscard]] bool is_in_middle() const {
    return !stands_out && point.occurrence > 2 && point.occurrence + 2 <= series_length;
  }
};

// A name such as "v2" or "feed" seems generated. It is not if both runs have it, and no other key
// differs from it only by digits.
void mark_own_names(std::vector<Position>& positions, const Trace& other_run) {
  constexpr size_t kDigitsMax = 4;  // a hash has more
  std::set<std::string_view> stable;
  for (const TraceLine& line : other_run.lines) stable.insert(line.resource);
  std::map<SeriesKey, std::vector<Position*>> by_letters;
  for (Position& at : positions) {
    const std::string_view key = at.line->resource;
    std::string letters(key.substr(key.find('/') + 1));
    if (std::erase_if(letters, is_digit) > kDigitsMax || !stable.contains(key)) continue;
    by_letters[series_key(*at.line, letters)].push_back(&at);
  }
  for (const auto& [letters, equal] : by_letters) equal.front()->stands_out = equal.size() == 1;
}

// A long series is tried at its ends. Of what remains, there may still be too many.
void mark_sample(std::vector<Position>& positions, const Trace& trace) {
  Lines candidates;
  for (Position& at : positions) {
    at.is_in_sample = !at.is_in_middle() || at.series_length <= kWholeSeriesMax;
    if (at.is_in_sample) candidates.push_back(at.line);
  }
  const std::set<const TraceLine*> outside = outside_sample(candidates, trace);
  for (Position& at : positions) at.is_in_sample = at.is_in_sample && !outside.contains(at.line);
}

// Counts occurrences as the server will.
std::vector<Position> positions_in(const Baseline& baseline) {
  Lines lines;
  std::map<SeriesKey, Lines> series;
  for (const TraceLine& line : baseline.first.lines) {
    if (line.copy != baseline.copy) continue;
    lines.push_back(&line);
    series[series_key(line, line.shape)].push_back(&line);
  }
  const KeyPatterns patterns(baseline.first, baseline.second);
  std::set<std::string> globs;
  std::vector<Position> positions;
  for (const TraceLine* line : lines) {
    std::string pattern = patterns.of(*line);
    if (pattern != line->shape) {
      if (globs.size() < kGlobsMax) globs.insert(pattern);
      if (!globs.contains(pattern)) pattern.assign(1, '*');
    }
    const SeriesKey key = series_key(*line, pattern);
    Lines& equal = series[key];
    if (equal.empty()) {
      std::ranges::copy_if(lines, std::back_inserter(equal), [&](const TraceLine* other) {
        return other->operation == line->operation && series_key(*other, pattern) == key &&
               access::glob_matches(pattern, other->shape);
      });
    }
    const auto index = static_cast<uint64_t>(std::ranges::lower_bound(equal, line) - equal.begin());
    positions.push_back({line,
                         {line->api, line->operation, !line->condition.empty(), pattern, index + 1},
                         equal.size()});
  }
  mark_own_names(positions, baseline.second);
  mark_sample(positions, baseline.first);
  return positions;
}

std::string fault_name(FaultKind kind, const Point& point, uint64_t copy) {
  std::string operation = point.operation;
  std::erase(operation, ' ');
  return fmt::format("{}:{}{}:{}:{}{}", codec::json_name(kind), operation,
                     point.conditional ? "+if" : "", point.pattern, point.occurrence,
                     copy == 0 ? "" : fmt::format(":copy{}", copy));
}

bool any_selects(const std::vector<std::string>& patterns, const PlannedFault& fault) {
  return std::ranges::any_of(patterns, [&fault](const std::string& pattern) {
    return access::glob_matches(pattern, codec::json_name(fault.kind)) ||
           access::glob_matches(pattern, fault.name);
  });
}

class Planner {
 public:
  explicit Planner(const Selection& selection) : selection_(selection) {
    std::ranges::copy_if(selection.only, std::back_inserter(plan_.unmatched),
                         [](const std::string& one) { return one.find(':') != std::string::npos; });
  }

  void add(const Baseline& baseline) {
    const std::vector<TraceLine>& lines = baseline.first.lines;
    // For each line, the successful writes from there to the end.
    std::vector<uint64_t> writes_left(lines.size() + 1);
    std::map<std::string_view, const TraceLine*> last_of_target;
    for (size_t i = lines.size(); i-- > 0;) {
      const TraceLine& line = lines[i];
      writes_left[i] = writes_left[i + 1] + (line.writes && line.status < 400 ? 1 : 0);
      last_of_target.emplace(line.target, &line);
    }
    for (const Position& at : positions_in(baseline)) {
      for (const FaultKind kind : at.line->fits) {
        if (kind == FaultKind::kInterleave && baseline.copy == 0) continue;
        if (kind == FaultKind::kReorder && at.line == last_of_target.at(at.line->target)) continue;
        const uint64_t later = writes_left.at(static_cast<size_t>(at.line - lines.data()));
        consider({fault_name(kind, at.point, baseline.copy),
                  describe_request(*at.line),
                  kind,
                  {kind, at.point, baseline.copy, later},
                  at.line->writes},
                 at);
      }
    }
    plan_.requests = std::max(plan_.requests, baseline.first.requests);
    plan_.unrecorded = std::max(plan_.unrecorded, baseline.first.total - lines.size());
  }

  [[nodiscard]] Plan finish() {
    // A name may hold a *, and then stands for itself rather than for what it matches.
    const auto is_named = [this](const Ranked& one) {
      return is_one_of(one.fault.name, selection_.only);
    };
    if (selection_.only.size() == 1 && std::ranges::any_of(ranked_, is_named)) {
      const size_t others = std::erase_if(ranked_, std::not_fn(is_named));
      if (others > 0) plan_.left_out[std::string(kNotSelected)] += others;
    }
    std::ranges::stable_sort(ranked_, {}, &Ranked::rank);
    for (Ranked& one : ranked_) plan_.faults.push_back(std::move(one.fault));
    plan_.faults = order_faults(std::move(plan_.faults), selection_.time);
    return std::move(plan_);
  }

 private:
  struct Ranked {
    std::tuple<bool, bool> rank;  // among the faults of one kind and operation
    PlannedFault fault;
  };
  static constexpr std::string_view kNotSelected = "not selected";

  void consider(PlannedFault fault, const Position& at) {
    std::erase_if(plan_.unmatched, [&fault](const std::string& pattern) {
      return access::glob_matches(pattern, fault.name);
    });
    std::string_view reason = why_left_out(fault, !at.is_in_sample);
    if (reason.empty() && !claim_wait(fault, at)) {
      reason = "further bursts and stalls, which take long (--only with their kind tries all)";
    }
    if (!reason.empty()) {
      ++plan_.left_out[std::string(reason)];
      return;
    }
    ranked_.push_back({{!at.is_in_sample, at.is_in_middle()}, std::move(fault)});
  }

  // Retries and time-outs are a client's settings, and seldom differ by request. So an operation
  // gets one burst of each kind, and an API one stall for its reads and one for its writes.
  // But whether a body can be sent again depends on the caller, for which the key stands.
  [[nodiscard]] bool claim_wait(const PlannedFault& fault, const Position& at) {
    if (!is_burst(fault.kind) && !stalls(fault.kind)) return true;
    const bool is_asked_for =
        std::ranges::any_of(selection_.only, [&fault](const std::string& one) {
          return !one.starts_with('*') && any_selects({one}, fault);
        });
    const Point& point = fault.trial.point;
    std::string scope = stalls(fault.kind) ? "" : point.operation;
    if (fault.kind == FaultKind::kBurstAfterBody) {
      // The first request of Google's resumable upload has none of the data, so the last gets one
      // too.
      scope += fmt::format(" {} {}", point.pattern, point.occurrence == at.series_length);
    }
    return is_asked_for || waits_.emplace(fault.kind, point.api, scope, fault.writes).second;
  }

  [[nodiscard]] std::string_view why_left_out(const PlannedFault& fault,
                                              bool within_long_series) const {
    if (kills(fault.kind) && !selection_.can_kill) return "kills, which need `strata fault-test`";
    if (any_selects(selection_.skip, fault)) return "skipped";
    if (!selection_.only.empty()) {
      if (!any_selects(selection_.only, fault)) return kNotSelected;
    } else if (fault.trial.copy != 0 && fault.kind != FaultKind::kInterleave &&
               !leaves_halfway(fault.kind)) {
      return "other than interleave (--only '*' adds them)";
    } else if (fault.kind == FaultKind::kConflict) {
      return "conflicts, which need another writer (--only conflict tries them)";
    } else if (fault.kind == FaultKind::kCorrupt) {
      return "wrong bits (--only corrupt tries them)";
    }
    if (within_long_series && !selection_.all_requests && !is_one_of(fault.name, selection_.only)) {
      return "in the middle of a long series of equal requests (--all-requests adds them)";
    }
    return {};
  }

  const Selection& selection_;
  std::vector<Ranked> ranked_;
  std::set<std::tuple<FaultKind, std::string, std::string, bool>> waits_;
  Plan plan_;
};

}  // namespace

std::string describe_request(const TraceLine& line) {
  std::string text = line.operation;
  if (!line.resource.empty()) text += " " + line.resource;
  if (!line.condition.empty()) text += " (" + line.condition + ")";
  return text;
}

Plan make_plan(std::span<const Baseline> baselines, const Selection& selection) {
  Planner planner(selection);
  for (const Baseline& baseline : baselines) planner.add(baseline);
  return planner.finish();
}

}  // namespace strata::fault_test
