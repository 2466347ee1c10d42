// SQS's operations on queues.
#include "common/base/parse.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/call.h"
#include "objstore/api/sqs_sns/queue_encryption.h"

namespace strata::queues {
namespace {

constexpr size_t kQueuesListedMax = 1000;

std::string queue_url(const Call& call, std::string_view arn_text) {
  const Arn arn = Arn::parse(arn_text, "sqs").value_or(Arn());
  return call.address + "/" + arn.account + "/" + arn.name;
}

Json with_queue_url(const Call& call) {
  return {{"QueueUrl", queue_url(call, call.arn.text())}};
}

std::string with_random_suffix(const Call& call, std::string_view start, char separator) {
  return std::string(start) + separator + call.deps.new_uuid().substr(24);
}

async::Task<Result<Texts>> asked_of_queue(const Call& call) {
  Texts asked = call.texts("Attributes");
  CO_TRY(check_attributes(ResourceKind::kQueue, asked));
  CO_TRY(co_await settle_encryption(call.deps, call.resource, true, asked));
  const std::string target = redrive_of(asked).queue_arn;
  if (target.empty()) co_return std::move(asked);
  const std::string own = call.arn.text();
  if (!target.starts_with(own.substr(0, own.rfind(':') + 1))) {
    co_return bad_parameter(
        "RedrivePolicy: the dead-letter target is a queue of the same account and region.");
  }
  CO_TRY_ASSIGN(const std::optional<Resource> queue, co_await call.deps.catalog.find(target));
  if (!queue) co_return bad_parameter("RedrivePolicy: Dead letter target does not exist.");
  if (!allows_redrive(*queue, own)) {
    co_return bad_parameter("RedrivePolicy: the target's RedriveAllowPolicy does not allow it.");
  }
  co_return std::move(asked);
}

// To SQS, a standard queue has none of the attributes of FIFO queues.
Status check_stays_standard(const Call& call) {
  const Texts asked = call.texts("Attributes");
  for (const std::string name :
       {"FifoQueue", "ContentBasedDeduplication", "DeduplicationScope", "FifoThroughputLimit"}) {
    const std::string value = text_at(asked, name);
    if (value.empty() || (!call.deps.rules.strict && ascii_iequals(value, "false"))) continue;
    return refusal("InvalidAttributeName", "Unknown Attribute " + name + ".");
  }
  return {};
}

// source_of: list only the queues that have this dead-letter queue; empty: all.
Reply list_urls(const Call& call, const char* member, std::string source_of) {
  CO_TRY_ASSIGN(const uint64_t count,
                number_of(call.input, "MaxResults", 1, kQueuesListedMax, kQueuesListedMax));
  CO_TRY_ASSIGN(const Page page,
                co_await list_page(call, call.text("QueueNamePrefix"), count, source_of));
  Json result = Json::object();
  if (!source_of.empty()) result[member] = Json::array();
  for (const Resource& queue : page.resources) result[member].push_back(queue_url(call, queue.arn));
  if (!page.next_token.empty()) result["NextToken"] = page.next_token;
  co_return std::move(result);
}

async::Task<Status> add_counts(const Call& call, Texts& attributes) {
  MessageStore& message_store = call.deps.message_store;
  const Resource& queue = call.resource;
  const uint64_t age_ms = 1000 * number_at(queue, "MessageRetentionPeriod");
  CO_TRY(co_await message_store.expire(queue.queue_id, age_ms));
  CO_TRY_ASSIGN(const MessageCounts counts, co_await message_store.count(queue.queue_id));
  attributes["ApproximateNumberOfMessages"] = std::to_string(counts.visible);
  attributes["ApproximateNumberOfMessagesNotVisible"] = std::to_string(counts.in_flight);
  attributes["ApproximateNumberOfMessagesDelayed"] = std::to_string(counts.delayed);
  co_return Status();
}

bool asks_for_other_encryption(const Call& call) {
  const std::string asked = text_at(call.texts("Attributes"), kManagedSse);
  Texts present = call.resource.attributes;
  add_encryption_defaults(call.deps, present);
  return !asked.empty() && !ascii_iequals(asked, present[kManagedSse]);
}

// The queues of an init file are exempt, or a restart could fail.
async::Task<Status> check_name_is_free(const Call& call) {
  if (!call.deps.rules.waits_after_deletion || call.summary == nullptr) co_return Status();
  std::string arn = call.arn.text();
  CO_TRY_ASSIGN(const bool recent, co_await call.deps.deletions.has(std::move(arn)));
  if (!recent) co_return Status();
  co_return refusal("QueueDeletedRecently",
                    "You must wait 60 seconds after deleting a queue before you can create another "
                    "with the same name.");
}

}  // namespace

Reply create_queue(const Call& call) {
  if (ascii_iequals(text_at(call.texts("Attributes"), "FifoQueue"), "true")) {
    co_return bad_parameter("FifoQueue: this server has no FIFO queues.");
  }
  CO_TRY_ASSIGN(Texts asked, co_await asked_of_queue(call));
  if (call.resource.arn.empty()) CO_TRY(co_await check_name_is_free(call));
  Resource fresh{call.arn.text(), with_random_suffix(call, call.arn.text(), '/'),
                 default_attributes(ResourceKind::kQueue)};
  CO_TRY(co_await settle_default_encryption(call.deps, call.resource, fresh, asked));
  if (!asked.contains(kManagedSse) && asks_for_other_encryption(call)) {
    call.note_ignored("Attributes.SqsManagedSseEnabled");
  }
  fresh.attributes["CreatedTimestamp"] = call.deps.now_seconds();
  fresh.attributes["LastModifiedTimestamp"] = call.deps.now_seconds();
  Error differs =
      refusal("QueueNameExists",
              "A queue already exists with the same name and a different value for attribute ");
  CO_TRY(co_await create_resource(call, std::move(fresh), std::move(asked), std::move(differs)));
  co_return with_queue_url(call);
}

Reply get_queue_url(const Call& call) {
  co_return with_queue_url(call);
}

Reply list_queues(const Call& call) {
  return list_urls(call, "QueueUrls", "");
}

Reply list_dead_letter_source_queues(const Call& call) {
  return list_urls(call, "queueUrls", call.resource.arn);
}

// The deletion is noted first: the note has no effect while the queue exists. A disk that has room
// for deletes only goes without it.
Reply delete_queue(const Call& call) {
  if (call.deps.rules.waits_after_deletion) {
    const Status noted = co_await call.deps.deletions.add(call.resource.arn);
    if (!noted.ok() && noted.error().code != Code::kNoSpace) co_return noted.error();
  }
  CO_TRY(co_await delete_resource(call));
  co_return Json();
}

Reply purge_queue(const Call& call) {
  std::string before;
  const auto change = [&](Resource& queue) -> Status {
    if (call.deps.rules.waits_after_purge) {
      if (is_within_a_minute(call.deps.clock, queue.purged_ms)) {
        return refusal(kPurgeInProgress, "Only one PurgeQueue operation on " + call.arn.name +
                                             " is allowed every 60 seconds.");
      }
      queue.purged_ms = call.info.now_ms;
    }
    before = queue.queue_id;
    if (queue.is_moving()) queue.move_tasks.front().end();
    queue.queue_id = with_random_suffix(call, identity_of(before), '.');
    return Status();
  };
  CO_TRY(co_await call.edit(change));
  call.deps.schedule(before);
  co_return Json();
}

Reply get_queue_attributes(const Call& call) {
  const auto names = call.input.value("AttributeNames", std::vector<std::string>());
  Texts all = call.resource.attributes;
  add_encryption_defaults(call.deps, all);
  all["QueueArn"] = call.resource.arn;
  const auto counts = [](const std::string& name) {
    return name == "All" || name.starts_with("Approximate");
  };
  if (std::ranges::any_of(names, counts)) CO_TRY(co_await add_counts(call, all));
  Json result = Json::object();
  for (const std::string& name : names) {
    if (name == "All") {
      result["Attributes"] = all;
    } else if (all.contains(name)) {
      result["Attributes"][name] = all[name];
    } else if (!is_queue_attribute(name)) {
      co_return refusal("InvalidAttributeName", "Unknown Attribute " + clipped(name) + ".");
    }
  }
  co_return std::move(result);
}

Reply set_queue_attributes(const Call& call) {
  CO_TRY(check_stays_standard(call));
  CO_TRY_ASSIGN(Texts asked, co_await asked_of_queue(call));
  asked["LastModifiedTimestamp"] = call.deps.now_seconds();
  const auto change = [&asked](Resource& queue) {
    apply_attributes(queue.attributes, asked);
    return Status();
  };
  CO_TRY(co_await call.edit(change));
  co_return Json();
}

}  // namespace strata::queues
