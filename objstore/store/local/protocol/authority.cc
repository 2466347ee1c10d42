// Counts the complete drives of a start, and compares their positions.
#include "objstore/store/local/protocol/authority.h"

#include <algorithm>

#include "objstore/store/local/protocol/quorum.h"
#include "objstore/store/local/protocol/sequence.h"

namespace strata::store::local {

namespace {

size_t count_complete(LogStates logs) {
  return static_cast<size_t>(std::ranges::count_if(logs, &LogState::is_complete));
}

size_t count_lost(LogStates logs) {
  return static_cast<size_t>(std::ranges::count_if(logs, &LogState::lost));
}

// The position that the best of any `count` complete drives has reached.
uint64_t known_by_any(LogStates logs, size_t count) {
  std::vector<uint64_t> positions;
  for (const LogState& log : logs) {
    if (log.is_complete()) positions.push_back(log.position);
  }
  std::ranges::sort(positions);
  return count <= positions.size() ? positions[count - 1] : UINT64_MAX;
}

bool are_enough(LogStates logs, size_t replicas, size_t complete) {
  if (replicas == 1) return complete > 0;
  return is_read_quorum(complete, logs.size() - count_lost(logs) - complete, replicas);
}

// No commit relies on a drive that is being filled. So if all drives are present, the complete ones
// have everything, however few they are.
bool are_the_rest_excused(LogStates logs, size_t replicas) {
  const auto is_accounted_for = [](const LogState& log) {
    return log.usable && (!log.filling || (log.excused && !log.doubtful));
  };
  return std::ranges::all_of(logs, is_accounted_for) &&
         cover_everything(count_complete(logs), logs.size(), 0, replicas);
}

// Drives are lost, and every drive that is left was being filled from them.
bool is_no_authority_left(LogStates logs) {
  const auto fills = [](const LogState& log) {
    return log.usable && log.filling && !log.unnamed_copy;
  };
  const auto filling = static_cast<size_t>(std::ranges::count_if(logs, fills));
  return filling > 0 && filling < logs.size() && filling + count_lost(logs) == logs.size();
}

// The complete drives may have been absent while a salvaged one was still serving. A salvage with
// an uncertain result marks the whole log as unreliable.
bool is_salvage_ahead(LogStates logs) {
  const uint64_t known = known_by_any(logs, 1);
  return std::ranges::any_of(logs, [&](const LogState& log) {
    return log.usable && log.filling && log.log_start >= log.position && log.position > known;
  });
}

// Whether only incomplete drives know of an epoch that served. The others may still be a quorum, if
// they are older copies that the promise of an interrupted start has hidden.
bool have_missed_an_epoch(LogStates logs) {
  uint64_t known = 0;
  uint64_t agreed = 0;
  for (const LogState& log : logs) {
    if (log.is_complete()) known = std::max(known, log.position);
    if (log.usable && log.filling) agreed = std::max(agreed, log.agreed);
  }
  return epoch_of(agreed) > epoch_of(known);
}

}  // namespace

void distrust_empty_logs(std::span<LogState> logs, size_t replicas) {
  // A start serves only after its second marker, which is the first with an agreed point.
  const auto may_have_served = [](const LogState& log) {
    return log.position > epoch_start(1) && (log.agreed > 0 || log.doubtful);
  };
  // Fewer drives than a write quorum may all have lost their indexes.
  const auto usable = static_cast<size_t>(std::ranges::count_if(logs, &LogState::usable));
  const bool is_new =
      usable >= write_quorum(replicas) && std::ranges::none_of(logs, may_have_served);
  if (replicas == 1 || is_new) return;
  for (LogState& log : logs) log.filling = log.filling || log.position == 0;
}

bool knows_everything(LogStates logs, size_t replicas) {
  return are_enough(logs, replicas, count_complete(logs)) || are_the_rest_excused(logs, replicas);
}

bool can_do_without(LogStates logs, size_t replicas, size_t member) {
  const size_t others = count_complete(logs) - (logs[member].is_complete() ? 1 : 0);
  // A quorum does not count lost drives, but nobody else can serve what it shared only with them.
  return are_enough(logs, replicas, others) && (replicas == 1 || logs.size() - others < replicas);
}

std::vector<size_t> authorities_among(LogStates logs, std::vector<size_t> members) {
  std::erase_if(members, [&](size_t member) { return !logs[member].is_complete(); });
  uint64_t furthest = 0;
  for (const size_t member : members) furthest = std::max(furthest, logs[member].position);
  std::erase_if(members, [&](size_t member) { return logs[member].position < furthest; });
  return members;
}

std::vector<size_t> lagging_members(LogStates logs) {
  std::vector<size_t> members;
  uint64_t furthest = 0;
  for (size_t i = 0; i < logs.size(); ++i) {
    if (!logs[i].is_complete()) continue;
    members.push_back(i);
    furthest = std::max(furthest, logs[i].position);
  }
  std::erase_if(members, [&](size_t i) { return logs[i].position == furthest; });
  std::ranges::sort(members, {}, [&](size_t i) { return std::pair(logs[i].position, i); });
  return members;
}

bool may_skip_a_write(LogStates logs, size_t replicas) {
  // If every drive holds everything, the one ahead has all writes up to its position.
  if (replicas >= logs.size() || lagging_members(logs).empty()) return false;
  const size_t complete = count_complete(logs);
  return !is_read_quorum(complete, logs.size() - complete, replicas);
}

bool has_last_holder(LogStates logs, size_t replicas) {
  const size_t complete = count_complete(logs);
  if (replicas == 1 || count_lost(logs) == 0 ||
      is_read_quorum(complete, logs.size() - complete, replicas))
    return false;
  const size_t others = logs.size() - complete;  // a placement may have all of these
  const uint64_t known = known_by_any(logs, replicas > others ? replicas - others : 1);
  return std::ranges::any_of(
      logs, [&](const LogState& log) { return log.usable && log.filling && log.position > known; });
}

bool needs_union(LogStates logs, size_t replicas) {
  if (is_no_authority_left(logs)) return true;
  if (replicas == 1 || std::ranges::any_of(logs, &LogState::needs_operator)) return false;
  if (have_missed_an_epoch(logs)) return true;
  const size_t complete = count_complete(logs);
  const size_t lost = count_lost(logs);
  if (lost == 0 && are_enough(logs, replicas, complete)) return false;
  return !knows_everything(logs, replicas) || is_salvage_ahead(logs) ||
         has_last_holder(logs, replicas) ||
         !cover_everything(complete, logs.size(), lost, replicas);
}

}  // namespace strata::store::local
