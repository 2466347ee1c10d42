// Keeps the good runs, and chooses the rule by which a run is compared with them.
#include "common/gateway/fault_test/search/comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/auth/access/pattern.h"
#include "common/base/strings.h"

namespace strata::fault_test {
namespace {

constexpr size_t kGoodRunsMax = 8;  // of one order of the copies
constexpr size_t kDifferencesMax = 1000;

bool hit_one_of(const Trace& trace, std::string_view operations) {
  return std::ranges::any_of(trace.lines, [operations](const TraceLine& line) {
    return !line.note.empty() && has_word(operations, line.operation);
  });
}

bool is_hit_delivery(const TraceLine& line) {
  return !line.note.empty() && (!line.target.empty() || line.operation == "ReceiveMessage");
}

bool was_polled(const Trace& trace, const std::string& queue) {
  return std::ranges::any_of(trace.lines, [&queue](const TraceLine& line) {
    return line.resource == queue && (!line.target.empty() || line.operation == "ReceiveMessage");
  });
}

bool fails_to_the_end(const TrialSpec& trial) {
  const auto lasts = [](FaultKind kind) { return hits_retries(kind) && !is_burst(kind); };
  return (trial.fault && lasts(*trial.fault)) || (trial.then && lasts(trial.then->kind));
}

// A message stays for the consumer's next run if it comes late, if its delivery was lost, or if
// the consumer gave up a request for it.
// Returns a queue where that has happened, or nothing.
std::string queue_with_work_left(const RunRequest& request, const Trace& trace, const Changes& good,
                                 const Changes& run) {
  const std::optional<FaultKind> fault = request.trial.fault;
  if (fault == FaultKind::kDuplicate || fault == FaultKind::kInterleave) return {};
  const bool delivery_was_hit = std::ranges::any_of(trace.lines, is_hit_delivery);
  const bool gave_up_request =
      !request.trial.of_service &&
      (fails_to_the_end(request.trial) ||
       (!trace.retried && !hit_one_of(trace, "DeleteMessage DeleteMessageBatch")));
  for (const auto& [queue, count] : run.backlog) {
    const Change* const change = good.find({.kind = ItemKind::kMessage, .name = queue});
    if (change != nullptr && change->action == Action::kCreated) continue;
    if (!delivery_was_hit && (!gave_up_request || change == nullptr)) continue;
    // A service has had its later deliveries, so this is a dead letter or a message of its own.
    if (request.trial.of_service && !was_polled(trace, queue)) continue;
    const auto usual = good.backlog.find(queue);
    if (usual == good.backlog.end() || count > usual->second) return queue;
  }
  return {};
}

Repeats repeats_after(const RunRequest& request, const Trace& trace) {
  if (request.trial.fault == FaultKind::kInterleave) return Repeats::kNone;
  const bool of_message = request.trial.fault == FaultKind::kDuplicate ||
                          hit_one_of(trace, "SendMessage SendMessageBatch Publish PublishBatch");
  return of_message ? Repeats::kMessages : Repeats::kTwins;
}

Leeway leeway_of(const RunRequest& request, const RunResult& result, const Changes& good) {
  Leeway out{.repeats = repeats_after(request, result.trace),
             .reordered = std::ranges::any_of(result.trace.lines, is_hit_delivery),
             .killed = request.trial.fault && kills(*request.trial.fault)};
  const auto is_object = [](const Change& one) { return one.item.kind == ItemKind::kObject; };
  out.logs_again = (out.reordered || (result.service && result.service->restarts > 0)) &&
                   std::ranges::any_of(good.all, is_object);
  if (!fails_to_the_end(request.trial)) return out;
  for (const TraceLine& line : result.trace.lines) {
    const std::string operation = ascii_lower(line.operation);
    const bool aborts = operation.starts_with("abort");
    if (!aborts && operation.find("delete") == std::string::npos) continue;
    if (line.note.empty()) continue;
    out.undeletable.insert(
        label_of({.kind = aborts ? ItemKind::kUpload : ItemKind::kObject, .name = line.resource}));
  }
  return out;
}

}  // namespace

void Comparison::remove_ignored(Contents& contents) {
  for (const std::string& glob : settings_.ignore) {
    const auto is_meant = [&glob](const Item& item) {
      return access::glob_matches(glob, item.kind == ItemKind::kOutput ? "stdout" : item.name) ||
             access::glob_matches(glob + (glob.ends_with('/') ? "*" : "/*"), item.name);
    };
    if (std::erase_if(contents.items, is_meant) > 0) left_out_[glob] = "--ignore";
  }
  if (left_out_.size() < kDifferencesMax) left_out_.merge(contents.left_out);
}

void Comparison::learn(uint64_t first_copy, RunResult& result) {
  // The copy that comes second may find the work done, and refuse.
  if (first_copy != 0 && !settings_.must_succeed && result.failed_copies.size() == 1 &&
      result.failed_copies.front() != first_copy) {
    notes_.insert("the copy that runs second gives up, even without a fault");
    result.workload.failure.clear();
  }
  if (!result.workload.failure.empty() || !result.checker.failure.empty()) return;
  std::vector<Changes>& good = good_[first_copy];
  if (good.size() == kGoodRunsMax) good.pop_back();
  good.push_back(changes_between(*result.before, *result.after));
}

std::vector<std::string> Comparison::compare(const RunRequest& request, const RunResult& result) {
  const Changes run = changes_between(*result.before, *result.after);
  std::vector<const Changes*> all;
  for (const auto& [first_copy, runs] : good_) {
    for (const Changes& one : runs) all.push_back(&one);
  }
  if (all.empty()) return {};
  std::optional<Differences> closest;
  if (!result.workload.failure.empty()) {
    closest = damage_of(all, run);
  } else if (const std::string queue = queue_with_work_left(request, result.trace, *all[0], run);
             !queue.empty()) {
    closest = damage_of(all, run);
    closest->harmless.insert(fmt::format(
        "a message stayed in {} for a later delivery, so that run counted as giving up", queue));
  } else {
    const Leeway leeway = leeway_of(request, result, *all[0]);
    for (const auto& [first_copy, runs] : good_) {
      Differences found = differences_of(runs, run, leeway);
      if (!closest || found.wrong.size() < closest->wrong.size()) closest = std::move(found);
    }
  }
  if (notes_.size() < kDifferencesMax) notes_.merge(closest->harmless);
  if (closest->wrong.size() > kDifferencesMax) closest->wrong.resize(kDifferencesMax);
  return std::move(closest->wrong);
}

std::vector<RunRequest> Comparison::review(const RunRequest& request, RunResult& result) {
  if (!result.before || !result.after) return {};
  remove_ignored(*result.before);
  remove_ignored(*result.after);
  if (!request.trial.fault) good_requests_.emplace(request.trial.copy, request);
  if (!result.workload.timed_out && !result.trace.fired) {
    learn(request.trial.copy, result);
  } else if (!result.workload.timed_out) {
    result.differences = compare(request, result);
  }
  std::vector<RunRequest> fresh;
  const auto is_confirmed = [this](const std::string& one) { return confirmed_.contains(one); };
  if (std::ranges::all_of(result.differences, is_confirmed)) {
    result.before = result.after = std::nullopt;
  } else {
    for (const auto& [first_copy, good] : good_requests_) fresh.push_back(good);
  }
  return fresh;
}

void Comparison::add_confirming_run(const RunRequest& request, RunResult& result) {
  ++confirming_runs_;
  (void)review(request, result);  // without a fault, it has no differences
}

void Comparison::confirm(const RunRequest& request, RunResult& result) {
  result.differences = compare(request, result);
  confirmed_.insert(result.differences.begin(), result.differences.end());
  result.before = result.after = std::nullopt;
}

std::optional<ComparisonReport> Comparison::report() const {
  if (good_.empty()) return std::nullopt;
  ComparisonReport out{.left_out = left_out_, .notes = notes_};
  for (const auto& [first_copy, runs] : good_) {
    const Differences own = differences_of(runs, runs.front(), {});
    out.compared = std::max<uint64_t>(out.compared, own.compared);
    for (const std::string& what : own.varying) out.left_out[what] = "varies without a fault";
  }
  return out;
}

}  // namespace strata::fault_test
