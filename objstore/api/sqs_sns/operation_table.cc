// The rows of the SQS and SNS operation tables, and lookup by name.
#include "objstore/api/sqs_sns/operation_table.h"

#include "objstore/api/sqs_sns/call.h"

namespace strata::queues {
namespace {

constexpr Operation kSqsOperations[] = {
    {"CreateQueue", Subject::kNewName, create_queue},
    {"GetQueueUrl", Subject::kQueueName, get_queue_url},
    {"ListQueues", Subject::kAccount, list_queues},
    {"DeleteQueue", Subject::kQueueUrl, delete_queue},
    {"PurgeQueue", Subject::kQueueUrl, purge_queue},
    {"GetQueueAttributes", Subject::kQueueUrl, get_queue_attributes},
    {"SetQueueAttributes", Subject::kQueueUrl, set_queue_attributes},
    {"ListDeadLetterSourceQueues", Subject::kQueueUrl, list_dead_letter_source_queues},
    {"TagQueue", Subject::kQueueUrl, add_tags},
    {"UntagQueue", Subject::kQueueUrl, remove_tags},
    {"ListQueueTags", Subject::kQueueUrl, list_tags},
    {"SendMessage", Subject::kQueueUrl, send_message},
    {"SendMessageBatch", Subject::kQueueUrl, send_message_batch},
    {"ReceiveMessage", Subject::kQueueUrl, receive_message},
    {"DeleteMessage", Subject::kQueueUrl, delete_message},
    {"DeleteMessageBatch", Subject::kQueueUrl, delete_message_batch},
    {"ChangeMessageVisibility", Subject::kQueueUrl, change_message_visibility},
    {"ChangeMessageVisibilityBatch", Subject::kQueueUrl, change_message_visibility_batch},
};

constexpr Operation kSnsOperations[] = {
    {"CreateTopic", Subject::kNewName, create_topic},
    {"ListTopics", Subject::kAccount, list_topics},
    {"DeleteTopic", Subject::kTopic, delete_topic},
    {"GetTopicAttributes", Subject::kTopic, get_topic_attributes},
    {"SetTopicAttributes", Subject::kTopic, set_topic_attributes},
    {"TagResource", Subject::kTaggedTopic, add_tags},
    {"UntagResource", Subject::kTaggedTopic, remove_tags},
    {"ListTagsForResource", Subject::kTaggedTopic, list_tags},
    {"Subscribe", Subject::kTopic, subscribe},
    {"ConfirmSubscription", Subject::kTopic, confirm_subscription},
    {"Unsubscribe", Subject::kSubscription, unsubscribe},
    {"ListSubscriptions", Subject::kAccount, list_subscriptions},
    {"ListSubscriptionsByTopic", Subject::kTopic, list_subscriptions_by_topic},
    {"GetSubscriptionAttributes", Subject::kSubscription, get_subscription_attributes},
    {"SetSubscriptionAttributes", Subject::kSubscription, set_subscription_attributes},
    {"Publish", Subject::kTopic, publish},
    {"PublishBatch", Subject::kTopic, publish_batch},
};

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
  return refusal(service == "sqs" ? "UnsupportedOperation" : "InvalidAction",
                 "This server does not have the operation " + clipped(name) + ".");
}

}  // namespace strata::queues
