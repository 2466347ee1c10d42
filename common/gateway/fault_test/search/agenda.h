// Agenda: the faults of a search, as it changes them by what it learns. A result may add pairs of
// faults, rule out slow ones, or end the search.
//
// Runs end in any order, but their results are settled in the agenda's. A run that was begun ahead
// and turns out to be ruled out is forgotten. So the report does not depend on the number of jobs.
//
// Thread rule: one thread.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <tuple>

#include "common/gateway/fault_test/search/follow_ups.h"
#include "common/gateway/fault_test/search/report.h"

namespace strata::fault_test {

struct SearchSettings;

// A fault is known by its index, which stays the same when others are added.
class Agenda {
 public:
  // The settings outlive this.
  Agenda(const SearchSettings& settings, std::vector<PlannedFault> plan, FollowUps follow_ups);

  [[nodiscard]] FaultOutcome& at(size_t index) { return entries_.at(index).result; }
  [[nodiscard]] const FaultOutcome& at(size_t index) const { return entries_.at(index).result; }

  // The next fault to run, if one can begin now.
  [[nodiscard]] std::optional<size_t> begin();
  // Whether the fault has begun, and its result is still of interest.
  [[nodiscard]] bool awaits(size_t index) const;
  // at(index) has its outcome and its run now.
  void end(size_t index);
  // The fault needs another run before it has an outcome.
  void put_back(size_t index);
  // Keeps the results so far, and gives up the other faults. why: for the report.
  void stop(const std::string& why);

  // The failures that were settled since the last call.
  [[nodiscard]] std::vector<size_t> take_failures();
  [[nodiscard]] bool is_done() const { return pending_.empty(); }
  [[nodiscard]] size_t size() const { return entries_.size(); }
  // The faults that run or are over.
  [[nodiscard]] size_t begun() const { return size() - waiting_; }
  // A selected pair that no run has led to, although the search went to its end.
  [[nodiscard]] std::optional<std::string> missing_pair() const;
  // Adds the settled faults, and what was left out.
  void fill(Report& report) const;

 private:
  enum class Stage : uint8_t { kWaiting, kRunning, kEnded, kSettled };
  struct Entry {
    FaultOutcome result;
    Stage stage = Stage::kWaiting;
  };
  // A position in the plan; whether this is the plan's own fault, or a pair before it; the index.
  using Slot = std::tuple<size_t, bool, size_t>;

  void add(PlannedFault fault, size_t position);
  void move_to(Stage stage, Entry& entry);
  void settle();
  void learn_from(size_t index);
  [[nodiscard]] size_t position_of_pair(const PlannedFault& pair, size_t first);
  // These return nothing if the fault is to be run.
  [[nodiscard]] std::string_view why_ruled_out(const PlannedFault& fault) const;
  [[nodiscard]] std::string why_given_up(const Entry& entry) const;

  const SearchSettings& settings_;
  FollowUps follow_ups_;
  std::deque<Entry> entries_;  // the plan, then the pairs
  std::set<Slot> pending_;
  std::vector<size_t> settled_;
  std::vector<size_t> failures_;
  size_t waiting_ = 0;
  uint64_t budget_;        // how many more faults may be settled with a result
  size_t first_slow_ = 0;  // the position of the first fault that costs waiting
  size_t pairs_ = 0;       // also those beyond the limit
  size_t next_pair_ = 0;   // the position of the next pair that cannot come early
  size_t last_pair_ = 0;   // no pair waits for the slow faults from this position on
  bool has_failed_ = false;
  bool stall_has_hung_ = false;
  bool outage_was_outlasted_ = false;
  std::set<std::pair<FaultKind, std::string>> outlasted_;  // with the operation
  std::string stopped_;                                    // why
};

}  // namespace strata::fault_test
