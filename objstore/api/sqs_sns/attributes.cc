// The table of attribute rules, and the parsing of redrive policies.
#include "objstore/api/sqs_sns/attributes.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/auth/access/policy.h"
#include "common/base/codec/json.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/api/sqs_sns/filter_policy.h"

namespace strata::queues {
namespace {

constexpr size_t kAttributeBytesMax = 20 * kKiB;

enum class Takes : uint8_t {
  kNumber,
  kOneOf,
  kOnly,
  kText,
  kPolicy,
  kRedrive,
  kAllow,
  kFilter,
  kKey
};

struct AttributeRule {
  ResourceKind holder;
  std::string_view name;  // "*" at the start stands for a protocol
  Takes takes;
  std::string_view at_first{};
  uint64_t least = 0;
  uint64_t most = 0;
  std::string_view values{};  // of kOneOf and kOnly, with '|' around each
};

// kOnly: any other value requests an unsupported feature.
constexpr AttributeRule kAttributeRules[] = {
    {ResourceKind::kQueue, "DelaySeconds", Takes::kNumber, "0", 0, kDelaySecondsMax},
    {ResourceKind::kQueue, "MaximumMessageSize", Takes::kNumber, "1048576", 1024,
     kQueueMessageBytesMax},
    {ResourceKind::kQueue, "MessageRetentionPeriod", Takes::kNumber, "345600", 60, 1'209'600},
    {ResourceKind::kQueue, "ReceiveMessageWaitTimeSeconds", Takes::kNumber, "0", 0,
     kWaitSecondsMax},
    {ResourceKind::kQueue, "VisibilityTimeout", Takes::kNumber, "30", 0, kVisibilitySecondsMax},
    {ResourceKind::kQueue, "KmsDataKeyReusePeriodSeconds", Takes::kNumber, "", 60, 86'400},
    {ResourceKind::kQueue, "Policy", Takes::kPolicy},
    {ResourceKind::kQueue, "RedrivePolicy", Takes::kRedrive},
    {ResourceKind::kQueue, "RedriveAllowPolicy", Takes::kAllow},
    {ResourceKind::kQueue, "SqsManagedSseEnabled", Takes::kOneOf, "true", 0, 0, "|true|false|"},
    {ResourceKind::kQueue, "FifoQueue", Takes::kOnly, "", 0, 0, "|false|"},
    {ResourceKind::kQueue, "ContentBasedDeduplication", Takes::kOnly, "", 0, 0, "|false|"},
    {ResourceKind::kQueue, "DeduplicationScope", Takes::kOnly},
    {ResourceKind::kQueue, "FifoThroughputLimit", Takes::kOnly},
    {ResourceKind::kQueue, "KmsMasterKeyId", Takes::kKey},
    {ResourceKind::kTopic, "DisplayName", Takes::kText},
    {ResourceKind::kTopic, "MaximumMessageSize", Takes::kNumber, "", 1024, kQueueMessageBytesMax},
    {ResourceKind::kTopic, "FifoThroughputScope", Takes::kOnly},
    {ResourceKind::kTopic, "Policy", Takes::kPolicy},
    {ResourceKind::kTopic, "*SuccessFeedbackSampleRate", Takes::kNumber, "", 0, 100},
    {ResourceKind::kTopic, "*SuccessFeedbackRoleArn", Takes::kOnly},
    {ResourceKind::kTopic, "*FailureFeedbackRoleArn", Takes::kOnly},
    {ResourceKind::kTopic, "FifoTopic", Takes::kOnly, "", 0, 0, "|false|"},
    {ResourceKind::kTopic, "ContentBasedDeduplication", Takes::kOnly, "", 0, 0, "|false|"},
    {ResourceKind::kTopic, "SignatureVersion", Takes::kOneOf, "", 0, 0, "|1|2|"},
    {ResourceKind::kTopic, "TracingConfig", Takes::kOnly, "", 0, 0, "|passthrough|"},
    {ResourceKind::kTopic, "KmsMasterKeyId", Takes::kKey},
    {ResourceKind::kTopic, "DeliveryPolicy", Takes::kOnly},
    {ResourceKind::kTopic, "ArchivePolicy", Takes::kOnly},
    {ResourceKind::kSubscription, "RawMessageDelivery", Takes::kOneOf, "false", 0, 0,
     "|true|false|"},
    {ResourceKind::kSubscription, "FilterPolicy", Takes::kFilter},
    {ResourceKind::kSubscription, "FilterPolicyScope", Takes::kOneOf, "", 0, 0,
     "|messageattributes|messagebody|"},
    {ResourceKind::kSubscription, "RedrivePolicy", Takes::kRedrive},
    {ResourceKind::kSubscription, "DeliveryPolicy", Takes::kOnly},
    {ResourceKind::kSubscription, "ReplayPolicy", Takes::kOnly},
    {ResourceKind::kSubscription, "SubscriptionRoleArn", Takes::kOnly},
};

const AttributeRule* rule_for(ResourceKind holder, std::string_view name) {
  std::string general(name);
  for (const std::string_view protocol : {"Application", "Firehose", "HTTP", "Lambda", "SQS"}) {
    if (name.starts_with(protocol)) general = "*" + std::string(name.substr(protocol.size()));
  }
  for (const AttributeRule& rule : kAttributeRules) {
    if (rule.holder == holder && rule.name == general && !name.starts_with('*')) return &rule;
  }
  return nullptr;
}

// The member of an attribute that is a JSON object; null if there is none.
nlohmann::json member_in(std::string_view attribute, const char* name) {
  const Result<nlohmann::json> object = codec::parse_json(attribute, kAttributeBytesMax);
  return object.ok() && object->is_object() ? object->value(name, nlohmann::json()) : nullptr;
}

bool is_json_object(std::string_view attribute) {
  const Result<nlohmann::json> parsed = codec::parse_json(attribute, kAttributeBytesMax);
  return parsed.ok() && parsed->is_object();
}

Status check_redrive(ResourceKind holder, const std::string& value) {
  const Redrive redrive = redrive_of({{"RedrivePolicy", value}});
  if (!Arn::parse(redrive.queue_arn, "sqs")) {
    return bad_parameter("Invalid value for deadLetterTargetArn");
  }
  if (holder == ResourceKind::kQueue && (redrive.receives_max < 1 || redrive.receives_max > 1000)) {
    return bad_parameter("maxReceiveCount must be between 1 and 1000");
  }
  return {};
}

Status check_value(const AttributeRule& rule, const std::string& value) {
  if (value.size() > kAttributeBytesMax) return bad_parameter("it has more than 20 KiB");
  if (rule.takes == Takes::kNumber) {
    const std::optional<uint64_t> number = parse_u64(value);
    if (number && *number >= rule.least && *number <= rule.most) return {};
    return bad_parameter(fmt::format("it must be between {} and {}", rule.least, rule.most));
  }
  if (value.empty() && rule.at_first.empty()) return {};
  switch (rule.takes) {
    case Takes::kPolicy:
      TRY(access::parse_policy(value, rule.holder == ResourceKind::kQueue
                                          ? access::PolicyKind::kQueue
                                          : access::PolicyKind::kBucket));
      return {};
    case Takes::kKey:
      return {};  // settle_encryption() checks it
    case Takes::kRedrive:
      return check_redrive(rule.holder, value);
    case Takes::kFilter:
      return check_filter_policy(value, true);
    case Takes::kAllow: {
      const nlohmann::json who = member_in(value, "redrivePermission");
      if (who == "allowAll" || who == "denyAll") return {};
      if (who == "byQueue" && member_in(value, "sourceQueueArns").is_array()) return {};
      return bad_parameter(
          "redrivePermission is allowAll, denyAll, or byQueue with sourceQueueArns");
    }
    case Takes::kText:
      return codec::count_characters(value) <= 100
                 ? Status()
                 : bad_parameter("it has more than 100 characters");
    default:
      if (value.find('|') == std::string::npos &&
          rule.values.find("|" + ascii_lower(value) + "|") != std::string_view::npos) {
        return {};
      }
      return bad_parameter(rule.takes == Takes::kOnly
                               ? "this server does not have that feature"
                               : "it is none of the values that it can have");
  }
}

}  // namespace

Status check_attributes(ResourceKind holder, const Texts& asked) {
  const bool of_queue = holder == ResourceKind::kQueue;
  for (const auto& [name, value] : asked) {
    const AttributeRule* const rule = rule_for(holder, name);
    if (rule == nullptr) {
      return refusal(of_queue ? "InvalidAttributeName" : kBadParameter,
                     "Unknown Attribute " + clipped(name) + ".");
    }
    if (const Status good = check_value(*rule, value); !good.ok()) {
      // SQS has another code for a JSON object with a wrong member.
      if (of_queue && rule->takes == Takes::kRedrive && is_json_object(value)) {
        return bad_parameter(fmt::format("Value {} for parameter {} is invalid. Reason: {}.", value,
                                         name, good.error().message));
      }
      return refusal(
          of_queue ? "InvalidAttributeValue" : kBadParameter,
          fmt::format("Invalid value for the parameter {}: {}.", name, good.error().message));
    }
  }
  return {};
}

void apply_attributes(Texts& attributes, const Texts& asked) {
  for (const auto& [name, value] : asked) {
    if (value.empty()) {
      attributes.erase(name);
    } else {
      attributes[name] = value;
    }
  }
}

Texts default_attributes(ResourceKind holder) {
  Texts attributes;
  for (const AttributeRule& rule : kAttributeRules) {
    if (rule.holder == holder && !rule.at_first.empty())
      attributes.emplace(rule.name, rule.at_first);
  }
  return attributes;
}

bool is_queue_attribute(std::string_view name) {
  return rule_for(ResourceKind::kQueue, name) != nullptr;
}

uint64_t number_at(const Resource& queue, const std::string& name) {
  return parse_u64(text_at(queue.attributes, name)).value_or(0);
}

uint64_t topic_message_bytes_max(const Resource& topic) {
  return parse_u64(text_at(topic.attributes, "MaximumMessageSize")).value_or(kTopicMessageBytes);
}

Status check_large_messages(const Resource& topic) {
  const auto is_queue = [](const Subscriber& one) { return one.protocol == "sqs"; };
  if (topic_message_bytes_max(topic) <= kTopicMessageBytes ||
      std::ranges::all_of(topic.subscribers, is_queue)) {
    return {};
  }
  return bad_parameter(
      "Invalid parameter: with a MaximumMessageSize above 262144, only queues can subscribe.");
}

Redrive redrive_of(const Texts& attributes) {
  const std::string policy = text_at(attributes, "RedrivePolicy");
  if (policy.empty()) return {};
  const nlohmann::json target = member_in(policy, "deadLetterTargetArn");
  const nlohmann::json count = member_in(policy, "maxReceiveCount");
  return {target.is_string() ? target.get<std::string>() : "",
          parse_u64(count.is_string() ? count.get<std::string>() : count.dump()).value_or(0)};
}

bool allows_redrive(const Resource& queue, const std::string& source_arn) {
  const std::string policy = text_at(queue.attributes, "RedriveAllowPolicy");
  const nlohmann::json who = member_in(policy, "redrivePermission");
  if (who != "byQueue") return who != "denyAll";
  const nlohmann::json sources = member_in(policy, "sourceQueueArns");
  return std::find(sources.begin(), sources.end(), source_arn) != sources.end();
}

}  // namespace strata::queues
