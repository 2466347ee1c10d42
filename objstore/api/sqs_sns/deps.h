// The dependencies, ARNs and errors shared by the SQS and SNS operations and their dispatcher.
//
// Thread rule: any loop.
#pragma once

#include <functional>
#include <string>

#include "common/base/random.h"
#include "objstore/api/sqs_sns/aws_rules.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/services/queues/catalog.h"
#include "objstore/services/queues/message_signer.h"
#include "objstore/services/queues/message_store.h"
#include "objstore/services/queues/recent_deletions.h"

namespace strata::events {
struct Hub;
}

namespace strata::queues {

class TrialQueues;

struct Deps {
  Catalog& catalog;
  MessageStore& message_store;
  events::Hub& hub;
  const io::Clock& clock;
  RandomSource& random;  // safe from any thread
  std::string owner_account;
  std::string region;
  store::Coordinator& peers;
  const encryption::Vault& vault;
  bucket_config::KeyContext keys;
  MessageSigner& signer;
  RecentDeletions& deletions;
  AwsRules rules{};
  // Tells the dispatcher that a stored queue has posts to send or a move task, or should be
  // deleted.
  std::function<void(const std::string& queue_id)> schedule{};
  TrialQueues* trials = nullptr;  // ReceiveMessage needs it

  [[nodiscard]] std::string new_uuid() const;
  [[nodiscard]] std::string now_seconds() const;
};

// Such as "aws-cn". Always "aws" outside moto mode: stored queues and topics are found by their
// ARNs.
[[nodiscard]] std::string_view partition_of(std::string_view region);
// The service of the ARN that a text begins with, or empty.
[[nodiscard]] std::string_view service_in_arn(std::string_view text);

// The parsed ARN of a queue, topic or subscription.
struct Arn {
  std::string service{};  // "sqs" or "sns"
  std::string region{};
  std::string account{};
  std::string name{};
  std::string subscription{};

  // nullopt unless it is well-formed and of that service.
  [[nodiscard]] static std::optional<Arn> parse(std::string_view text, std::string_view service);
  // The ARN of the queue or topic, without the subscription id.
  [[nodiscard]] std::string text() const;
};

// 1 to `length_max` letters, digits, hyphens and underscores.
[[nodiscard]] bool is_plain_name(std::string_view name, size_t length_max);

// code: AWS's error code, a static string; for SQS, its name in the JSON protocol.
[[nodiscard]] Error refusal(std::string_view code, std::string message);
// The same with each service's code for a bad parameter.
[[nodiscard]] Error bad_parameter(std::string message);
inline constexpr std::string_view kBadParameter = "InvalidParameterValue";
// The code of the calls on move tasks for a missing queue or task, with status 404.
inline constexpr std::string_view kNoSuchResource = "ResourceNotFoundException";
inline constexpr std::string_view kPurgeInProgress = "AWS.SimpleQueueService.PurgeQueueInProgress";
// The error for a missing queue or topic.
[[nodiscard]] Error resource_not_found(std::string_view arn);
// Truncates client input for use in an error message.
[[nodiscard]] std::string clipped(std::string_view text);

}  // namespace strata::queues
