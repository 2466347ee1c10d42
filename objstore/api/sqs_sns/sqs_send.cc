// SendMessage and SendMessageBatch.
#include <fmt/format.h>

#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/message_fields.h"
#include "objstore/api/sqs_sns/queue_encryption.h"

namespace strata::queues {
namespace {

// Parses one message. result: receives its entry in the response.
Result<Message> read_message(const Call& call, const Json& entry, Json& result) {
  Message message{call.deps.new_uuid(), entry.value("MessageBody", "")};
  if (message.body.empty()) return missing_parameter("MessageBody");
  if (!is_message_text(message.body)) {
    return refusal("InvalidMessageContents", "The message has characters that are not allowed.");
  }
  TRY(read_group_and_trace(call, entry, message));
  TRY_ASSIGN(message.attributes, read_attributes(call, entry, "MessageAttributes"));
  const uint64_t bytes_max = number_at(call.resource, "MaximumMessageSize");
  if (counted_bytes(message) > bytes_max) {
    return bad_parameter(fmt::format(
        "One or more parameters are invalid. Reason: Message must be shorter than {} bytes.",
        bytes_max));
  }
  TRY_ASSIGN(const uint64_t delay, number_of(entry, "DelaySeconds", 0, kDelaySecondsMax,
                                             number_at(call.resource, "DelaySeconds")));
  message.delay_ms = 1000 * delay;
  TRY_ASSIGN(const MessageAttributes system,
             read_attributes(call, entry, "MessageSystemAttributes"));
  for (const auto& [name, one] : system) {
    if (name != "AWSTraceHeader" || one.type != "String" || one.value.size() > 4096) {
      return bad_parameter("The only message system attribute is the string AWSTraceHeader.");
    }
    message.system[name] = one.value;
  }
  const std::string& user = call.caller.principal->user_id;
  message.system["SenderId"] = user.empty() ? std::string(call.info.client) : user;
  result = {{"MessageId", message.id}, {"MD5OfMessageBody", md5_of(message.body)}};
  if (!message.attributes.empty()) result["MD5OfMessageAttributes"] = md5_of(message.attributes);
  if (!system.empty()) result["MD5OfMessageSystemAttributes"] = md5_of(system);
  return message;
}

}  // namespace

Reply send_message(const Call& call) {
  CO_TRY_ASSIGN(Entries entries, Entries::of(call));
  std::vector<Message> messages;
  uint64_t bytes = 0;
  for (const Json* const entry : entries.all()) {
    Json result;
    Result<Message> message = read_message(call, *entry, result);
    if (!message.ok()) {
      entries.fail(*entry, message.error());
      continue;
    }
    bytes += counted_bytes(*message);
    messages.push_back(std::move(*message));
    entries.succeed(*entry, std::move(result));
  }
  if (bytes > kQueueMessageBytesMax) {
    co_return refusal(
        "BatchRequestTooLong",
        fmt::format("Batch requests cannot be longer than {} bytes. You have sent {} bytes.",
                    kQueueMessageBytesMax, bytes));
  }
  if (!messages.empty()) CO_TRY(co_await send_to_queue(call.deps, call.resource, messages));
  co_return entries.finish();
}

}  // namespace strata::queues
