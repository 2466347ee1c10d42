// Get- and PutBucketNotificationConfiguration, and MinIO's ListenBucketNotification.
#include <set>
#include <utility>

#include "common/auth/access/owner.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/gateway/ignored.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/outbox.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/notifications/event_names.h"
#include "objstore/services/notifications/listen_stream.h"
#include "objstore/services/notifications/notification_document.h"

namespace strata::s3 {

namespace {

using object::PayloadFormat;
using object::Subscription;

constexpr size_t kNotificationBytesMax = 256 * kKiB;
constexpr size_t kNotificationElementsMax = 8000;

Error bad_destination(const Subscription& rule, std::string_view why) {
  const std::string& arn = rule.extras.at(notifications::kExtraArn);
  return invalid_argument("Unable to validate the following destination configurations: " + arn +
                          ": " + std::string(why))
      .with(error_value::kVariant, variant::kBadDestination)
      .with(destination_value::kFirstArn, arn)
      .with(destination_value::kFirstProblem, why);
}

// Joins two results of bad_destination().
Error two_bad_destinations(Error first, const Error& second) {
  const std::string& arn = *second.find(destination_value::kFirstArn);
  const std::string& why = *second.find(destination_value::kFirstProblem);
  first.message += "; and " + arn + ": " + why;
  return std::move(first)
      .with(destination_value::kSecondArn, arn)
      .with(destination_value::kSecondProblem, why);
}

// An unconfigured webhook is rejected even if validation is skipped, as on MinIO.
async::Task<Status> check_destination(const Call& call, const Subscription& rule, bool skip) {
  if (call.service.events == nullptr) co_return not_implemented("event notifications");
  const bool of_aws = rule.format == PayloadFormat::kAws;
  if (skip && of_aws) co_return Status();
  const auto found = call.service.events->targets.find(rule.target);
  if (!found.ok()) co_return bad_destination(rule, found.error().message);
  const auto arn =
      notifications::split_arn(std::string_view(rule.target).substr(rule.target.find(':') + 1));
  if (arn && call.service.checks == Checks::kStrict &&
      arn->region != call.service.region_of(call.bucket)) {
    co_return invalid_argument(
        "The notification destination service region is not valid for the bucket "
        "location constraint");
  }
  events::Target& target = **found;
  const Status usable = co_await target.check(call.bucket.name, call.bucket.owner);
  if (usable.ok()) co_return Status();
  std::string_view why = usable.error().message;
  if (usable.error().reason == "QueueDoesNotExist") why = "The destination queue does not exist";
  if (usable.error().reason == "NotFound") why = "The destination topic does not exist";
  co_return bad_destination(rule, why);
}

// The error names the first two that fail. The rules outlive the task.
async::Task<Status> check_destinations(const Call& call, const std::vector<Subscription>& rules,
                                       bool skip) {
  Status first;
  for (const Subscription& rule : rules) {
    Status checked = co_await check_destination(call, rule, skip);
    if (checked.ok()) continue;
    if (variant_of(checked.error()) != variant::kBadDestination) co_return checked;
    if (!first.ok()) co_return two_bad_destinations(first.error(), checked.error());
    first = std::move(checked);
  }
  co_return first;
}

// The first rule of each target.
std::vector<Subscription> destinations_of(const std::vector<Subscription>& rules) {
  std::set<std::string> seen;
  std::vector<Subscription> first;
  for (const Subscription& rule : rules) {
    if (seen.insert(rule.target).second) first.push_back(rule);
  }
  return first;
}

// Sends test events before the rules take effect, so that each destination receives them first.
async::Task<Status> validate_destinations(const Call& call, std::vector<Subscription>& rules) {
  const bool skip =
      ascii_iequals(call.request.headers().get("x-amz-skip-destination-validation"), "true");
  for (Subscription& rule : rules) {
    if (rule.kinds.has(object::EventKind::kCall) && call.service.checks != Checks::kLenient) {
      co_return not_implemented(
          "the events ObjectAccessed, BucketCreated and BucketRemoved without --like minio. With "
          "mc, name --event put,delete.");
    }
    if (!skip && rule.format == PayloadFormat::kAws) rule.extras[events::kExtraChecked] = "";
  }
  const std::vector<Subscription> destinations = destinations_of(rules);
  CO_TRY(co_await check_destinations(call, destinations, skip));
  for (const Subscription& rule : destinations) {
    if (skip || rule.format != PayloadFormat::kAws) continue;
    events::Hub& hub = *call.service.events;
    CO_TRY(co_await hub.outbox.commit_test(call.bucket, rule, call.cause));
  }
  co_return Status();
}

// Clients ask for the events of reads by default, so those that never come are not refused.
void note_unserved_events(const Call& call, bool with_calls) {
  object::Subscription served;
  for (const auto& [name, value] : call.request.query().all()) {
    if (name != "events" || !notifications::is_unreported(value)) continue;
    if (with_calls && notifications::add_calls_named(value, served)) continue;
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, "events=" + value);
  }
}

}  // namespace

ResponseTask get_bucket_notification(const Call& call) {
  codec::XmlWriter xml = s3_document("NotificationConfiguration");
  if (call.bucket.subscriptions)
    notifications::write_notification_rules(xml, *call.bucket.subscriptions);
  co_return xml_response(200, xml.finish());
}

ResponseTask put_bucket_notification(const Call& call) {
  CO_TRY_ASSIGN(const std::string document, co_await read_document(call, kNotificationBytesMax));
  CO_TRY_ASSIGN(const codec::XmlElement root,
                parse_root(document, "NotificationConfiguration", kNotificationBytesMax,
                           kNotificationElementsMax));
  CO_TRY_ASSIGN(std::vector<Subscription> rules, notifications::subscriptions_of(root));
  CO_TRY(co_await validate_destinations(call, rules));
  object::BucketEdit edit = [&rules](const object::BucketInfo& /*bucket*/,
                                     object::BucketSettings& all) {
    return object::replace_subscriptions(all, {PayloadFormat::kAws, PayloadFormat::kMinio}, rules);
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.request.bucket(), std::move(edit)));
  co_return empty_response(200);
}

ResponseTask listen_bucket_notification(const Call& call) {
  const Service& service = call.service;
  if (service.events == nullptr) co_return not_implemented("listening for events");
  // The holder of a URL for a listing could have added the parameter.
  if (call.request.mechanism() == Mechanism::kQueryV2) {
    co_return Error(Code::kPermissionDenied, code::kAccessDenied,
                    "Signature Version 2 does not cover events. Please use AWS4-HMAC-SHA256.");
  }
  object::BucketInfo bucket = call.bucket;
  if (call.operation.level == Level::kService) {
    // A user could otherwise hear of buckets that a policy denies it.
    const access::Caller& caller = call.request.caller();
    if (!access::is_owner(*caller.principal, caller.account)) co_return access_denied();
    bucket.owner = service.owner_in_record(caller.account);
  }
  const bool with_calls = service.checks == Checks::kLenient;
  note_unserved_events(call, with_calls);
  notifications::Origin origin;
  origin.region = service.region_of(call.bucket);
  Response response = empty_response(200);
  CO_TRY_ASSIGN(response.stream, notifications::open_listen_stream(service.events->feed, bucket,
                                                                   call.request.query(),
                                                                   std::move(origin), with_calls));
  response.head.headers.add("content-type", "text/event-stream");
  response.head.headers.add("cache-control", "no-cache");
  response.head.headers.add("x-accel-buffering", "no");  // for nginx
  co_return std::move(response);
}

}  // namespace strata::s3
