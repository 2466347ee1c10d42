// Compares the generations that drives have confirmed with the ancestors of the newest one.
#include "objstore/store/local/protocol/history.h"

#include <algorithm>
#include <tuple>

#include "objstore/store/local/protocol/sequence.h"

namespace strata::store::local {

namespace {

// Whether the history of `later` includes the last generation in which `earlier` may have served.
bool continues(const drive::Identity& later, const drive::Identity& earlier) {
  const drive::History& history = later.history;
  const drive::Generation served = earlier.history.confirmed;
  if (served.number == 0 || served == history.generation) return true;
  const std::vector<drive::Generation>& ancestors = history.ancestors;
  if (ancestors.size() < drive::kAncestorsMax || served.number >= ancestors.front().number) {
    return std::ranges::find(ancestors, served) != ancestors.end();
  }
  // Of the time before the ancestors, only each member's last generation is remembered. A copy from
  // before that one cannot be told from another history.
  const drive::Generation last = last_attended(later, earlier.drive);
  return !later.has_member(earlier.drive) || served == last ||
         (served.number < last.number && earlier.history.promised >= last.number);
}

bool has_forgotten(const drive::Identity& drive, const drive::Identity& observer) {
  return drive.history.promised < last_attended(observer, drive.drive).number;
}

bool has_given_up(const drive::Identity& remover, const drive::Identity& drive) {
  return !continues(remover, drive) && !continues(drive, remover) && remover.is_member() &&
         !remover.has_member(drive.drive) && drive.has_member(remover.drive);
}

// Drives without a history are ordered by the version of their lists.
auto rank_of(const drive::Identity& drive) {
  return std::tuple(drive.history.generation.number, drive.layout);
}

bool is_other_history(const drive::Identity& drive, const drive::Identity& newest) {
  const bool same_members = drive.members == newest.members;
  if (drive.history.generation == newest.history.generation && drive.layout == newest.layout) {
    return !same_members || drive.next != newest.next;
  }
  // With one copy, no drive has anything that belongs to another of the same list.
  return !continues(newest, drive) && !(newest.replicas == 1 && same_members);
}

}  // namespace

drive::Generation last_attended(const drive::Identity& observer, const drive::Id128& drive) {
  const std::vector<drive::Attendance>& attended = observer.history.attended;
  const auto found = std::ranges::find(attended, drive, &drive::Attendance::drive);
  return found == attended.end() ? drive::Generation() : found->generation;
}

Lineage trace_history(std::span<const drive::Identity> drives) {
  Lineage lineage{.newest = 0, .kinship = std::vector(drives.size(), Kinship::kSameHistory)};
  std::vector<size_t> counted;
  for (size_t i = 0; i < drives.size(); ++i) {
    const auto removed_it = [&](const drive::Identity& other) {
      return has_given_up(other, drives[i]);
    };
    if (std::ranges::any_of(drives, removed_it)) {
      lineage.kinship[i] = Kinship::kGivenUp;
    } else {
      counted.push_back(i);
    }
  }
  if (counted.empty()) {  // three or more histories, each of which has removed the next
    std::ranges::fill(lineage.kinship, Kinship::kOtherHistory);
    return lineage;
  }
  lineage.newest = std::ranges::max(counted, {}, [&](size_t i) { return rank_of(drives[i]); });
  for (const size_t i : counted) {
    const auto knows_better = [&](size_t other) { return has_forgotten(drives[i], drives[other]); };
    if (is_other_history(drives[i], drives[lineage.newest])) {
      lineage.kinship[i] = Kinship::kOtherHistory;
    } else if (std::ranges::any_of(counted, knows_better)) {
      lineage.kinship[i] = Kinship::kOlderCopy;
    }
  }
  return lineage;
}

Kinship kinship_of_returning(const drive::Identity& returning, const drive::Identity& record,
                             std::span<const drive::Identity> in_service) {
  const auto is_exposed = [&](const drive::Identity& drive) {
    return has_forgotten(drive, returning);
  };
  // Drives that give another up need no majority with it, so it may have missed their decision.
  const bool newer_lists =
      rank_of(returning) > rank_of(record) && returning.members != record.members;
  if (!continues(record, returning) || newer_lists || std::ranges::any_of(in_service, is_exposed)) {
    return Kinship::kOtherHistory;
  }
  return has_forgotten(returning, record) ? Kinship::kOlderCopy : Kinship::kSameHistory;
}

bool has_outrun(const drive::Identity& drive, uint64_t position, const drive::Identity& record) {
  const drive::History& history = record.history;
  if (drive.history.promised > 0 || history.generation.number == 0 || record.replicas == 1) {
    return false;
  }
  const drive::Generation first =
      history.ancestors.empty() ? history.generation : history.ancestors.front();
  return position > epoch_start(first.number);
}

}  // namespace strata::store::local
