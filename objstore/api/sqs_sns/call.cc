// Resolves and authorizes the resource of an SQS or SNS call.
#include "objstore/api/sqs_sns/call.h"

#include <fmt/format.h>

#include "common/gateway/ignored.h"
#include "objstore/api/sqs_sns/permission.h"

namespace strata::queues {
namespace {

// The last two parts of "http://HOST/ACCOUNT/NAME", or the name alone.
void read_queue_url(std::string_view url, Arn& arn) {
  if (url.ends_with('/')) url.remove_suffix(1);
  const size_t last = url.rfind('/');
  arn.name = url.substr(last + 1);
  if (last == std::string_view::npos) return;
  url = url.substr(0, last);
  arn.account = url.substr(url.rfind('/') + 1);
}

Result<Arn> named_topic(const Call& call) {
  const Subject subject = call.operation->subject;
  const char* name = subject == Subject::kTaggedTopic ? "ResourceArn" : "TopicArn";
  if (subject == Subject::kSubscription) name = "SubscriptionArn";
  if (call.input.contains("PhoneNumber")) {
    return bad_parameter("Invalid parameter: PhoneNumber: this server sends no SMS.");
  }
  if (!call.input.contains(name) && call.input.contains("TargetArn")) name = "TargetArn";
  std::optional<Arn> arn = Arn::parse(call.text(name), "sns");
  if (!arn || arn->subscription.empty() == (subject == Subject::kSubscription)) {
    return bad_parameter(fmt::format("Invalid parameter: {}", name));
  }
  return std::move(*arn);
}

// The links in the messages to an HTTP subscriber are followed without a signature.
bool follows_link(const Call& call) {
  if (call.operation->run == confirm_subscription) return call.caller.is_anonymous();
  const Subscriber* const subscriber = call.resource.subscriber(call.text("SubscriptionArn"));
  return call.operation->run == unsubscribe && call.caller.is_anonymous() &&
         subscriber != nullptr && !subscriber->authenticated;
}

}  // namespace

Error missing_parameter(std::string_view name) {
  return refusal("MissingParameter",
                 fmt::format("The request must contain the parameter {}.", name));
}

Error invalid_action(std::string_view name) {
  return refusal("InvalidAction",
                 "The action " + clipped(name) + " is not valid for this endpoint.");
}

Result<uint64_t> number_of(const Json& input, const char* name, uint64_t least, uint64_t most,
                           uint64_t otherwise) {
  if (!input.contains(name)) return otherwise;
  const auto number = input[name].get<uint64_t>();  // a negative one becomes too large
  if (number >= least && number <= most) return number;
  const std::string range = std::string_view(name) == "WaitTimeSeconds"
                                ? fmt::format(">= {} and <= {}", least, most)
                                : fmt::format("between {} and {}", least, most);
  return bad_parameter(
      fmt::format("Value {} for parameter {} is invalid. Reason: Must be {}, if provided.",
                  input[name].dump(), name, range));
}

std::string Call::text(const char* name) const {
  return input.value(name, "");
}

Texts Call::texts(const char* name) const {
  return input.value(name, Texts());
}

void Call::note_ignored(std::string_view member) const {
  if (summary != nullptr)
    gateway::note_ignored(*summary, gateway::ParameterLocation::kBody, member);
}

std::string Call::arn_prefix() const {
  return Arn{service, region, caller.account}.text();
}

Result<Arn> Call::subject() const {
  Arn named{service, region, caller.account};
  switch (operation->subject) {
    case Subject::kAccount:
      return named;
    case Subject::kNewName:
      named.name = text(service == "sqs" ? "QueueName" : "Name");
      if (named.name.ends_with(".fifo")) {
        return bad_parameter("This server has no FIFO queues and topics: the name ends in .fifo.");
      }
      if (is_plain_name(named.name, service == "sqs" ? 80 : 256)) return named;
      return bad_parameter(
          "A name can only include alphanumeric characters, hyphens, or underscores: 1 to 80 for a "
          "queue, 1 to 256 for a topic.");
    case Subject::kQueueName:
      if (!input.contains("QueueName")) return missing_parameter("QueueName");
      named.name = text("QueueName");
      named.account = input.value("QueueOwnerAWSAccountId", caller.account);
      break;
    case Subject::kQueueUrl:
      if (!input.contains("QueueUrl")) return missing_parameter("QueueUrl");
      read_queue_url(text("QueueUrl"), named);
      break;
    case Subject::kMoveSource:
      return move_source_of(*this);
    default:
      return named_topic(*this);
  }
  if (!Arn::parse(named.text(), "sqs")) return resource_not_found("");
  return named;
}

async::Task<Status> Call::admit() {
  CO_TRY_ASSIGN(arn, subject());
  if (!arn.name.empty()) {
    CO_TRY_ASSIGN(std::optional<Resource> found, co_await deps.catalog.find(arn.text()));
    if (found) resource = std::move(*found);
  }
  info.now_ms = deps.clock.wall_now().time_since_epoch().count();
  const Subscriber* const subscriber = resource.subscriber(text("SubscriptionArn"));
  if (operation->subject == Subject::kSubscription && subscriber != nullptr &&
      subscriber->owner == caller.account && caller.account != arn.account) {
    Arn own = arn;  // a subscription to the topic of another account
    own.account = caller.account;
    co_return check_caller(*caller.principal, info, *operation, own, nullptr);
  }
  if (!follows_link(*this)) {
    CO_TRY(check_caller(*caller.principal, info, *operation, arn, &resource));
  }
  const bool needs_it =
      operation->subject > Subject::kNewName && operation->trait != Trait::kEvenIfMissing;
  if (!needs_it || !resource.arn.empty()) co_return Status();
  Error missing = resource_not_found(arn.text());
  if (operation->subject == Subject::kTaggedTopic) missing.reason = "ResourceNotFound";
  co_return missing;
}

async::Task<Status> Call::edit(std::function<Status(Resource&)> change) const {
  Catalog::Edit whole = [&](std::optional<Resource>& found) -> Status {
    if (!found) return resource_not_found(arn.text());
    return change(*found);
  };
  CO_TRY(co_await deps.catalog.update(arn.text(), std::move(whole)));
  co_return Status();
}

}  // namespace strata::queues
