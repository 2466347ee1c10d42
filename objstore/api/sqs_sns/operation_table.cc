// The rows of the SQS and SNS operation tables, and lookup by name.
#include "objstore/api/sqs_sns/operation_table.h"

#include "objstore/api/sqs_sns/call.h"

namespace strata::queues {
namespace {

using namespace gateway::presets;
using enum Trait;

// clang-format off
constexpr Operation kSqsOperations[] = {
    {{"CreateQueue", kFreeWrite}, Subject::kNewName, create_queue},
    {{"GetQueueUrl", kFreeGet}, Subject::kQueueName, get_queue_url},
    {{"ListQueues", kFreeList}, Subject::kAccount, list_queues},
    {{"DeleteQueue", kDeletes}, Subject::kQueueUrl, delete_queue},
    {{"PurgeQueue", kDeletes}, Subject::kQueueUrl, purge_queue},
    {{"GetQueueAttributes", kFreeGet}, Subject::kQueueUrl, get_queue_attributes, kRootIsExempt},
    {{"SetQueueAttributes", kFreeWrite}, Subject::kQueueUrl, set_queue_attributes, kRootIsExempt},
    {{"ListDeadLetterSourceQueues", kFreeList}, Subject::kQueueUrl, list_dead_letter_source_queues},
    {{"AddPermission", kFreeWrite}, Subject::kQueueUrl, add_permission},
    {{"RemovePermission", kFreeWrite}, Subject::kQueueUrl, remove_permission},
    {{"TagQueue", kFreeWrite}, Subject::kQueueUrl, add_tags},
    {{"UntagQueue", kFreeWrite}, Subject::kQueueUrl, remove_tags},
    {{"ListQueueTags", kFreeList}, Subject::kQueueUrl, list_tags},
    {{"SendMessage", kFreeWrite.not_idempotent()}, Subject::kQueueUrl, send_message},
    {{"SendMessageBatch", kFreeWrite.not_idempotent(), "sqs:SendMessage"}, Subject::kQueueUrl, send_message, kBatch},
    {{"ReceiveMessage", kFreeWrite.not_idempotent()}, Subject::kQueueUrl, receive_message},
    {{"DeleteMessage", kDeletes}, Subject::kQueueUrl, delete_message},
    {{"DeleteMessageBatch", kDeletes, "sqs:DeleteMessage"}, Subject::kQueueUrl, delete_message, kBatch},
    {{"ChangeMessageVisibility", kFreeWrite}, Subject::kQueueUrl, change_message_visibility},
    {{"ChangeMessageVisibilityBatch", kFreeWrite, "sqs:ChangeMessageVisibility"}, Subject::kQueueUrl, change_message_visibility, kBatch},
    {{"StartMessageMoveTask", kFreeWrite.not_idempotent()}, Subject::kMoveSource, start_message_move_task, kEvenIfMissing},
    {{"CancelMessageMoveTask", kFreeWrite}, Subject::kMoveSource, cancel_message_move_task, kEvenIfMissing},
    {{"ListMessageMoveTasks", kFreeList}, Subject::kMoveSource, list_message_move_tasks, kEvenIfMissing},
};

constexpr Operation kSnsOperations[] = {
    {{"CreateTopic", kFreeWrite}, Subject::kNewName, create_topic},
    {{"ListTopics", kFreeList}, Subject::kAccount, list_topics},
    {{"DeleteTopic", kDeletes}, Subject::kTopic, delete_resource, kEvenIfMissing},
    {{"GetTopicAttributes", kFreeGet}, Subject::kTopic, get_topic_attributes, kRootIsExempt},
    {{"SetTopicAttributes", kFreeWrite}, Subject::kTopic, set_topic_attributes, kRootIsExempt},
    {{"AddPermission", kFreeWrite}, Subject::kTopic, add_permission},
    {{"RemovePermission", kFreeWrite}, Subject::kTopic, remove_permission},
    {{"TagResource", kFreeWrite}, Subject::kTaggedTopic, add_tags},
    {{"UntagResource", kFreeWrite}, Subject::kTaggedTopic, remove_tags},
    {{"ListTagsForResource", kFreeList}, Subject::kTaggedTopic, list_tags},
    {{"Subscribe", kFreeWrite}, Subject::kTopic, subscribe},
    {{"ConfirmSubscription", kFreeWrite}, Subject::kTopic, confirm_subscription},
    {{"Unsubscribe", kDeletes}, Subject::kSubscription, unsubscribe, kEvenIfMissing},
    {{"ListSubscriptions", kFreeList}, Subject::kAccount, list_subscriptions},
    {{"ListSubscriptionsByTopic", kFreeList}, Subject::kTopic, list_subscriptions_by_topic},
    {{"GetSubscriptionAttributes", kFreeGet}, Subject::kSubscription, get_subscription_attributes},
    {{"SetSubscriptionAttributes", kFreeWrite}, Subject::kSubscription, set_subscription_attributes},
    {{"Publish", kFreeWrite.not_idempotent()}, Subject::kTopic, publish},
    {{"PublishBatch", kFreeWrite.not_idempotent(), "sns:Publish"}, Subject::kTopic, publish, kBatch},
};
// clang-format on

}  // namespace

std::span<const Operation> operations(std::string_view service) noexcept {
  if (service == "sqs") return kSqsOperations;
  return kSnsOperations;
}

Result<const Operation*> find_operation(std::string_view service, std::string_view name) {
  if (name.empty()) return refusal("MissingAction", "The request names no Action.");
  for (const Operation& row : operations(service)) {
    if (row.name == name) return &row;
  }
  if (service == "sqs") return invalid_action(name);
  return refusal("InvalidAction", "This server does not have the operation " + clipped(name) + ".");
}

}  // namespace strata::queues
