// Finds the newest receipts in the logs, and the drives that fall short of them.
#include "objstore/store/local/protocol/receipts.h"

#include <algorithm>
#include <array>
#include <optional>

namespace strata::store::local {

void add_receipt(Receipts& receipts, const drive::Receipt& receipt) {
  const auto known = std::ranges::find(receipts, receipt.drive, &drive::Receipt::drive);
  if (known == receipts.end()) {
    receipts.push_back(receipt);
  } else {
    known->sequence = std::max(known->sequence, receipt.sequence);
  }
}

void add_last_receipts(Receipts& receipts, const ChangeLog& log, uint64_t position,
                       const drive::Identity& record) {
  if (!needs_receipts(record.replicas, record.members.size())) return;
  // A log is read only forwards, and the marker is usually near its end.
  constexpr auto kSpans = std::to_array<uint64_t>({64, 16'384, UINT64_MAX});
  std::optional<Receipts> last;
  for (const uint64_t span : kSpans) {
    log.read(position - std::min(position, span), [&](const drive::LogRecord& entry) {
      if (entry.marker) last = entry.receipts;
    });
    if (last) break;
  }
  for (const drive::Receipt& receipt : last.value_or(Receipts())) {
    if (std::ranges::count(record.members, receipt.drive, &drive::MemberRecord::drive) > 0) {
      add_receipt(receipts, receipt);
    }
  }
}

std::vector<size_t> short_of_receipts(const Receipts& receipts, const drive::Identity& record,
                                      LogStates logs) {
  std::vector<size_t> older;
  for (size_t i = 0; i < logs.size(); ++i) {
    const auto own = std::ranges::find(receipts, record.members[i].drive, &drive::Receipt::drive);
    if (own != receipts.end() && logs[i].is_complete() && logs[i].position < own->sequence) {
      older.push_back(i);
    }
  }
  return older;
}

bool must_wait_for_absent(const std::vector<size_t>& older, LogStates logs, size_t replicas) {
  const auto is_absent = [](const LogState& one) { return !one.lost && !one.usable; };
  if (older.empty() || std::ranges::none_of(logs, is_absent)) return false;
  std::vector<LogState> without(logs.begin(), logs.end());
  for (const size_t member : older) without[member].filling = true;
  return !knows_everything(without, replicas);
}

}  // namespace strata::store::local
