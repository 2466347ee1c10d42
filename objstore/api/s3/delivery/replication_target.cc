// Authorizes the replication of one version, and chooses the replica's owner, class and key.
#include "objstore/api/s3/delivery/replication_target.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "common/base/log.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/object/bucket_replicas.h"
#include "objstore/object/outbox.h"
#include "objstore/object/replication_marks.h"

namespace strata::s3 {
namespace {

// After this long a batch ends, so that its progress is stored and its lease checked.
constexpr Duration kReplicationTurn = std::chrono::seconds(1);
constexpr Duration kReplicationPollInterval = std::chrono::milliseconds(2);

// One version on its way to one bucket.
struct ReplicaPlanner {
  const Service& service;
  const object::ReplicationOrder& order;
  const object::ObjectInfo& version;
  const api::Bucket& source;
  const api::Bucket& target;
  const access::Caller& role;

  [[nodiscard]] Result<access::Decision> ask(const access::Caller& who, const api::Bucket& bucket,
                                             std::string_view action,
                                             const api::ConditionValues* stated = nullptr) const {
    return api::decide(delivery_requester(service, who),
                       {bucket.rules, action, version.key, version.version_id, stated},
                       &bucket == &source ? &version.extras : nullptr);
  }

  [[nodiscard]] Status need(const access::Caller& who, const api::Bucket& bucket,
                            std::string_view action,
                            const api::ConditionValues* stated = nullptr) const {
    TRY_ASSIGN(const access::Decision decision, ask(who, bucket, action, stated));
    if (decision.allowed) return {};
    return Error(Code::kPermissionDenied,
                 fmt::format("{} in {} for {} is {}", action, bucket.rules.name, who.principal->arn,
                             decision.explain()));
  }

  [[nodiscard]] Status check_reading(bool has_kms_key) const {
    if (!version.extras.owner.empty() && !version.delete_marker &&
        source.rules.access->acls_count()) {
      const std::string& account = source.rules.owner;
      TRY(need(access::Caller::root(account, service.directory.canonical_id(account)), source,
               "s3:GetObjectVersion"));
    }
    if (version.extras.retention) TRY(need(role, source, "s3:GetObjectRetention"));
    if (version.extras.legal_hold) TRY(need(role, source, "s3:GetObjectLegalHold"));
    Status allowed = need(role, source, "s3:GetObjectVersionForReplication");
    if (allowed.ok() || has_kms_key || !need(role, source, "s3:GetObjectVersion").ok())
      return allowed;
    return version.extras.tags.empty() ? Status()
                                       : need(role, source, "s3:GetObjectVersionTagging");
  }

  [[nodiscard]] Result<std::optional<encryption::Choice>> choose_key(
      const std::optional<encryption::Envelope>& envelope) const {
    if (!envelope) return bucket_config::default_choice(service.key_context(), target.settings());
    encryption::Choice choice;
    choice.method = envelope->method;
    if (choice.method == encryption::Method::kKms) {
      const std::string& id = order.kms_key.empty() ? envelope->key_text : order.kms_key;
      TRY_ASSIGN(choice, bucket_config::kms_choice(service.key_context(), id));
      choice.bucket_key = target.settings().encryption && target.settings().encryption->bucket_key;
    }
    return bucket_config::permitted_choice(target.settings(), std::move(choice));
  }

  [[nodiscard]] Status choose_owner(object::Extras& extras) const {
    if (!target.rules.access->acls_count()) return {};
    if (order.changes_owner) return need(role, target, "s3:ObjectOwnerOverrideToBucketOwner");
    const bool has_acls = source.rules.access->acls_count();
    const std::string& writer = version.extras.owner;
    const std::string& owner = has_acls && !writer.empty() ? writer : source.rules.owner;
    extras.owner = api::owner_of_new(target.rules, owner);
    if (!has_acls) return {};
    if (version.extras.acl.empty()) {
      // An empty list would leave an existing replica its grants.
      extras.acl = access::encode_acl(access::private_acl(service.directory.canonical_id(owner)));
      return {};
    }
    TRY_ASSIGN(const access::Acl acl, access::decode_acl(version.extras.acl));
    if (target.rules.access->block.block_public_acls && access::is_public(acl)) {
      return Error(Code::kPermissionDenied, "the destination blocks public access control lists");
    }
    extras.acl = version.extras.acl;
    return {};
  }

