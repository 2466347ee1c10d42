// Parses, validates and writes the rules of a NotificationConfiguration.
#include "objstore/services/notifications/notification_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/random.h"
#include "common/base/strings.h"
#include "objstore/services/notifications/event_names.h"
#include "objstore/services/notifications/webhook_list.h"

namespace strata::notifications {
namespace {

using codec::XmlElement;
using object::PayloadFormat;
using object::Subscription;

constexpr size_t kArnBytesMax = 512;
constexpr size_t kRuleIdBytesMax = 255;
constexpr size_t kRuleEventsMax = 64;
constexpr size_t kQuotedBytesMax = 100;
// Keys of Subscription::extras that preserve the document's text for reading it back. Each event
// name is followed by a space.
constexpr const char* kExtraEvents = "events";
constexpr std::array<std::pair<const char*, const char*>, 2> kFilterNames = {
    {{"prefix", "Prefix"}, {"suffix", "Suffix"}}};

Error bad_rule(std::string text) {
  return {Code::kInvalidArgument, "InvalidArgument", std::move(text)};
}

Error malformed_rule() {
  return {Code::kInvalidArgument, "MalformedXML",
          "The XML you provided was not well-formed or did not validate against our published "
          "schema"};
}

Error rule_not_served(std::string text) {
  return {Code::kUnsupported, "NotImplemented", std::move(text)};
}

bool is_arn_word(std::string_view text) {
  return !text.empty() && is_alphanumeric_or(text, "_-");
}

Status read_minio_destination(const Arn& arn, Subscription& into) {
  if (arn.name != "webhook") {
    return rule_not_served(
        fmt::format("MinIO's targets of the kind {} are not implemented: webhooks are.",
                    arn.name.substr(0, kQuotedBytesMax)));
  }
  if (!is_webhook_id(arn.account)) return bad_rule("The ARN is not well formed");
  into.format = PayloadFormat::kMinio;
  into.target = "webhook:" + arn.account;
  return {};
}

// service: "sqs" or "sns", as the rule's element says.
Status read_destination(std::string_view text, std::string_view service, Subscription& into) {
  const std::optional<Arn> arn = split_arn(text);
  if (!arn || arn->service != service) {
    return bad_rule("The ARN could not be parsed")
        .with(error_value::kArgument, service == "sqs" ? "Queue" : "Topic")
        .with(error_value::kValue, text.substr(0, kArnBytesMax));
  }
  into.extras[kExtraArn] = text;
  if (arn->partition == "minio" && service == "sqs") return read_minio_destination(*arn, into);
  if (arn->name.ends_with(".fifo")) {
    return bad_rule("FIFO queues and topics are not supported as destinations.");
  }
  if (!arn->partition.starts_with("aws") || !is_arn_word(arn->region) ||
      !is_arn_word(arn->account) || !is_arn_word(arn->name)) {
    return bad_rule("The ARN is not well formed");
  }
  into.target = fmt::format("{}:{}", service, text);
  return {};
}

Status read_event(std::string_view name, Subscription& into) {
  into.extras[kExtraEvents].append(name).push_back(' ');
  if (into.format == PayloadFormat::kMinio && is_unreported(name)) {
    if (add_calls_named(name, into)) return {};
    return rule_not_served(fmt::format("The event {} is not implemented.", name));
  }
  const std::optional<object::EventKinds> kinds = kinds_named(name, into.format);
  if (!kinds) {
    return bad_rule(fmt::format("The event is not supported for notifications: {}",
                                name.substr(0, kQuotedBytesMax)))
        .with(error_value::kArgument, "Event")
        .with(error_value::kValue, name.substr(0, kQuotedBytesMax));
  }
  into.kinds.bits |= kinds->bits;
  return {};
}

Status read_filter_rule(const XmlElement& rule, Subscription& into) {
  if (rule.name != "FilterRule" || rule.children.size() != 2 || rule.child("Name") == nullptr ||
      rule.child("Value") == nullptr) {
    return malformed_rule();
  }
  const std::string name = ascii_lower(trim(rule.child_text("Name")));
  const std::string value(rule.child_text("Value"));
  if (name != "prefix" && name != "suffix") {
    return bad_rule("filter rule name must be either prefix or suffix")
        .with(error_value::kArgument, "FilterRule.Name")
        .with(error_value::kValue, rule.child_text("Name").substr(0, kQuotedBytesMax));
  }
  if (!into.extras.emplace(name, value).second) {
    return bad_rule(fmt::format("Cannot specify more than one {} rule in a filter.", name));
  }
  if (value.size() > object::kKeyBytesMax) {
    return bad_rule("Size of filter rule value cannot exceed 1024 bytes in UTF-8 representation");
  }
  // AWS expects the value URL-encoded, like the keys in its events.
  const bool encoded = into.format == PayloadFormat::kAws;
  (name == "prefix" ? into.prefix : into.suffix) =
      encoded ? codec::uri_decode(value, true).value_or(value) : value;
  return {};
}

Status read_filter(const XmlElement& filter, Subscription& into) {
  for (const XmlElement& key : filter.children) {
    if (key.name != "S3Key") return malformed_rule();
    for (const XmlElement& rule : key.children) TRY(read_filter_rule(rule, into));
  }
  return {};
}

std::string new_rule_id() {
  SystemRandom random;
  return codec::to_base64(
      fmt::format("{:018x}{:018x}", random.below(UINT64_MAX), random.below(UINT64_MAX)));
}

Result<Subscription> read_rule(const XmlElement& rule, std::string_view destination) {
  const auto count = [&rule](std::string_view name) {
    return static_cast<size_t>(std::ranges::count(rule.children, name, &XmlElement::name));
  };
  const size_t events = count("Event");
  if (count(destination) != 1 || events == 0 || events > kRuleEventsMax || count("Id") > 1 ||
      count("Filter") > 1 || rule.children.size() != 1 + events + count("Id") + count("Filter")) {
    return malformed_rule();
  }
  Subscription made;
  TRY(read_destination(trim(rule.child_text(destination)), destination == "Queue" ? "sqs" : "sns",
                       made));
  for (const XmlElement& child : rule.children) {
    if (child.name == "Event") TRY(read_event(trim(child.text), made));
    if (child.name == "Filter") TRY(read_filter(child, made));
  }
  made.id = rule.child_text("Id");
  if (made.id.size() > kRuleIdBytesMax) return bad_rule("ID length exceeded allowed limit of 255");
  if (made.id.empty()) made.id = new_rule_id();
  return made;
}

Result<Subscription> read_any_rule(const XmlElement& rule) {
  if (rule.name == "QueueConfiguration") return read_rule(rule, "Queue");
  if (rule.name == "TopicConfiguration") return read_rule(rule, "Topic");
  const bool lambda = rule.name == "CloudFunctionConfiguration";
  if (!lambda && rule.name != "EventBridgeConfiguration") return malformed_rule();
  return rule_not_served(
      fmt::format("Events for {} are not implemented: name a queue, a topic or a webhook.",
                  lambda ? "Lambda functions" : "EventBridge"));
}

// AWS sends an event to one destination at most; MinIO to each of its targets once.
bool overlap(const Subscription& one, const Subscription& other) {
  if (one.format != PayloadFormat::kAws || other.format != PayloadFormat::kAws) return false;
  return (one.kinds.bits & other.kinds.bits) != 0 &&
         (one.prefix.starts_with(other.prefix) || other.prefix.starts_with(one.prefix)) &&
         (one.suffix.ends_with(other.suffix) || other.suffix.ends_with(one.suffix));
}

Status check_beside(const Subscription& one, const Subscription& other) {
  if (one.id == other.id) {
    return bad_rule("Same ID used for multiple configurations. IDs must be unique.");
  }
  if (one.format == PayloadFormat::kMinio && one.target == other.target &&
      one.prefix == other.prefix && one.suffix == other.suffix &&
      one.extras.at(kExtraEvents) == other.extras.at(kExtraEvents)) {
    // `mc event add --ignore-existing` recognizes the error by this sentence.
    return bad_rule(
        "An object key name filtering rule defined with overlapping prefixes, overlapping "
        "suffixes, or overlapping combinations of prefixes and suffixes for the same event types.");
  }
  if (!overlap(one, other)) return {};
  return bad_rule(
      "Configuration is ambiguously defined. Cannot have overlapping suffixes in two rules if the "
      "prefixes are overlapping for the same event type.");
}

std::string_view extra_of(const Subscription& subscription, const char* name) {
  const auto found = subscription.extras.find(name);
  return found == subscription.extras.end() ? std::string_view() : found->second;
}

void write_rule(codec::XmlWriter& xml, const Subscription& rule, const std::string& destination) {
  xml.open(destination + "Configuration").element("Id", rule.id);
  xml.element(destination, extra_of(rule, kExtraArn));
  std::string_view events = extra_of(rule, kExtraEvents);
  while (!events.empty()) xml.element("Event", take_until(events, ' '));
  if (rule.extras.contains("prefix") || rule.extras.contains("suffix")) {
    xml.open("Filter").open("S3Key");
    for (const auto& [lower, capital] : kFilterNames) {
      if (!rule.extras.contains(lower)) continue;
      // MinIO's clients know the names in lower case only.
      xml.open("FilterRule").element("Name", rule.format == PayloadFormat::kAws ? capital : lower);
      xml.element("Value", extra_of(rule, lower)).close();
    }
    xml.close().close();
  }
  xml.close();
}

}  // namespace

std::optional<Arn> split_arn(std::string_view text) {
  if (!text.starts_with("arn:") || text.size() > kArnBytesMax ||
      std::ranges::count(text, ':') != 5) {
    return std::nullopt;
  }
  Arn arn;
  for (std::string* part : {&arn.partition, &arn.service, &arn.region, &arn.account, &arn.name}) {
    text.remove_prefix(text.find(':') + 1);
    *part = text.substr(0, text.find(':'));
  }
  return arn;
}

Result<std::vector<Subscription>> subscriptions_of(const XmlElement& root) {
  if (root.children.size() > kNotificationRulesMax) {
    return bad_rule(
        fmt::format("A bucket has at most {} notification rules.", kNotificationRulesMax));
  }
  std::vector<Subscription> all;
  for (const XmlElement& rule : root.children) {
    TRY_ASSIGN(Subscription one, read_any_rule(rule));
    for (const Subscription& other : all) TRY(check_beside(one, other));
    all.push_back(std::move(one));
  }
  return all;
}

void write_notification_rules(codec::XmlWriter& xml, std::span<const Subscription> subscriptions) {
  for (const bool topics : {true, false}) {
    for (const Subscription& one : subscriptions) {
      if (one.format != PayloadFormat::kAws && one.format != PayloadFormat::kMinio) continue;
      if (one.target.starts_with("sns:") == topics)
        write_rule(xml, one, topics ? "Topic" : "Queue");
    }
  }
}

}  // namespace strata::notifications
