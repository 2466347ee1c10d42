// Delivers bucket events to built-in queues and topics.
#include "objstore/api/sqs_sns/event_targets.h"

#include <map>

#include "objstore/api/sqs_sns/fan_out.h"
#include "objstore/api/sqs_sns/permission.h"
#include "objstore/api/sqs_sns/queue_encryption.h"
#include "objstore/services/events/dispatcher.h"

namespace strata::queues {
namespace {

constexpr const char* kS3Principal = "s3.amazonaws.com";

class BuiltInTarget final : public events::Target {
 public:
  BuiltInTarget(const Deps& deps, Arn arn) : deps_(deps), arn_(std::move(arn)) {}

  async::Task<Status> check(std::string bucket, std::string owner) override {
    CO_TRY(co_await find_destination(deps_, arn_.text(), source_of(bucket, owner)));
    co_return Status();
  }

  async::Task<Result<bool>> is_missing() override {
    CO_TRY_ASSIGN(const auto found, co_await deps_.catalog.find_confirmed(arn_.text()));
    co_return !found;
  }

  async::Task<events::Delivered> deliver(std::span<const events::Notice> notices) override {
    events::Delivered done{.taken = notices.size()};
    const Status sent = co_await take(notices, done.refused);
    if (sent.ok()) co_return std::move(done);
    // A full subscriber refuses only the events that pass its filter.
    const bool by_subscriber = arn_.service == "sns" && sent.error().reason == kQueueFull;
    const events::Blame blame = by_subscriber ? events::Blame::kRequest : events::Blame::kTarget;
    co_return events::Delivered{.failure = sent, .blame = blame};
  }

  [[nodiscard]] bool has_retention() const override { return true; }

 private:
  [[nodiscard]] Source source_of(const std::string& bucket, const std::string& owner) const {
    return {kS3Principal, "arn:" + std::string(partition_of(arn_.region)) + ":s3:::" + bucket,
            owner.empty() ? deps_.owner_account : owner};
  }

  // Delivers the notices that the policy allows, in one commit per queue.
  async::Task<Status> take(std::span<const events::Notice> notices,
                           std::map<size_t, Error>& refused) {
    Resource destination;
    std::map<std::pair<std::string, std::string>, Status> allowed;  // by bucket and owner
    std::vector<Message> messages;
    for (const events::Notice& notice : notices) {
      const events::Event& event = notice.event;
      const auto source = allowed.try_emplace({event.bucket, event.bucket_owner});
      Status& permission = source.first->second;
      if (source.second) {
        Result<Resource> found = co_await find_destination(
            deps_, arn_.text(), source_of(event.bucket, event.bucket_owner));
        if (!found.ok() && found.error().code == Code::kPermissionDenied) {
          permission = found.error();
        } else {
          CO_TRY_ASSIGN(destination, std::move(found));
        }
      }
      if (!permission.ok()) {
        refused.emplace(messages.size() + refused.size(), permission.error());
        continue;
      }
      CO_TRY_ASSIGN(events::Payload payload, deps_.hub.formats.render(notice));
      messages.push_back(for_queue(deps_, destination, std::move(payload.body), kS3Principal));
      if (!event.cause.trace_header.empty()) {
        messages.back().system[kTraceAttribute] = event.cause.trace_header;
      }
    }
    if (messages.empty()) co_return Status();
    if (arn_.service == "sqs") {
      CO_TRY(co_await send_to_queue(deps_, destination, messages));
      co_return Status();
    }
    std::vector<Publication> publications;
    publications.reserve(messages.size());
    for (Message& one : messages)
      publications.push_back({std::move(one), "Amazon S3 Notification"});
    CO_TRY(co_await fan_out(deps_, destination, publications));
    co_return Status();
  }

  const Deps& deps_;
  const Arn arn_;
};

}  // namespace

void add_event_targets(const Deps& deps) {
  using Found = Result<std::shared_ptr<events::Target>>;
  for (const char* const service : {"sqs", "sns"}) {
    deps.hub.targets.add(service, [&deps, service](std::string_view text) -> Found {
      std::optional<Arn> arn = Arn::parse(text, service);
      if (!arn || !arn->subscription.empty()) {
        return Error(Code::kInvalidArgument,
                     clipped(text) + " is not the ARN of a standard queue or topic");
      }
      return {std::make_shared<BuiltInTarget>(deps, std::move(*arn))};
    });
  }
}

async::Task<Status> drop_orphaned_events(const Deps& deps, const Arn& arn, events::Orphans which) {
  CHECK(deps.hub.dispatcher != nullptr, "events are set up before requests are served");
  return deps.hub.dispatcher->drop_orphans(arn.service + ":" + arn.text(), which);
}

}  // namespace strata::queues
