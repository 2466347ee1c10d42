// Converts notification configurations and builds Pub/Sub messages.
#include "objstore/api/gcs/call/notifications.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/api.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {
namespace {

using object::EventKind;
using object::Subscription;

constexpr std::string_view kPubsubHost = "//pubsub.googleapis.com/";
constexpr size_t kNotificationsMax = 100;
constexpr std::ptrdiff_t kNotificationsOfEventMax = 10;
constexpr size_t kCustomAttributesMax = 10;
constexpr size_t kAttributeNameBytesMax = 256;
constexpr size_t kAttributeValueBytesMax = 1024;

// The names in Subscription::extras.
constexpr const char* kTopicExtra = "topic";    // "projects/P/topics/T"
constexpr const char* kFormatExtra = "format";  // the payload_format
constexpr const char* kEveryExtra = "every";    // present if no event_types were given
constexpr std::string_view kAttributeExtra = "attribute:";

struct EventType {
  std::string_view name;
  object::EventKinds kinds;
};
constexpr auto kEventTypes = std::to_array<EventType>({
    {"OBJECT_FINALIZE",
     {EventKind::kPut, EventKind::kPost, EventKind::kCopy, EventKind::kComplete,
      EventKind::kUndelete, EventKind::kWrite}},
    {"OBJECT_METADATA_UPDATE",
     {EventKind::kMetadata, EventKind::kAclPut, EventKind::kRetention, EventKind::kLegalHold,
      EventKind::kTransition}},
    {"OBJECT_DELETE", {EventKind::kDelete, EventKind::kExpire, EventKind::kOverwritten}},
    {"OBJECT_ARCHIVE", {EventKind::kArchived}},
});

bool wants_type(const Subscription& subscription, const EventType& type) {
  return (subscription.kinds.bits & type.kinds.bits) != 0;
}

std::string extra_of(const Subscription& subscription, const char* name) {
  const auto found = subscription.extras.find(name);
  return found == subscription.extras.end() ? std::string() : found->second;
}

Status read_topic(const Json& document, const events::Targets& targets, Subscription& into) {
  static const RE2 topic_form(R"(projects/\w[\w.:\-]{0,99}/topics/([A-Za-z][\w.~+%\-]{0,254}))");
  std::string topic = text_in(document, "topic");
  if (topic.starts_with(kPubsubHost)) topic.erase(0, kPubsubHost.size());
  std::string name;
  if (!RE2::FullMatch(topic, topic_form, &name)) {
    return invalid(
        "Invalid Google Cloud Pub/Sub topic. It should look like "
        "'//pubsub.googleapis.com/projects/*/topics/*.'");
  }
  into.target = "webhook:" + name;
  if (!targets.find(into.target).ok()) into.target = fmt::format("{}:{}", kPubsubScheme, topic);
  if (!targets.find(into.target).ok()) {
    return invalid(fmt::format(
        "Cloud Pub/Sub topic '{}{}' not found. Start the server with PUBSUB_EMULATOR_HOST set, or "
        "with --webhook {}=URL.",
        kPubsubHost, topic, name));
  }
  into.extras[kTopicExtra] = std::move(topic);
  return {};
}

Status read_event_types(const Json& document, Subscription& into) {
  TRY_ASSIGN(const std::vector<std::string> names, texts_in(document, "event_types"));
  for (const std::string& name : names) {
    const auto* type = std::ranges::find(kEventTypes, name, &EventType::name);
    if (type == kEventTypes.end()) {
      return invalid(fmt::format("Invalid event type: '{:.64}'.", name));
    }
    into.kinds.bits |= type->kinds.bits;
  }
  if (!names.empty()) return {};
  for (const EventType& type : kEventTypes) into.kinds.bits |= type.kinds.bits;
  into.extras[kEveryExtra] = "";
  return {};
}

Status read_custom_attributes(const Json& document, Subscription& into) {
  TRY_ASSIGN(const Json attributes, object_in(document, "custom_attributes"));
  if (attributes.size() > kCustomAttributesMax) {
    return invalid("A notification configuration has at most 10 custom attributes.");
  }
  for (const auto& [name, value] : attributes.items()) {
    if (name.empty() || name.size() > kAttributeNameBytesMax || !value.is_string() ||
        value.get_ref<const std::string&>().size() > kAttributeValueBytesMax) {
      return invalid(
          "A custom attribute has a name of 1 to 256 bytes and a text of at most 1,024 bytes.");
    }
    into.extras[std::string(kAttributeExtra) + name] = value.get<std::string>();
  }
  return {};
}

std::map<std::string, std::string> custom_attributes_of(const Subscription& subscription) {
  std::map<std::string, std::string> out;
  for (const auto& [name, value] : subscription.extras) {
    if (name.starts_with(kAttributeExtra)) out[name.substr(kAttributeExtra.size())] = value;
  }
  return out;
}

events::Payload message_of(const object::Event& event, const Subscription& subscription) {
  const auto* type = std::ranges::find_if(
      kEventTypes, [&](const EventType& one) { return one.kinds.has(event.kind); });
  const std::string format = extra_of(subscription, kFormatExtra);
  std::map<std::string, std::string> attributes = custom_attributes_of(subscription);
  attributes["notificationConfig"] =
      fmt::format("projects/_/buckets/{}/notificationConfigs/{}", event.bucket, subscription.id);
  attributes["eventType"] = type == kEventTypes.end() ? std::string_view() : type->name;
  attributes["payloadFormat"] = format;
  attributes["bucketId"] = event.bucket;
  attributes["objectId"] = event.object.key;
  attributes["objectGeneration"] = std::to_string(event.object.generation);
  attributes["eventTime"] = codec::format_iso8601(event.time);
  if (event.other_generation != 0) {
    const bool replaced =
        event.kind == EventKind::kOverwritten || event.kind == EventKind::kArchived;
    attributes[replaced ? "overwrittenByGeneration" : "overwroteGeneration"] =
        std::to_string(event.other_generation);
  }
  events::Payload message{.attributes = {attributes.begin(), attributes.end()}};
  if (format == "NONE") return message;
  // A change by another API came to another port, where these links would lead nowhere.
  ObjectJsonContext context{event.cause.api == gateway::kGcsApi.name
                                ? event.cause.host
                                : "https://storage.googleapis.com",
                            event.bucket};
  context.keyed = false;
  if (event.kind == EventKind::kArchived) context.deleted = event.time;
  message.body = object_json(event.object, context);
  return message;
}

}  // namespace

