// Call: the context of one SQS or SNS request, with its input in AWS's JSON form. Also declares the
// operation handlers.
//
// Thread rule: belongs to the loop of its request.
#pragma once

#include <nlohmann/json.hpp>

#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/net/http/server.h"
#include "objstore/api/sqs_sns/deps.h"
#include "objstore/api/sqs_sns/operation_table.h"
#include "objstore/api/sqs_sns/query_codec.h"

namespace strata::queues {

struct Call {
  const Deps& deps;
  std::string service{};
  const Operation* operation = nullptr;
  Json input{};  // has passed normalize_types
  access::Caller caller{};
  access::RequestInfo info{};
  std::string region{};
  std::string address{};               // of the server, as the client knows it
  http::Exchange* exchange = nullptr;  // null: the call cannot wait
  http::Summary* summary = nullptr;    // null: the server itself calls
  std::string trace_header{};
  bool peek = false;  // x-strata-peek: ReceiveMessage only looks, as the console does
  // Set by admit().
  Arn arn{};
  Resource resource{};  // its ARN is empty if it does not exist

  // A member of the input; empty if absent.
  [[nodiscard]] std::string text(const char* name) const;
  [[nodiscard]] Texts texts(const char* name) const;
  // Reports a served member that has no effect in this call.
  void note_ignored(std::string_view member) const;
  // The ARN of the addressed resource, built from account, region and input.
  [[nodiscard]] Result<Arn> subject() const;
  // Looks up the addressed resource and authorizes the call.
  [[nodiscard]] async::Task<Status> admit();
  // Changes the queue or topic, which must exist.
  [[nodiscard]] async::Task<Status> edit(std::function<Status(Resource&)> change) const;
  // The ARN prefix shared by the queues or topics of the caller's account in the region.
  [[nodiscard]] std::string arn_prefix() const;
};

// Reads a numeric member and checks its range. Returns `otherwise` if it is absent.
[[nodiscard]] Result<uint64_t> number_of(const Json& input, const char* name, uint64_t least,
                                         uint64_t most, uint64_t otherwise);
[[nodiscard]] Error missing_parameter(std::string_view name);
[[nodiscard]] Error invalid_action(std::string_view name);

// The policy that SNS reports for a topic without one.
[[nodiscard]] std::string default_topic_policy(const Arn& arn);

// Creates the resource. If it exists, succeeds for equal attributes and else returns `differs`.
[[nodiscard]] async::Task<Status> create_resource(const Call& call, Resource fresh, Texts asked,
                                                  Error differs);

struct Page {
  std::vector<Resource> resources;
  std::string next_token;  // empty on the last page

  void end_after(size_t count);  // at least 1
};
// Lists one page of queues or topics, starting at the call's NextToken. source_of: only the queues
// that have this dead-letter queue; it outlives the task.
[[nodiscard]] async::Task<Result<Page>> list_page(const Call& call, std::string name_prefix,
                                                  size_t count, std::string_view source_of = {});

// The queue of a call with Subject::kMoveSource.
[[nodiscard]] Result<Arn> move_source_of(const Call& call);

// The operations.
[[nodiscard]] Reply create_queue(const Call& call);
[[nodiscard]] Reply get_queue_url(const Call& call);
[[nodiscard]] Reply list_queues(const Call& call);
// Deletes the call's queue or topic and schedules the removal of its messages.
[[nodiscard]] Reply delete_resource(const Call& call);
[[nodiscard]] Reply delete_queue(const Call& call);
[[nodiscard]] Reply purge_queue(const Call& call);
[[nodiscard]] Reply get_queue_attributes(const Call& call);
[[nodiscard]] Reply set_queue_attributes(const Call& call);
[[nodiscard]] Reply list_dead_letter_source_queues(const Call& call);
[[nodiscard]] Reply add_permission(const Call& call);
[[nodiscard]] Reply remove_permission(const Call& call);
[[nodiscard]] Reply add_tags(const Call& call);
[[nodiscard]] Reply remove_tags(const Call& call);
[[nodiscard]] Reply list_tags(const Call& call);
[[nodiscard]] Reply send_message(const Call& call);
[[nodiscard]] Reply receive_message(const Call& call);
[[nodiscard]] Reply delete_message(const Call& call);
[[nodiscard]] Reply change_message_visibility(const Call& call);
[[nodiscard]] Reply start_message_move_task(const Call& call);
[[nodiscard]] Reply cancel_message_move_task(const Call& call);
[[nodiscard]] Reply list_message_move_tasks(const Call& call);
[[nodiscard]] Reply create_topic(const Call& call);
[[nodiscard]] Reply list_topics(const Call& call);
[[nodiscard]] Reply get_topic_attributes(const Call& call);
[[nodiscard]] Reply set_topic_attributes(const Call& call);
[[nodiscard]] Reply subscribe(const Call& call);
[[nodiscard]] Reply confirm_subscription(const Call& call);
[[nodiscard]] Reply unsubscribe(const Call& call);
[[nodiscard]] Reply list_subscriptions(const Call& call);
[[nodiscard]] Reply list_subscriptions_by_topic(const Call& call);
[[nodiscard]] Reply get_subscription_attributes(const Call& call);
[[nodiscard]] Reply set_subscription_attributes(const Call& call);
[[nodiscard]] Reply publish(const Call& call);

}  // namespace strata::queues
