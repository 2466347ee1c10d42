// SNS's operations on topics, and publishing.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/fan_out.h"
#include "objstore/api/sqs_sns/message_fields.h"
#include "objstore/api/sqs_sns/queue_encryption.h"

namespace strata::queues {
namespace {

// SNS's default. Clients read it from every topic.
constexpr std::string_view kDeliveryPolicyOfTopic =
    R"({"http":{"defaultHealthyRetryPolicy":{"minDelayTarget":20,"maxDelayTarget":20,)"
    R"("numRetries":3,"numMaxDelayRetries":0,"numNoDelayRetries":0,"numMinDelayRetries":0,)"
    R"("backoffFunction":"linear"},"disableSubscriptionOverrides":false,)"
    R"("defaultRequestPolicy":{"headerContentType":"text/plain; charset=UTF-8"}}})";

// Splits a JSON message into one body per protocol.
Status split_by_protocol(Publication& one) {
  const Result<Json> texts = parse_message(one.message.body);
  if (!texts.ok() || !texts->contains("default") || !(*texts)["default"].is_string()) {
    return bad_parameter(
        "Invalid parameter: Message Structure - No default entry in JSON message body");
  }
  for (const auto& item : texts->items()) {
    if (item.value().is_string()) one.bodies[item.key()] = item.value().get<std::string>();
  }
  one.message.body = one.bodies["default"];
  return {};
}

Result<Publication> read_publication(const Call& call, const Json& entry) {
  Publication one{{call.deps.new_uuid(), entry.value("Message", "")}, entry.value("Subject", "")};
  if (one.message.body.empty()) return bad_parameter("Invalid parameter: Empty message");
  if (codec::count_characters(one.subject) > 100 ||
      one.subject.find_first_of("\r\n") != std::string::npos) {
    return bad_parameter("Invalid parameter: Subject");
  }
  TRY(read_group_and_trace(call, entry, one.message));
  TRY_ASSIGN(one.message.attributes, read_attributes(call, entry, "MessageAttributes"));
  if (counted_bytes(one.message) > topic_message_bytes_max(call.resource)) {
    return bad_parameter("Invalid parameter: Message too long");
  }
  // Escaped in the envelope, they could exceed the size of a stored message.
  if (one.message.body.size() > kTopicMessageBytes && !is_message_text(one.message.body)) {
    return bad_parameter(
        "Invalid parameter: a message above 256 KiB has characters that SQS does not allow");
  }
  if (!entry.contains("MessageStructure")) return one;
  if (entry["MessageStructure"] != "json")
    return bad_parameter("Invalid parameter: MessageStructure");
  TRY(split_by_protocol(one));
  return one;
}

}  // namespace

Reply create_topic(const Call& call) {
  Texts asked = call.texts("Attributes");
  CO_TRY(check_attributes(ResourceKind::kTopic, asked));
  if (call.input.contains("DataProtectionPolicy")) {
    co_return bad_parameter("DataProtectionPolicy: this server does not have that feature.");
  }
  CO_TRY(co_await settle_encryption(call.deps, call.resource, false, asked));
  Resource fresh{call.arn.text()};
  Error differs = bad_parameter("Topic already exists with different attributes: ");
  CO_TRY(co_await create_resource(call, std::move(fresh), std::move(asked), std::move(differs)));
  Json result;
  result["TopicArn"] = call.arn.text();
  co_return std::move(result);
}

Reply list_topics(const Call& call) {
  const std::string any_name;
  CO_TRY_ASSIGN(const Page page, co_await list_page(call, any_name, 100));
  Json result;
  result["Topics"] = Json::array();
  for (const Resource& topic : page.resources)
    result["Topics"].emplace_back()["TopicArn"] = topic.arn;
  if (!page.next_token.empty()) result["NextToken"] = page.next_token;
  co_return std::move(result);
}

Reply get_topic_attributes(const Call& call) {
  const Resource& topic = call.resource;
  const auto pending =
      static_cast<size_t>(std::ranges::count_if(topic.subscribers, &Subscriber::pending));
  Texts all = topic.attributes;
  all.emplace("Policy", default_topic_policy(call.arn));
  all.emplace("DisplayName", "");
  all["TopicArn"] = topic.arn;
  all["Owner"] = call.arn.account;
  all["SubscriptionsPending"] = std::to_string(pending);
  all["SubscriptionsConfirmed"] = std::to_string(topic.subscribers.size() - pending);
  all["SubscriptionsDeleted"] = "0";
  all["EffectiveDeliveryPolicy"] = kDeliveryPolicyOfTopic;
  Json result;
  result["Attributes"] = all;
  co_return std::move(result);
}

Reply set_topic_attributes(const Call& call) {
  Texts asked;
  asked[call.text("AttributeName")] = call.text("AttributeValue");
  CO_TRY(check_attributes(ResourceKind::kTopic, asked));
  CO_TRY(co_await settle_encryption(call.deps, call.resource, false, asked));
  const auto change = [&asked](Resource& topic) {
    apply_attributes(topic.attributes, asked);
    return check_large_messages(topic);
  };
  CO_TRY(co_await call.edit(change));
  co_return Json();
}

Reply publish(const Call& call) {
  const std::string target = call.text("TargetArn");
  if (!target.empty() && target != call.resource.arn) call.note_ignored("TargetArn");
  CO_TRY_ASSIGN(Entries entries, Entries::of(call));
  std::vector<Publication> publications;
  uint64_t bytes = 0;
  for (const Json* const entry : entries.all()) {
    Result<Publication> one = read_publication(call, *entry);
    if (!one.ok()) {
      entries.fail(*entry, one.error());
      continue;
    }
    bytes += counted_bytes(one->message);
    Json result;
    result["MessageId"] = one->message.id;
    entries.succeed(*entry, std::move(result));
    publications.push_back(std::move(*one));
  }
  const uint64_t bytes_max = std::max(kTopicMessageBytes, topic_message_bytes_max(call.resource));
  if (bytes > bytes_max) {
    co_return refusal("BatchRequestTooLong",
                      fmt::format("Batch requests cannot be longer than {} bytes.", bytes_max));
  }
  CO_TRY(co_await check_named_key(call.deps, call.resource));
  CO_TRY(co_await fan_out(call.deps, call.resource, publications));
  co_return entries.finish();
}

}  // namespace strata::queues