  [[nodiscard]] Result<object::ReplicaRequest> plan() const {
    std::optional<encryption::Envelope> envelope;
    if (!version.extras.encryption.empty()) {
      TRY_ASSIGN(envelope, encryption::decode_envelope(version.extras.encryption));
    }
    TRY(check_reading(envelope && envelope->method == encryption::Method::kKms));
    object::ReplicaRequest request{.source = {source.rules.name, version.key, version.version_id},
                                   .etag = version.etag,
                                   .bucket = order.bucket,
                                   .attributes = version.attributes,
                                   .only_update = version.extras.replication->is_replica};
    TRY(choose_owner(request.extras));
    if (version.delete_marker) {
      TRY(need(role, target, "s3:ReplicateDelete"));
      return request;
    }
    if (!order.storage_class.empty()) {
      request.attributes.storage_class =
          order.storage_class == "STANDARD" ? "" : order.storage_class;
    }
    TRY_ASSIGN(request.encryption, choose_key(envelope));
    const api::ConditionValues stated = encryption_terms(request.encryption);
    TRY(need(role, target, "s3:ReplicateObject", &stated));
    // s3:ReplicateObject covers the tags, unless a policy denies them.
    TRY_ASSIGN(const access::Decision tags, ask(role, target, "s3:ReplicateTags", &stated));
    if (tags.allowed || tags.policy.empty()) request.extras.tags = version.extras.tags;
    request.extras.retention = version.extras.retention;
    request.extras.legal_hold = version.extras.legal_hold;
    return request;
  }
};

class ReplicationTarget final : public events::Target {
 public:
  explicit ReplicationTarget(const Service& service)
      : service_(service), replicas_(service.store) {}

  async::Task<events::Delivered> deliver(std::span<const events::Notice> notices) override {
    events::Delivered done{.blame = events::Blame::kUnknown};
    const Deadline turn = Deadline::after(kReplicationTurn);
    for (const events::Notice& notice : notices) {
      const auto attempt = [&] { return replicate(notice); };
      done.failure = co_await records::retry_on_race(attempt);
      if (!done.failure.ok()) break;
      ++done.taken;
      if (interrupted_ || turn.passed(std::chrono::steady_clock::now())) break;
    }
    co_return std::move(done);
  }

  void interrupt() override { interrupted_ = true; }

 private:
  // Takes the version as it is now, so the order of its events does not matter.
  async::Task<Status> replicate(const events::Notice& notice) {
    const object::ReplicationOrder order = object::replication_order_in(notice.subscription);
    const object::VersionName name{notice.event.bucket, notice.event.object.key,
                                   notice.event.object.version_id};
    const Result<object::ObjectInfo> version = co_await service_.store.describe(name);
    if (!version.ok()) {
      co_return version.error().code == Code::kNotFound ? Status() : Status(version.error());
    }
    if (!object::awaits_replication(version->extras, order.bucket)) co_return Status();
    object::ReplicaProgress outcome = *std::ranges::find(
        version->extras.replication->destinations, order.bucket, &object::ReplicaProgress::bucket);
    outcome.stage = object::ReplicaProgress::Stage::kCompleted;
    const Status written = co_await write(order, name.bucket, *version);
    if (!written.ok()) {
      // Retrying a damaged version would hold up the key's later ones.
      const bool damaged = written.error().code == Code::kCorrupt;
      if (!damaged && !is_lasting_failure(written.error())) co_return written;
      outcome.stage = object::ReplicaProgress::Stage::kFailed;
      log::warning("replication.failed", {{"bucket", name.bucket},
                                          {"key", name.key},
                                          {"destination", order.bucket},
                                          {"error", written.error().to_string()}});
    }
    Status recorded = co_await replicas_.record(name, outcome);
    co_return recorded;
  }

  async::Task<Status> write(const object::ReplicationOrder& order, const std::string& bucket,
                            const object::ObjectInfo& version) {
    CO_TRY_ASSIGN(const api::Bucket source, co_await service_.find_bucket(bucket));
    CO_TRY_ASSIGN(const api::Bucket target,
                  co_await find_delivery_bucket(service_, order.bucket, order.account));
    CO_TRY_ASSIGN(const access::Caller role,
                  assume_replication_role(service_, source.rules, order.role, order.set_by));
    const ReplicaPlanner planner{service_, order, version, source, target, role};
    CO_TRY_ASSIGN(object::ReplicaRequest request, planner.plan());
    request.cancelled = &interrupted_;
    Status written = co_await replicas_.write(request);
    co_return written;
  }

  const Service& service_;
  object::BucketReplicas replicas_;
  std::atomic<bool> interrupted_{false};  // each batch has a target of its own
};

}  // namespace

void add_replication_target(events::Hub& hub, const Service& service) {
  hub.targets.add(std::string(object::kReplicationScheme), [&service](std::string_view) {
    return std::shared_ptr<events::Target>(std::make_shared<ReplicationTarget>(service));
  });
}

void await_replication(const events::Hub& hub, Deadline deadline) {
  const auto waits = [](const auto& target) {
    return target.first.starts_with(object::kReplicationScheme) && target.second.waiting != 0;
  };
  while (std::ranges::any_of(hub.outbox.backlogs(), waits) &&
         !deadline.passed(std::chrono::steady_clock::now())) {
    std::this_thread::sleep_for(kReplicationPollInterval);
  }
}

}  // namespace strata::s3
