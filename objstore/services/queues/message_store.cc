// Sends, receives, deletes and expires messages under a per-queue lock.
#include "objstore/services/queues/message_store.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/services/queues/queue_repair.h"

namespace strata::queues {
namespace {

constexpr size_t kRemovedAtOnce = 2000;
constexpr uint64_t kReceivedBytesEnough = kMiB;
constexpr uint64_t kUndecryptableHiddenMs = 10'000;
constexpr size_t kUndecryptablePassedMax = 200;  // by one receive
constexpr uint64_t kDeadHiddenMs = 30'000;
constexpr std::chrono::milliseconds kStorePollInterval{250};
constexpr uint64_t kNextCheckMsMax = 3'600'000;
constexpr size_t kStatesMax = 40'000;  // the most queues and topics together
constexpr size_t kCheckedMax = 250'000;

bool needs_repair(const Status& done) {
  return !done.ok() && done.error().reason == kRowsDisagree;
}

bool is_same_version(const std::optional<store::Row>& a, const std::optional<store::Row>& b) {
  return a && b ? a->sequence == b->sequence && a->value == b->value : !a && !b;
}

// In these functions, reference arguments outlive the task.

struct DueMessages {
  std::vector<Received> taken;
  Status passed;  // why a message was passed over
};

async::Task<Status> take_due(QueueTransaction& change, const ReceiveOptions& how,
                             const encryption::Vault* vault, size_t rows_max, DueMessages& due) {
  due.taken.clear();
  const uint64_t now = change.now_ms();
  CO_TRY_ASSIGN(const auto rows,
                co_await change.oldest(RowKind::kDue, sortable(now + 1), rows_max));
  uint64_t bytes = 0;
  for (const store::Row& row : rows) {
    if (bytes >= kReceivedBytesEnough || due.taken.size() == how.count) break;
    Received one;
    one.message_key = row.key.substr(sizeof(uint64_t));
    CO_TRY_ASSIGN(const std::optional<MessageHead> head, co_await change.head(one.message_key));
    if (!head || head->due_ms != number_in(row.key)) co_return rows_disagree();
    one.head = *head;
    Result<Message> message = co_await change.message(one.message_key, vault);
    if (!message.ok() && message.error().reason == kUndecryptable) {
      due.passed = message.error();
      one.head.due_ms = now + kUndecryptableHiddenMs;
      change.update(one.message_key, *head, one.head);
      continue;
    }
    CO_TRY_ASSIGN(one.message, std::move(message));
    if (!how.peek) {
      one.dead = how.receives_max != 0 && head->receives >= how.receives_max;
      one.head.due_ms = now + (one.dead ? kDeadHiddenMs : how.visibility_ms);
      if (!one.dead && one.head.receives++ == 0) one.head.first_received_ms = now;
      change.update(one.message_key, *head, one.head);
    }
    bytes += head->bytes;
    due.taken.push_back(std::move(one));
  }
  co_return Status();
}

async::Task<Status> remove_by_keys(QueueTransaction& change,
                                   const std::vector<std::string>& message_keys) {
  for (const std::string& message_key : message_keys) {
    CO_TRY_ASSIGN(const std::optional<MessageHead> head, co_await change.head(message_key));
    if (head) change.remove(message_key, *head);
  }
  co_return Status();
}

async::Task<Status> hide_messages(QueueTransaction& change,
                                  const std::map<std::string, uint64_t>& times,
                                  std::vector<std::string>& refused) {
  refused.clear();
  for (const auto& one : times) {
    CO_TRY_ASSIGN(std::optional<MessageHead> head, co_await change.head(one.first));
    if (!head || head->receives == 0) {
      refused.push_back(one.first);
      continue;
    }
    const MessageHead before = *head;
    head->due_ms = change.now_ms() + one.second;
    change.update(one.first, before, *head);
  }
  co_return Status();
}

async::Task<Status> remove_oldest(QueueTransaction& change, std::string end, bool closes,
                                  bool& more) {
  CO_TRY_ASSIGN(const auto rows, co_await change.oldest(RowKind::kHead, end, kRemovedAtOnce));
  for (const store::Row& row : rows) {
    CO_TRY_ASSIGN(const MessageHead head, decode_head(row.value));
    change.remove(row.key, head);
  }
  more = rows.size() == kRemovedAtOnce;
  if (closes && !more) change.close();
  co_return Status();
}

// After the clock was set back, messages that were sent without a delay would be hidden. Makes one
// page of them due, from the key `from`. `next` becomes the next page's key, or empty.
async::Task<Status> show_undelayed(QueueTransaction& change, std::string from, std::string& next) {
  CO_TRY_ASSIGN(const auto rows, co_await change.rows_from(RowKind::kHead, from, kRemovedAtOnce));
  for (const store::Row& row : rows) {
    CO_TRY_ASSIGN(const MessageHead head, decode_head(row.value));
    if (head.receives != 0 || head.due_ms > number_in(row.key)) continue;
    MessageHead shown = head;
    shown.due_ms = change.now_ms();
    if (shown.due_ms < head.due_ms) change.update(row.key, head, shown);
  }
  next = rows.size() == kRemovedAtOnce ? rows.back().key + '\0' : std::string();
  co_return Status();
}

async::Task<Status> count_messages(QueueTransaction& change, MessageCounts& counts) {
  CO_TRY_ASSIGN(const HiddenCounts hidden, co_await change.count_hidden());
  const uint64_t all = change.totals().messages;
  counts = {all - std::min(all, hidden.in_flight + hidden.delayed), hidden.in_flight,
            hidden.delayed, hidden.first_due_ms - change.now_ms()};
  co_return Status();
}

// kNoSpace if the store accepts no new data. Without this check, commits would use up the space
// reserved for deletes.
async::Task<Status> check_space(store::Store& store, std::string name, uint64_t bytes) {
  CO_TRY(co_await store.create_blob(placement_of(name), bytes));
  co_return Status();
}

async::Task<Status> at_once(Status status) {
  co_return status;
}

}  // namespace

uint64_t MessageStore::now_ms() const {
  return static_cast<uint64_t>(clock_.wall_now().time_since_epoch().count());
}

async::Task<Result<QueueState>> MessageStore::read_state(std::string queue_id) {
  QueueState state;
  CO_TRY_ASSIGN(state.row,
                co_await store_.get(placement_of(queue_id), row_name(RowKind::kTotals, queue_id)));
  if (!state.row) {
    // Each id has its own range of numbers, so a receipt from an earlier queue matches no message.
    state.totals.next_number = std::hash<std::string>{}(queue_id) / 2;
    co_return std::move(state);
  }
  CO_TRY_ASSIGN(state.totals, decode_totals(state.row->value));
  const MutexLock lock(states_mutex_);
  const auto known = states_.find(queue_id);
  if (known != states_.end() && is_same_version(known->second.row, state.row))
    state = known->second;
  co_return std::move(state);
}

void MessageStore::forget_states() {
  const MutexLock lock(states_mutex_);
  states_.clear();
}

void MessageStore::keep_state(const std::string& queue_id, QueueState state) {
  const MutexLock lock(states_mutex_);
  states_.erase(queue_id);
  if (states_.size() == kStatesMax) states_.clear();
  if (state.totals.messages != 0) states_.emplace(queue_id, std::move(state));
}

async::Task<Status> MessageStore::change_once(const std::string& queue_id, const Step& step) {
  CO_TRY_ASSIGN(const QueueState before, co_await read_state(queue_id));
  QueueTransaction made(store_, queue_id, before, now_ms());
  const Status stepped = co_await step(made);
  if (needs_repair(stepped)) {
    // Every change rewrites the totals, so unchanged totals rule out a concurrent writer.
    CO_TRY_ASSIGN(const QueueState now, co_await read_state(queue_id));
    if (!is_same_version(before.row, now.row)) {
      co_return Error(Code::kConflict, store::kReasonRaced, "another server was faster");
    }
  }
  CO_TRY(stepped);
  // Before the commit, which may take effect even if it fails. The waiter needs the queue's lock.
  if (made.sets_due_times()) waiters_.wake_first(queue_id);
  if (!made.is_empty()) CO_TRY(co_await made.commit());
  keep_state(queue_id, made.state());
  co_return Status();
}

async::Task<Status> MessageStore::change(const std::string& queue_id, const Step& step) {
  const async::KeyMutex::Guard guard = co_await locks_.lock(queue_id);
  CO_TRY(co_await check_at_first_use(queue_id));
  Status done = co_await change_with_retries(queue_id, step);
  if (!needs_repair(done)) co_return done;
  CO_TRY(co_await repair(queue_id));
  done = co_await change_with_retries(queue_id, step);
  co_return done;
}

// Finds messages that no receive would reach: their due row is lost, or the totals omit them. Only
// local drives are salvaged, with their server stopped, so one check per run is enough.
async::Task<Status> MessageStore::check_at_first_use(const std::string& queue_id) {
  if (store_.coordinator() != nullptr) co_return Status();
  const size_t hash = std::hash<std::string>{}(queue_id);
  {
    const MutexLock lock(checked_mutex_);
    if (checked_.contains(hash)) co_return Status();
  }
  const Step step = check_counts;
  Status checked = co_await change_with_retries(queue_id, step);
  if (needs_repair(checked)) checked = co_await repair(queue_id);
  if (!checked.ok()) {
    if (checked.error().code != Code::kCorrupt) co_return checked;
    // Damage in one part of the queue does not keep the rest from being used.
    log::error("corrupt", {{"queue", queue_id}, {"error", checked.error().to_string()}});
  }
  const MutexLock lock(checked_mutex_);
  if (checked_.size() == kCheckedMax) checked_.clear();
  checked_.insert(hash);
  co_return Status();
}

async::Task<Status> MessageStore::repair(const std::string& queue_id) {
  QueueRepair reached;
  QueueRepair next;
  const Step step = [&](QueueTransaction& made) {
    next = reached;
    return repair_some(made, next);
  };
  size_t restored = 0;
  while (!reached.is_done()) {
    CO_TRY(co_await change_with_retries(queue_id, step));
    reached = next;
    restored += reached.restored;
    if (reached.lost > 0) {
      log::error("queue.messages_lost", {{"queue", queue_id}, {"messages", reached.lost}});
    }
  }
  log::warning("queue.repaired", {{"queue", queue_id}, {"rows_restored", restored}});
  waiters_.wake_first(queue_id);
  co_return Status();
}

async::Task<Status> MessageStore::change_with_retries(const std::string& queue_id,
                                                      const Step& step) {
  for (int attempt = 0; attempt < records::kRaceAttemptsMax; ++attempt) {
    Status done = co_await change_once(queue_id, step);
    if (!records::was_raced(done)) co_return done;
    // Jitter, so that a slow change can get in between a peer's fast ones.
    const auto noise = static_cast<uint64_t>(clock_.steady_now().time_since_epoch().count());
    co_await async::sleep_until(Deadline::after(std::chrono::microseconds(noise % 4999)));
  }
  co_return Error(Code::kBusy, "other servers keep changing this queue or topic; try again");
}

Status MessageStore::check_limits(const Totals& totals) const {
  if (totals.messages <= limits_.messages && totals.bytes <= limits_.bytes) return {};
  return Error(Code::kTooLarge, kQueueFull,
               fmt::format("The queue is full: it holds at most {} messages and {}.",
                           limits_.messages, format_size(limits_.bytes)));
}

async::Task<Status> MessageStore::check_capacity(std::string queue_id,
                                                 std::span<const Message> messages) {
  CO_TRY_ASSIGN(QueueState state, co_await read_state(queue_id));
  Totals& totals = state.totals;
  totals.messages += messages.size();
  for (const Message& message : messages)
    totals.bytes += encode(message).size() + kMessageSealBytesMax;
  co_return check_limits(totals);
}

async::Task<Status> MessageStore::send(std::string queue_id, std::span<const Message> messages,
                                       const encryption::Choice* key) {
  CHECK(key == nullptr || vault_ != nullptr);
  uint64_t bytes = 0;
  std::vector<std::string> sealed;
  for (const Message& message : messages) {
    bytes += message.body.size();
    if (key == nullptr) continue;
    CO_TRY_ASSIGN(std::string row, co_await seal_message(*vault_, *key, queue_id, message));
    sealed.push_back(std::move(row));
  }
  // Check space right before the commit that uses it, not while waiting for the lock.
  const Step step = [&](QueueTransaction& made) {
    for (size_t i = 0; i < messages.size(); ++i) {
      made.add(messages[i], key == nullptr ? encode(messages[i]) : sealed[i]);
    }
    Status within = check_limits(made.totals());
    return within.ok() ? check_space(store_, queue_id, bytes) : at_once(std::move(within));
  };
  CO_TRY(co_await change(queue_id, step));
  co_return Status();
}

async::Task<Result<std::vector<Received>>> MessageStore::receive(std::string queue_id,
                                                                 ReceiveOptions how) {
  DueMessages due;
  size_t rows_max = how.count;
  const Step step = [&](QueueTransaction& made) {
    return take_due(made, how, vault_, rows_max, due);
  };
  CO_TRY(co_await change(queue_id, step));
  if (due.passed.ok()) co_return std::move(due.taken);
  log::error("queue.undecryptable", {{"queue", queue_id}, {"error", due.passed.error().message}});
  rows_max += kUndecryptablePassedMax;
  if (due.taken.empty()) CO_TRY(co_await change(queue_id, step));
  if (due.taken.empty()) co_return due.passed.error();
  co_return std::move(due.taken);
}

async::Task<Status> MessageStore::remove(std::string queue_id,
                                         std::vector<std::string> message_keys) {
  std::ranges::sort(message_keys);
  message_keys.erase(std::unique(message_keys.begin(), message_keys.end()), message_keys.end());
  const Step step = [&](QueueTransaction& made) { return remove_by_keys(made, message_keys); };
  CO_TRY(co_await change(queue_id, step));
  co_return Status();
}

async::Task<Result<std::vector<std::string>>> MessageStore::set_visibility(
    std::string queue_id, std::vector<VisibilityChange> changes) {
  std::map<std::string, uint64_t> times;
  for (const VisibilityChange& one : changes) times[one.message_key] = one.visibility_ms;
  std::vector<std::string> refused;
  const Step step = [&](QueueTransaction& made) { return hide_messages(made, times, refused); };
  CO_TRY(co_await change(queue_id, step));
  co_return std::move(refused);
}

async::Task<Status> MessageStore::expire(std::string queue_id, uint64_t age_ms) {
  bool more = true;
  const Step step = [&](QueueTransaction& made) {
    const uint64_t newest = made.now_ms() - std::min(made.now_ms(), age_ms);
    return remove_oldest(made, sortable(newest + 1), false, more);
  };
  while (more) CO_TRY(co_await change(queue_id, step));
  if (!moto_mode::is_on()) co_return Status();
  std::string from = sortable(now_ms() + 1);
  std::string next;
  const Step show = [&](QueueTransaction& made) { return show_undelayed(made, from, next); };
  for (; !from.empty(); from = next) CO_TRY(co_await change(queue_id, show));
  co_return Status();
}

async::Task<Result<bool>> MessageStore::discard_some(std::string queue_id) {
  bool more = false;
  const Step step = [&](QueueTransaction& made) { return remove_oldest(made, "\xff", true, more); };
  CO_TRY(co_await change(queue_id, step));
  co_return !more;
}

async::Task<Result<MessageCounts>> MessageStore::count(std::string queue_id) {
  MessageCounts counts;
  const Step step = [&](QueueTransaction& made) { return count_messages(made, counts); };
  CO_TRY(co_await change(queue_id, step));
  co_return counts;
}

// Peers do not announce messages: each send would wait for the slowest of them.
async::Task<Result<Deadline>> MessageStore::next_check(std::string queue_id) {
  if (store_.coordinator() != nullptr) co_return Deadline::after(kStorePollInterval);
  CO_TRY_ASSIGN(const MessageCounts counts, co_await count(std::move(queue_id)));
  // A message has just become visible, or is counted but damaged: do not spin on that.
  if (counts.visible > 0) co_return Deadline::after(kStorePollInterval);
  co_return Deadline::after(
      std::chrono::milliseconds(std::min(counts.next_due_in_ms, kNextCheckMsMax)));
}

async::Task<Result<std::vector<std::string>>> MessageStore::names(std::string after) {
  const std::string start = rows_of_kind(RowKind::kTotals);
  store::ScanRequest scan{start + after + '\1', start + '\xff'};
  CO_TRY_ASSIGN(const std::vector<store::Row> rows, co_await store_.scan(std::move(scan)));
  std::vector<std::string> found;
  found.reserve(rows.size());
  for (const store::Row& row : rows) found.push_back(name_in_row(row.key));
  co_return std::move(found);
}

}  // namespace strata::queues
