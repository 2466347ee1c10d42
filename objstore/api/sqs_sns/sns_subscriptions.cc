// SNS's operations on subscriptions.
#include <algorithm>

#include "common/auth/access/owner.h"
#include "common/base/parse.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/call.h"
#include "objstore/api/sqs_sns/fan_out.h"
#include "objstore/api/sqs_sns/filter_policy.h"

namespace strata::queues {
namespace {

// SNS's default for an HTTP endpoint.
constexpr std::string_view kDeliveryPolicyOfEndpoint =
    R"({"healthyRetryPolicy":{"minDelayTarget":20,"maxDelayTarget":20,"numRetries":3,)"
    R"("numMaxDelayRetries":0,"numNoDelayRetries":0,"numMinDelayRetries":0,)"
    R"("backoffFunction":"linear"},"sicklyRetryPolicy":null,"throttlePolicy":null,)"
    R"("requestPolicy":{"headerContentType":"text/plain; charset=UTF-8"},"guaranteed":false})";

constexpr size_t kSubscribersMax = 100;  // of a topic

Error no_subscription() {
  return {Code::kNotFound, "NotFound", "Subscription does not exist"};
}

Status set_on_subscriber(Subscriber& subscriber, const Texts& asked) {
  TRY(check_attributes(ResourceKind::kSubscription, asked));
  Texts& attributes = subscriber.attributes;
  apply_attributes(attributes, asked);
  if (attributes.contains("RedrivePolicy") && subscriber.protocol != "sqs") {
    return bad_parameter("RedrivePolicy: this server never gives up a post to an HTTP endpoint.");
  }
  if (text_at(attributes, "FilterPolicy") == "{}") attributes.erase("FilterPolicy");
  if (!attributes.contains("FilterPolicy")) return {};
  const std::string& scope =
      attributes.emplace("FilterPolicyScope", "MessageAttributes").first->second;
  return check_filter_policy(attributes["FilterPolicy"], ascii_iequals(scope, "MessageBody"));
}

Status check_endpoint(const Call& call, const Subscriber& subscriber) {
  const std::string& endpoint = subscriber.endpoint;
  if (subscriber.protocol == "sqs") {
    if (Arn::parse(endpoint, "sqs")) return {};
    return bad_parameter("Invalid parameter: SQS endpoint ARN");
  }
  if (subscriber.protocol != "http" && subscriber.protocol != "https") {
    return bad_parameter(
        "Invalid parameter: this server has the protocols sqs, http and https, not " +
        clipped(subscriber.protocol));
  }
  if (!access::is_owner(*call.caller.principal, call.deps.owner_account)) {
    return Error(Code::kPermissionDenied,
                 "Only the server's owner names addresses that the server calls.");
  }
  const std::string scheme = subscriber.protocol + "://";
  if (!endpoint.starts_with(scheme) || endpoint == scheme || endpoint.size() > 2048 ||
      std::ranges::any_of(endpoint, [](unsigned char c) { return c <= ' ' || c >= 0x7f; })) {
    return bad_parameter("Invalid parameter: Endpoint must be a URL of the specified protocol");
  }
  return {};
}

Result<Subscriber> read_subscriber(const Call& call) {
  Subscriber fresh{.arn = call.resource.arn + ":" + call.deps.new_uuid(),
                   .protocol = call.text("Protocol"),
                   .endpoint = call.text("Endpoint"),
                   .owner = call.caller.account,
                   .address = clipped(call.address),
                   .token = call.deps.new_uuid(),
                   .pending = call.text("Protocol") != "sqs",
                   .attributes = default_attributes(ResourceKind::kSubscription)};
  TRY(check_endpoint(call, fresh));
  TRY(set_on_subscriber(fresh, call.texts("Attributes")));
  return fresh;
}

// If the endpoint is subscribed already, `fresh` becomes that subscriber.
Status add_subscriber(Resource& topic, Subscriber& fresh, const Texts& asked) {
  const auto same = std::ranges::find(topic.subscribers, fresh.endpoint, &Subscriber::endpoint);
  if (same == topic.subscribers.end()) {
    if (topic.subscribers.size() == kSubscribersMax) {
      return refusal("SubscriptionLimitExceeded", "A topic has at most 100 subscriptions.");
    }
    topic.subscribers.push_back(fresh);
    return check_large_messages(topic);
  }
  for (const auto& one : asked) {
    if (text_at(same->attributes, one.first) != text_at(fresh.attributes, one.first)) {
      return bad_parameter("Subscription already exists with different attributes");
    }
  }
  fresh = *same;
  return {};
}

std::string without_password(std::string endpoint) {
  const size_t slashes = endpoint.find("//");
  if (slashes == std::string::npos) return endpoint;
  const size_t at = endpoint.rfind('@', endpoint.find_first_of("/?#", slashes + 2));
  const size_t colon = endpoint.find(':', slashes);
  if (at != std::string::npos && colon < at) endpoint.replace(colon, at - colon, ":****");
  return endpoint;
}

Json described(const Resource& topic, const Subscriber& one) {
  return {{"SubscriptionArn", one.arn},
          {"TopicArn", topic.arn},
          {"Owner", one.owner},
          {"Protocol", one.protocol},
          {"Endpoint", without_password(one.endpoint)}};
}

Json listed(std::span<const Resource> topics) {
  Json all = Json::array();
  for (const Resource& topic : topics) {
    for (const Subscriber& one : topic.subscribers) {
      all.push_back(described(topic, one));
      if (one.pending) all.back()["SubscriptionArn"] = "PendingConfirmation";
    }
  }
  return {{"Subscriptions", std::move(all)}};
}

Json with_subscription_arn(const std::string& arn) {
  return {{"SubscriptionArn", arn}};
}

}  // namespace

Reply subscribe(const Call& call) {
  CO_TRY_ASSIGN(Subscriber fresh, read_subscriber(call));
  const auto change = [&](Resource& topic) {
    return add_subscriber(topic, fresh, call.texts("Attributes"));
  };
  CO_TRY(co_await call.edit(change));
  if (fresh.pending) {
    CO_TRY_ASSIGN(const Message post, co_await confirmation_post(call.deps, call.resource, fresh));
    CO_TRY(co_await call.deps.message_store.send(fresh.arn, std::span(&post, 1)));
    call.deps.schedule(fresh.arn);
    if (!ascii_iequals(call.text("ReturnSubscriptionArn"), "true"))
      fresh.arn = "pending confirmation";
  }
  co_return with_subscription_arn(fresh.arn);
}

Reply confirm_subscription(const Call& call) {
  const bool protects = ascii_iequals(call.text("AuthenticateOnUnsubscribe"), "true");
  std::string confirmed;
  const auto change = [&](Resource& topic) -> Status {
    const auto one = std::ranges::find(topic.subscribers, call.text("Token"), &Subscriber::token);
    if (one == topic.subscribers.end()) return bad_parameter("Invalid parameter: Token");
    if (std::exchange(one->pending, false)) {
      one->authenticated = !call.caller.is_anonymous() && protects;
    }
    if (protects && !one->authenticated) call.note_ignored("AuthenticateOnUnsubscribe");
    confirmed = one->arn;
    return {};
  };
  CO_TRY(co_await call.edit(change));
  co_return with_subscription_arn(confirmed);
}

Reply unsubscribe(const Call& call) {
  const std::string arn = call.text("SubscriptionArn");
  if (call.resource.subscriber(arn) == nullptr) co_return Json();
  const auto change = [&arn](Resource& topic) {
    std::erase_if(topic.subscribers, [&arn](const Subscriber& one) { return one.arn == arn; });
    return Status();
  };
  CO_TRY(co_await call.edit(change));
  call.deps.schedule(arn);
  co_return Json();
}

Reply list_subscriptions(const Call& call) {
  const std::string any_name;
  constexpr size_t kOfAPage = 100;
  CO_TRY_ASSIGN(Page page, co_await list_page(call, any_name, kOfAPage));
  // A page ends between two topics, since no topic has more subscriptions than fit on one.
  size_t subscriptions = 0;
  for (size_t topics = 0; topics < page.resources.size(); ++topics) {
    subscriptions += page.resources[topics].subscribers.size();
    if (topics > 0 && subscriptions > kOfAPage) page.end_after(topics);
  }
  Json result = listed(page.resources);
  if (!page.next_token.empty()) result["NextToken"] = page.next_token;
  co_return std::move(result);
}

Reply list_subscriptions_by_topic(const Call& call) {
  co_return listed(std::span(&call.resource, 1));
}

Reply get_subscription_attributes(const Call& call) {
  const Subscriber* const one = call.resource.subscriber(call.text("SubscriptionArn"));
  if (one == nullptr) co_return no_subscription();
  Json result;
  Json& all = result["Attributes"] = described(call.resource, *one);
  for (const auto& attribute : one->attributes) all[attribute.first] = attribute.second;
  if (!all.contains("FilterPolicy")) all.erase("FilterPolicyScope");
  if (one->protocol != "sqs") all["EffectiveDeliveryPolicy"] = kDeliveryPolicyOfEndpoint;
  all["PendingConfirmation"] = one->pending ? "true" : "false";
  all["ConfirmationWasAuthenticated"] = one->authenticated && !one->pending ? "true" : "false";
  co_return std::move(result);
}

Reply set_subscription_attributes(const Call& call) {
  const auto change = [&call](Resource& topic) -> Status {
    const auto one =
        std::ranges::find(topic.subscribers, call.text("SubscriptionArn"), &Subscriber::arn);
    if (one == topic.subscribers.end()) return no_subscription();
    return set_on_subscriber(*one, {{call.text("AttributeName"), call.text("AttributeValue")}});
  };
  CO_TRY(co_await call.edit(change));
  co_return Json();
}

}  // namespace strata::queues