Result<Subscription> notification_of(const Json& document, const events::Targets& targets) {
  Subscription made{.format = object::PayloadFormat::kGcs};
  TRY(read_topic(document, targets, made));
  const std::string format = text_in(document, "payload_format");
  if (!format.empty() && format != "JSON_API_V1" && format != "NONE") {
    return invalid("The payload_format must be JSON_API_V1 or NONE.");
  }
  made.extras[kFormatExtra] = format.empty() ? "JSON_API_V1" : format;
  TRY(read_event_types(document, made));
  TRY(read_custom_attributes(document, made));
  const auto prefix = document.find("object_name_prefix");
  made.prefix = text_in(document, "object_name_prefix");
  if (made.prefix.size() > object::kKeyBytesMax ||
      (prefix != document.end() && !prefix->is_string() && !prefix->is_null())) {
    return invalid("The object_name_prefix must be a text of at most 1,024 bytes.");
  }
  return made;
}

Result<std::vector<Subscription>> notifications_in(const object::BucketSettings& settings) {
  TRY_ASSIGN(std::vector<Subscription> all, object::subscriptions_in(settings));
  std::erase_if(all, [](const auto& one) { return one.format != object::PayloadFormat::kGcs; });
  return all;
}

Status add_notification(std::vector<Subscription>& present, Subscription added) {
  if (present.size() >= kNotificationsMax) {
    return invalid("A bucket has at most 100 notification configurations.");
  }
  for (const EventType& type : kEventTypes) {
    const auto overlaps = [&](const Subscription& other) {
      return wants_type(other, type) &&
             (other.prefix.starts_with(added.prefix) || added.prefix.starts_with(other.prefix));
    };
    if (wants_type(added, type) &&
        std::ranges::count_if(present, overlaps) >= kNotificationsOfEventMax) {
      return invalid("Too many overlapping notifications. The maximum is 10.");
    }
  }
  const uint64_t last = present.empty() ? 0 : parse_u64(present.back().id).value_or(0);
  added.id = std::to_string(last + 1);
  present.push_back(std::move(added));
  return {};
}

std::string notification_json(const Subscription& subscription, std::string_view address,
                              std::string_view bucket) {
  JsonWriter out;
  out.open().text("kind", "storage#notification");
  out.text("selfLink", fmt::format("{}/storage/v1/b/{}/notificationConfigs/{}", address, bucket,
                                   subscription.id));
  out.text("id", subscription.id).text("etag", subscription.id);
  out.text("topic", std::string(kPubsubHost) + extra_of(subscription, kTopicExtra));
  if (!subscription.extras.contains(kEveryExtra)) {
    out.open_list("event_types");
    for (const EventType& type : kEventTypes) {
      if (wants_type(subscription, type)) out.item(type.name);
    }
    out.close_list();
  }
  if (const auto attributes = custom_attributes_of(subscription); !attributes.empty()) {
    out.open("custom_attributes");
    for (const auto& [name, value] : attributes) out.text(name, value);
    out.close();
  }
  out.text_if_any("object_name_prefix", subscription.prefix);
  out.text("payload_format", extra_of(subscription, kFormatExtra)).close();
  return std::move(out).take();
}

void write_message(JsonWriter& out, const events::Payload& message) {
  out.open("attributes");
  for (const auto& [name, value] : message.attributes) out.text(name, value);
  out.close().text_if_any("data", codec::to_base64(message.body));
}

events::Payload notification_payload(const object::Event& event, const Subscription& subscription) {
  events::Payload message = message_of(event, subscription);
  if (subscription.target.starts_with(kPubsubScheme)) return message;
  // The id is stable on redelivery. Pub/Sub writes the id and the time in two spellings each.
  const std::string id = fmt::format("{}{:02}{:0>3}", event.sequencer,
                                     static_cast<unsigned>(event.kind), subscription.id);
  const std::string time = codec::format_iso8601(event.time);
  std::string name = extra_of(subscription, kTopicExtra);
  RE2::Replace(&name, "/topics/", "/subscriptions/");
  JsonWriter out;
  write_message(out.open().open("message"), message);
  out.text("messageId", id).text("message_id", id);
  out.text("publishTime", time).text("publish_time", time).close();
  out.text("subscription", name).close();
  return {.body = std::move(out).take()};
}

}  // namespace strata::gcs
