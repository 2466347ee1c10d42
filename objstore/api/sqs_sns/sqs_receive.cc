// ReceiveMessage, DeleteMessage and ChangeMessageVisibility, with their batch forms.
#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "common/base/parse.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/message_fields.h"
#include "objstore/api/sqs_sns/queue_encryption.h"
#include "objstore/api/sqs_sns/trial_queues.h"

namespace strata::queues {
namespace {

constexpr uint64_t kHandleCounts = 1U << 16;
constexpr size_t kPeekedMax = 100;

// A receipt handle: the message key, a number, and a hash that binds both to the queue. The number
// is the time of the receive times kHandleCounts, plus the count. Older releases give only the
// count.
std::string handle_of(const Call& call, const std::string& key_and_count) {
  return codec::to_hex(key_and_count) + md5_of(call.resource.arn + key_and_count);
}

Result<std::string> key_in_handle(const Call& call, const Json& entry) {
  const std::string handle = entry.value("ReceiptHandle", "");
  if (handle.empty()) return missing_parameter("ReceiptHandle");
  const size_t bytes = kMessageKeyBytes + sizeof(uint64_t);
  const std::string raw = codec::from_hex(handle.substr(0, 2 * bytes)).value_or("");
  if (raw.size() == bytes && handle == handle_of(call, raw)) return raw.substr(0, kMessageKeyBytes);
  return refusal("ReceiptHandleIsInvalid", "The input receipt handle \"" + clipped(handle) +
                                               "\" is not a valid receipt handle.");
}

bool is_asked_for(const Call& call, const char* member, const std::string& name) {
  if (!call.input.contains(member)) return false;
  const Json& patterns = call.input[member];
  return std::any_of(patterns.begin(), patterns.end(), [&name](const Json& one) {
    const auto& pattern = one.get_ref<const std::string&>();
    return pattern == name || pattern == "All" || pattern == "*" ||
           (pattern.ends_with(".*") && name.starts_with(pattern.substr(0, pattern.size() - 2)));
  });
}

// Adds the receives in this queue to those that a dead letter has brought along.
void add_receives(Received& one) {
  Texts& system = one.message.system;
  const uint64_t earlier = parse_u64(text_at(system, kReceivesAttribute)).value_or(0);
  system[kReceivesAttribute] = std::to_string(earlier + one.head.receives);
  system.emplace(kFirstReceiveAttribute, std::to_string(one.head.first_received_ms));
}

Json received_as_json(const Call& call, Received one, const ReceiveOptions& how) {
  Message& message = one.message;
  const uint64_t receipt =
      (one.head.due_ms - how.visibility_ms) * kHandleCounts + one.head.receives % kHandleCounts;
  Json out{{"MessageId", message.id},
           {"ReceiptHandle", handle_of(call, one.message_key + sortable(receipt))},
           {"MD5OfBody", md5_of(message.body)}};
  out["Body"] = std::move(message.body);
  message.system["SentTimestamp"] = std::to_string(message.sent_ms);
  add_receives(one);
  for (const auto& [name, value] : message.system) {
    if (is_asked_for(call, "AttributeNames", name) ||
        is_asked_for(call, "MessageSystemAttributeNames", name)) {
      out["Attributes"][name] = value;
    }
  }
  std::erase_if(message.attributes, [&call](const auto& attribute) {
    return !is_asked_for(call, "MessageAttributeNames", attribute.first);
  });
  if (!message.attributes.empty()) {
    out["MessageAttributes"] = attributes_as_json(message.attributes);
    out["MD5OfMessageAttributes"] = md5_of(message.attributes);
  }
  return out;
}

// The oldest visible messages. They stay visible, no receive is counted, none becomes a dead
// letter, and they come without a receipt handle.
Reply peek_messages(const Call& call) {
  MessageStore& message_store = call.deps.message_store;
  const Resource& queue = call.resource;
  const uint64_t age_ms = 1000 * number_at(queue, "MessageRetentionPeriod");
  CO_TRY(co_await message_store.expire(queue.queue_id, age_ms));
  const ReceiveOptions how{.count = kPeekedMax, .peek = true};
  CO_TRY_ASSIGN(auto seen, co_await message_store.receive(queue.queue_id, how));
  Json result = Json::object();
  for (Received& one : seen) {
    Json shown = received_as_json(call, std::move(one), how);
    shown.erase("ReceiptHandle");
    result["Messages"].push_back(std::move(shown));
  }
  co_return std::move(result);
}

// Writes to the dead-letter queue first, so a failure before the delete leaves the message in both.
async::Task<Status> move_dead(const Deps& deps, const Resource& from, const Resource& to,
                              std::vector<Received>& taken) {
  std::vector<Message> letters;
  std::vector<std::string> message_keys;
  for (Received& one : taken) {
    if (!one.dead) continue;
    add_receives(one);
    one.message.system[kOriginAttribute] = from.arn;
    letters.push_back(std::move(one.message));
    message_keys.push_back(one.message_key);
  }
  CO_TRY(co_await send_to_queue(deps, to, letters));
  CO_TRY(co_await deps.message_store.remove(from.queue_id, std::move(message_keys)));
  co_return Status();
}

async::Task<Result<std::vector<Received>>> receive_now(const Call& call, const Resource& queue,
                                                       ReceiveOptions how, Deadline end,
                                                       Deadline wait_end) {
  const Deps& deps = call.deps;
  TrialQueues& trials = *deps.trials;
  const uint64_t age_ms = 1000 * number_at(queue, "MessageRetentionPeriod");
  CO_TRY(co_await deps.message_store.expire(queue.queue_id, age_ms));
  const Redrive redrive = redrive_of(queue.attributes);
  std::optional<Resource> target;
  if (!redrive.queue_arn.empty() && redrive.queue_arn != queue.arn) {
    CO_TRY_ASSIGN(target, co_await deps.catalog.find(redrive.queue_arn));
    if (target) how.receives_max = redrive.receives_max;
  }
  while (true) {
    CO_TRY_ASSIGN(auto taken, co_await trials.receive(call, queue.queue_id, how, wait_end));
    if (!target || std::ranges::none_of(taken, &Received::dead)) co_return std::move(taken);
    const Status moved = co_await move_dead(deps, queue, *target, taken);
    if (!moved.ok()) {
      log::warning("queue.dead_letter", {{"queue", queue.arn}, {"error", moved.error().message}});
    }
    std::erase_if(taken, [](const Received& one) { return one.dead; });
    if (!taken.empty() || end.passed(std::chrono::steady_clock::now())) co_return std::move(taken);
  }
}

// Waits for a possible new message. Returns whether to try receiving again.
async::Task<Result<bool>> await_arrival(const Call& call, const Resource& queue,
                                        Waiters::Waiter& waiter, Deadline end) {
  Deadline until = end;
  if (waiter.is_first()) {
    CO_TRY_ASSIGN(const Deadline check,
                  co_await call.deps.message_store.next_check(queue.queue_id));
    until = end.earlier(check);
  }
  const SteadyTime now = std::chrono::steady_clock::now();
  if (end.passed(now)) co_return false;
  // Even a pause of no length finds out whether the client has gone.
  const Duration length = waiter.take_wake() ? Duration(0) : until.when() - now;
  http::Exchange& exchange = *call.exchange;
  const bool still_there = co_await exchange.pause(length, true);
  (void)waiter.take_wake();
  co_return still_there && !waiter.is_dismissed();
}

// The whole seconds since the receive; 0 if the handle does not tell. The handle is valid.
uint64_t seconds_held(const Call& call, const std::string& handle) {
  const std::string raw = codec::from_hex(handle).value_or("");
  const uint64_t received_ms = number_in(raw.substr(kMessageKeyBytes)) / kHandleCounts;
  const auto now_ms = static_cast<uint64_t>(call.info.now_ms);
  return received_ms < number_in(raw) || received_ms > now_ms ? 0 : (now_ms - received_ms) / 1000;
}

Error message_is_gone(const Call& call, const Json& entry) {
  const std::string reason =
      "Message does not exist or is not available for visibility timeout change";
  if (call.operation->trait == Trait::kBatch) return refusal("ReceiptHandleIsInvalid", reason);
  return bad_parameter("Value " + entry.value("ReceiptHandle", "") +
                       " for parameter ReceiptHandle is invalid. Reason: " + reason + ".");
}

Result<VisibilityChange> read_visibility_change(const Call& call, const Json& entry) {
  TRY_ASSIGN(std::string message_key, key_in_handle(call, entry));
  if (!entry.contains("VisibilityTimeout")) return missing_parameter("VisibilityTimeout");
  TRY_ASSIGN(const uint64_t seconds,
             number_of(entry, "VisibilityTimeout", 0, kVisibilitySecondsMax, 0));
  if (call.deps.rules.strict &&
      seconds_held(call, entry.value("ReceiptHandle", "")) + seconds > kVisibilitySecondsMax) {
    return bad_parameter("Value " + std::to_string(seconds) +
                         " for parameter VisibilityTimeout is invalid. Reason: Total "
                         "VisibilityTimeout for the message is beyond the limit [43200 seconds]");
  }
  return VisibilityChange{std::move(message_key), 1000 * seconds};
}

Reply take_messages(const Call& call) {
  std::optional<Resource> queue = call.resource;
  CO_TRY_ASSIGN(const uint64_t count, number_of(call.input, "MaxNumberOfMessages", 1, 10, 1));
  CO_TRY_ASSIGN(const uint64_t hide,
                number_of(call.input, "VisibilityTimeout", 0, kVisibilitySecondsMax,
                          number_at(*queue, "VisibilityTimeout")));
  CO_TRY_ASSIGN(const uint64_t wait, number_of(call.input, "WaitTimeSeconds", 0, kWaitSecondsMax,
                                               number_at(*queue, "ReceiveMessageWaitTimeSeconds")));
  const Deadline end = Deadline::after(std::chrono::seconds(wait));
  const Deadline moving_end = Deadline::after(std::chrono::seconds(1));
  const ReceiveOptions how{count, 1000 * hide};
  Json result = Json::object();
  std::optional<Waiters::Waiter> waiter;
  if (wait > 0 && call.exchange != nullptr) {
    waiter.emplace(call.deps.message_store.waiters(), queue->queue_id,
                   std::bind_front(&http::Exchange::wake, call.exchange));
    // A purge or deletion since admit() has not woken this waiter.
    CO_TRY_ASSIGN(queue, co_await call.deps.catalog.find(call.resource.arn));
  }
  while (queue && identity_of(queue->queue_id) == identity_of(call.resource.queue_id)) {
    CO_TRY_ASSIGN(auto taken, co_await receive_now(call, *queue, how, moving_end, end));
    for (Received& one : taken)
      result["Messages"].push_back(received_as_json(call, std::move(one), how));
    if (!taken.empty() || !waiter) co_return std::move(result);
    CO_TRY_ASSIGN(const bool again, co_await await_arrival(call, *queue, *waiter, end));
    if (!again) co_return std::move(result);
    CO_TRY_ASSIGN(queue, co_await call.deps.catalog.find(call.resource.arn));
  }
  co_return resource_not_found(call.resource.arn);
}

}  // namespace

Reply receive_message(const Call& call) {
  return call.peek ? peek_messages(call) : take_messages(call);
}

Reply delete_message(const Call& call) {
  CO_TRY_ASSIGN(Entries entries, Entries::of(call));
  std::vector<std::string> message_keys;
  for (const Json* const entry : entries.all()) {
    Result<std::string> message_key = key_in_handle(call, *entry);
    if (message_key.ok()) {
      message_keys.push_back(std::move(*message_key));
      entries.succeed(*entry, Json());
    } else {
      entries.fail(*entry, message_key.error());
    }
  }
  CO_TRY(co_await call.deps.message_store.remove(call.resource.queue_id, std::move(message_keys)));
  co_return entries.finish();
}

Reply change_message_visibility(const Call& call) {
  CO_TRY_ASSIGN(Entries entries, Entries::of(call));
  std::vector<VisibilityChange> changes;
  for (const Json* const entry : entries.all()) {
    Result<VisibilityChange> one = read_visibility_change(call, *entry);
    if (one.ok()) changes.push_back(std::move(*one));
  }
  CO_TRY_ASSIGN(
      const std::vector<std::string> refused,
      co_await call.deps.message_store.set_visibility(call.resource.queue_id, std::move(changes)));
  for (const Json* const entry : entries.all()) {
    const Result<VisibilityChange> one = read_visibility_change(call, *entry);
    if (!one.ok()) {
      entries.fail(*entry, one.error());
    } else if (std::ranges::count(refused, one->message_key) != 0) {
      entries.fail(*entry, message_is_gone(call, *entry));
    } else {
      entries.succeed(*entry, Json());
    }
  }
  co_return entries.finish();
}

}  // namespace strata::queues
