// Operations shared by queues and topics: create, delete, list and tagging.
#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/call.h"
#include "objstore/api/sqs_sns/event_targets.h"

namespace strata::queues {
namespace {

constexpr size_t kResourcesMax = 20'000;  // of a kind, for an account in a region
constexpr size_t kResourceTagsMax = 50;

Status merge_tags(Texts& tags, const Texts& more) {
  for (const auto& [key, value] : more) {
    if (key.empty() || codec::count_characters(key) > 128 || codec::count_characters(value) > 256) {
      return bad_parameter("A tag has a key of 1 to 128 characters and a value of at most 256.");
    }
    tags[key] = value;
  }
  return tags.size() <= kResourceTagsMax ? Status() : bad_parameter("There are more than 50 tags.");
}

// SNS returns an empty result for these, SQS none.
Json tagged(const Call& call) {
  return call.service == "sns" ? Json::object() : Json();
}

}  // namespace

async::Task<Status> create_resource(const Call& call, Resource fresh, Texts asked, Error differs) {
  const char* const tags = call.input.contains("tags") ? "tags" : "Tags";
  CO_TRY(merge_tags(fresh.tags, call.texts(tags)));
  if (call.resource.arn.empty()) {
    CO_TRY_ASSIGN(const bool fits,
                  co_await call.deps.catalog.take_capacity(call.arn_prefix(), kResourcesMax));
    if (!fits) {
      co_return refusal(call.service == "sqs" ? "OverLimit" : "TopicLimitExceeded",
                        "An account has at most 20000 queues and 20000 topics in a region.");
    }
    CO_TRY(co_await drop_orphaned_events(call.deps, call.arn, events::Orphans::kOfCheckedRules));
  }
  apply_attributes(fresh.attributes, asked);
  Catalog::Edit make = [&](std::optional<Resource>& found) -> Status {
    if (!found) found = fresh;
    if (!std::ranges::includes(found->tags, fresh.tags)) call.note_ignored(tags);
    for (const auto& one : asked) {
      if (text_at(found->attributes, one.first) == one.second) continue;
      return Error(differs.code, differs.reason, differs.message + one.first);
    }
    return {};
  };
  CO_TRY(co_await call.deps.catalog.update(fresh.arn, std::move(make)));
  co_return Status();
}

Reply delete_resource(const Call& call) {
  std::optional<Resource> gone;
  Catalog::Edit erase = [&gone](std::optional<Resource>& found) {
    gone = std::exchange(found, std::nullopt);
    return Status();
  };
  CO_TRY(co_await call.deps.catalog.update(call.arn.text(), std::move(erase)));
  if (!gone) co_return Json();
  call.deps.message_store.waiters().wake_first(gone->queue_id);
  if (!gone->queue_id.empty()) call.deps.schedule(gone->queue_id);
  for (const Subscriber& one : gone->subscribers) {
    if (one.protocol != "sqs") call.deps.schedule(one.arn);
  }
  const Status dropped = co_await drop_orphaned_events(call.deps, call.arn, events::Orphans::kAll);
  if (!dropped.ok()) {
    log::warning("events.drop_failed", {{"for", gone->arn}, {"error", dropped.error().message}});
  }
  co_return Json();
}

void Page::end_after(size_t count) {
  resources.resize(count);
  next_token = codec::to_hex(resources.back().arn);
}

async::Task<Result<Page>> list_page(const Call& call, std::string name_prefix, size_t count,
                                    std::string_view source_of) {
  std::optional<std::string> after = codec::from_hex(call.text("NextToken"));
  if (!after || after->size() > 512) co_return bad_parameter("Invalid NextToken value.");
  Page page;
  if (name_prefix.size() > 256) co_return std::move(page);
  const std::string prefix = call.arn_prefix() + name_prefix;
  const size_t at_once = source_of.empty() ? count + 1 : kNamedRowsPerPage;
  for (bool more = true; more && page.resources.size() <= count;) {
    CO_TRY_ASSIGN(auto some, co_await call.deps.catalog.list(prefix, *after, at_once));
    more = some.size() == at_once;
    if (more) after = some.back().arn;
    for (Resource& one : some) {
      if (!source_of.empty() && redrive_of(one.attributes).queue_arn != source_of) continue;
      page.resources.push_back(std::move(one));
    }
  }
  if (page.resources.size() > count) page.end_after(count);
  co_return std::move(page);
}

Reply add_tags(const Call& call) {
  const auto change = [&call](Resource& one) { return merge_tags(one.tags, call.texts("Tags")); };
  CO_TRY(co_await call.edit(change));
  co_return tagged(call);
}

Reply remove_tags(const Call& call) {
  const auto change = [&call](Resource& one) {
    for (const Json& key : call.input.value("TagKeys", Json::array())) {
      one.tags.erase(key.get<std::string>());
    }
    return Status();
  };
  CO_TRY(co_await call.edit(change));
  co_return tagged(call);
}

Reply list_tags(const Call& call) {
  Json result = Json::object();
  if (call.service == "sns") {
    result["Tags"] = Json::array();
    for (const auto& tag : call.resource.tags) {
      result["Tags"].push_back({{"Key", tag.first}, {"Value", tag.second}});
    }
  } else if (!call.resource.tags.empty()) {
    result["Tags"] = call.resource.tags;
  }
  co_return std::move(result);
}

}  // namespace strata::queues
