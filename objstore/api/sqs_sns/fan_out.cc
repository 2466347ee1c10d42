// Builds SNS envelopes and stores a copy of each message per subscriber.
#include "objstore/api/sqs_sns/fan_out.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/base/log.h"
#include "common/base/parse.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/envelope.h"
#include "objstore/api/sqs_sns/filter_policy.h"
#include "objstore/api/sqs_sns/permission.h"
#include "objstore/api/sqs_sns/queue_encryption.h"

namespace strata::queues {
namespace {

constexpr const char* kSnsPrincipal = "sns.amazonaws.com";

Texts post_headers(const std::string& topic_arn, const char* type, const std::string& id) {
  return {{"Content-Type", "text/plain; charset=UTF-8"},
          {"x-amz-sns-message-type", type},
          {"x-amz-sns-message-id", id},
          {"x-amz-sns-topic-arn", topic_arn}};
}

bool wants_raw(const Subscriber& subscriber) {
  return ascii_iequals(text_at(subscriber.attributes, "RawMessageDelivery"), "true");
}

// One publication, as a subscriber gets it.
struct Copy {
  const Publication* of = nullptr;
  const std::string* text = nullptr;
  const SignedEnvelope* envelope = nullptr;  // null: raw delivery
};

std::string body_for(const Subscriber& subscriber, const Copy& copy) {
  if (copy.envelope == nullptr) return *copy.text;
  nlohmann::json out = copy.envelope->around(*copy.text, subscriber);
  out["UnsubscribeURL"] =
      subscriber.address + "/?Action=Unsubscribe&SubscriptionArn=" + subscriber.arn;
  for (const auto& [name, attribute] : copy.of->message.attributes) {
    out["MessageAttributes"][name] = {{"Type", attribute.type}, {"Value", attribute.value}};
  }
  return codec::dump_json(out);
}

// Where a subscriber's messages go.
struct Destination {
  const Subscriber* subscriber = nullptr;
  std::vector<Copy> wanted{};
  Resource queue{};  // for an HTTP endpoint only its id and encryption
};

std::vector<Copy> wanted_by(const Subscriber& subscriber,
                            std::span<const Publication> publications) {
  const auto policy =
      codec::json_or_null(text_at(subscriber.attributes, "FilterPolicy"), codec::kOwnJson);
  const bool on_body =
      ascii_iequals(text_at(subscriber.attributes, "FilterPolicyScope"), "MessageBody");
  std::vector<Copy> wanted;
  for (const Publication& one : publications) {
    if (policy.is_object() && !passes_filter(policy, on_body, one.message)) continue;
    const auto special = one.bodies.find(subscriber.protocol);
    wanted.push_back({&one, special == one.bodies.end() ? &one.message.body : &special->second});
  }
  return wanted;
}

Texts envelope_members(const char* type, const std::string& id, const std::string& text) {
  return {{"Type", type}, {"MessageId", id}, {"Message", text}};
}

// By Copy::text, so that a text is signed once for all its subscribers.
using EnvelopesByText = std::map<const std::string*, SignedEnvelope>;

async::Task<Status> add_envelopes(const Deps& deps, const Resource& topic, std::span<Copy> copies,
                                  EnvelopesByText& envelopes) {
  for (Copy& copy : copies) {
    SignedEnvelope& envelope = envelopes[copy.text];
    copy.envelope = &envelope;
    if (!envelope.members.empty()) continue;
    Texts members = envelope_members("Notification", copy.of->message.id, *copy.text);
    if (!copy.of->subject.empty()) members["Subject"] = copy.of->subject;
    CO_TRY_ASSIGN(envelope, co_await sign_envelope(deps, topic, std::move(members)));
  }
  co_return Status();
}

std::vector<Message> messages_for(const Deps& deps, const Resource& topic,
                                  const Destination& outlet) {
  const Subscriber& subscriber = *outlet.subscriber;
  std::vector<Message> messages;
  for (const Copy& copy : outlet.wanted) {
    const Publication* const one = copy.of;
    Message message = for_queue(deps, outlet.queue, body_for(subscriber, copy), kSnsPrincipal);
    if (subscriber.protocol != "sqs") {
      message.system = post_headers(topic.arn, "Notification", one->message.id);
      message.system["x-amz-sns-subscription-arn"] = subscriber.arn;
      if (wants_raw(subscriber)) message.system["x-amz-sns-rawdelivery"] = "true";
      const std::string trace = text_at(one->message.system, kTraceAttribute);
      if (!trace.empty()) message.system["X-Amzn-Trace-Id"] = trace;
    } else {
      // The group and the trace header. The sender stays the topic.
      message.system.insert(one->message.system.begin(), one->message.system.end());
      if (wants_raw(subscriber)) message.attributes = one->message.attributes;
    }
    messages.push_back(std::move(message));
  }
  return messages;
}

Source topic_source(const Resource& topic) {
  return {kSnsPrincipal, topic.arn, Arn::parse(topic.arn, "sns").value_or(Arn()).account};
}

bool is_refused(const Result<Resource>& queue) {
  return !queue.ok() &&
         (queue.error().code == Code::kNotFound || queue.error().code == Code::kPermissionDenied);
}

// The subscriber's queue, else its dead-letter queue. If neither accepts messages, queue_id is
// empty and they are dropped, as SNS does.
async::Task<Result<Resource>> queue_of(const Deps& deps, const Resource& topic,
                                       const Subscriber& subscriber) {
  Resource none;
  if (subscriber.protocol != "sqs") {
    none.queue_id = subscriber.arn;
    none.attributes.emplace(kManagedSse, "false");
    none.attributes.emplace(kKmsKeyId, text_at(topic.attributes, kKmsKeyId));
    co_return std::move(none);
  }
  const Source source = topic_source(topic);
  Result<Resource> queue = co_await find_destination(deps, subscriber.endpoint, source);
  const std::string second = redrive_of(subscriber.attributes).queue_arn;
  if (is_refused(queue) && !second.empty()) queue = co_await find_destination(deps, second, source);
  if (!is_refused(queue)) co_return std::move(queue);
  log::warning("topic.undeliverable",
               {{"subscription", subscriber.arn}, {"error", queue.error().message}});
  co_return std::move(none);
}

async::Task<Status> check_capacity(const Deps& deps, const Resource& topic,
                                   const Destination& outlet) {
  const std::vector<Message> messages = messages_for(deps, topic, outlet);
  CO_TRY(co_await deps.message_store.check_capacity(outlet.queue.queue_id, messages));
  co_return Status();
}

// Replaces a full queue by the subscription's dead-letter queue. kQueueFull if neither takes the
// messages.
async::Task<Status> redirect_if_full(const Deps& deps, const Resource& topic, Destination& outlet) {
  const Status fits = co_await check_capacity(deps, topic, outlet);
  if (fits.ok() || fits.error().reason != kQueueFull) co_return fits;
  const std::string second = redrive_of(outlet.subscriber->attributes).queue_arn;
  if (second.empty()) co_return fits;
  const Source source = topic_source(topic);
  Result<Resource> queue = co_await find_destination(deps, second, source);
  if (is_refused(queue)) co_return fits;
  CO_TRY_ASSIGN(outlet.queue, std::move(queue));
  CO_TRY(co_await check_capacity(deps, topic, outlet));
  co_return Status();
}

}  // namespace

Message for_queue(const Deps& deps, const Resource& queue, std::string body, std::string sender) {
  Message message{deps.new_uuid(), std::move(body)};
  message.system["SenderId"] = std::move(sender);
  message.delay_ms = 1000 * number_at(queue, "DelaySeconds");
  return message;
}

async::Task<Result<Message>> confirmation_post(const Deps& deps, const Resource& topic,
                                               const Subscriber& subscriber) {
  constexpr const char* kType = "SubscriptionConfirmation";
  const std::string text =
      "To confirm the subscription to " + topic.arn + ", visit the SubscribeURL.";
  Message post{deps.new_uuid()};
  Texts members = envelope_members(kType, post.id, text);
  members["Token"] = subscriber.token;
  members["SubscribeURL"] = subscriber.address +
                            "/?Action=ConfirmSubscription&TopicArn=" + topic.arn +
                            "&Token=" + subscriber.token;
  CO_TRY_ASSIGN(const SignedEnvelope envelope,
                co_await sign_envelope(deps, topic, std::move(members)));
  post.body = codec::dump_json(envelope.around(text, subscriber));
  post.system = post_headers(topic.arn, kType, post.id);
  co_return std::move(post);
}

// The messages are made twice, so that those of only one subscriber are in memory at a time.
async::Task<Status> fan_out(const Deps& deps, const Resource& topic,
                            std::span<const Publication> publications) {
  EnvelopesByText envelopes;
  std::vector<Destination> outlets;
  for (const Subscriber& subscriber : topic.subscribers) {
    Destination outlet{&subscriber, wanted_by(subscriber, publications)};
    if (subscriber.pending || outlet.wanted.empty()) continue;
    CO_TRY_ASSIGN(outlet.queue, co_await queue_of(deps, topic, subscriber));
    if (outlet.queue.queue_id.empty()) continue;
    if (!wants_raw(subscriber)) {
      CO_TRY(co_await add_envelopes(deps, topic, outlet.wanted, envelopes));
    }
    // If the first queue is full, sending fails before anything is stored.
    if (!outlets.empty() || subscriber.attributes.contains("RedrivePolicy")) {
      const Status fits = co_await redirect_if_full(deps, topic, outlet);
      if (!fits.ok()) co_return fits.error().with_context(subscriber.arn);
    }
    outlets.push_back(std::move(outlet));
  }
  for (const Destination& outlet : outlets) {
    const std::vector<Message> messages = messages_for(deps, topic, outlet);
    const Status sent = co_await send_to_queue(deps, outlet.queue, messages);
    if (!sent.ok()) co_return sent.error().with_context(outlet.subscriber->arn);
    if (outlet.subscriber->protocol != "sqs") deps.schedule(outlet.queue.queue_id);
  }
  co_return Status();
}

}  // namespace strata::queues
