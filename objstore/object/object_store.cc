// ObjectStore's construction, metadata records and forwarding methods.
#include "objstore/object/object_store.h"

#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

ObjectStore::ObjectStore(store::Store& store, const io::Clock& clock, RandomSource& random,
                         encryption::KeyRing* keys)
    : impl_(std::make_unique<Impl>(store, clock, random, keys)) {}

ObjectStore::~ObjectStore() = default;

Outbox& ObjectStore::outbox() noexcept {
  return impl_->buckets.outbox();
}

async::Task<Status> ObjectStore::create_bucket(CreateBucketRequest request) {
  return impl_->buckets.create(std::move(request));
}

async::Task<Status> ObjectStore::set_bucket_setting(std::string bucket, BucketSetting kind,
                                                    std::optional<std::string> document,
                                                    BucketCheck check) {
  return impl_->buckets.set(std::move(bucket), kind, std::move(document), std::move(check));
}

async::Task<Status> ObjectStore::set_bucket_owner(std::string name, std::string owner) {
  return impl_->buckets.set_owner(std::move(name), std::move(owner));
}

async::Task<Result<BucketInfo>> ObjectStore::bucket(std::string name) {
  return impl_->buckets.find(std::move(name));
}

async::Task<Result<std::vector<BucketInfo>>> ObjectStore::list_buckets() {
  return impl_->buckets.list();
}

async::Task<Result<std::optional<std::string>>> ObjectStore::metadata_record(std::string name) {
  std::string row_key = rows::metadata_record(name);
  std::string placement(rows::kMetadataPlacement);
  CO_TRY_ASSIGN(std::optional<store::Row> row,
                co_await impl_->store.get(std::move(placement), std::move(row_key)));
  if (!row) co_return std::optional<std::string>();
  co_return std::optional<std::string>(std::move(row->value));
}

async::Task<Status> ObjectStore::replace_metadata_record(std::string name,
                                                         std::optional<std::string> before,
                                                         std::string text) {
  if (text.size() > kBucketSettingBytesMax) co_return Error(Code::kTooLarge, "the document");
  store::Mutation mutation;
  mutation.placement = rows::kMetadataPlacement;
  const std::string row_key = rows::metadata_record(name);
  const async::KeyMutex::Guard alone = co_await impl_->keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const std::optional<store::Row> row,
                co_await impl_->read_row(mutation.placement, row_key, &mutation));
  if (row ? before != row->value : before.has_value()) {
    co_return Error(Code::kBusy, store::kReasonRaced, "the document was just changed; try again");
  }
  mutation.puts.push_back({row_key, std::move(text)});
  CO_TRY(co_await commit_without_event(impl_->store, std::move(mutation)));
  co_return Status();
}

async::Task<Status> ObjectStore::delete_bucket(std::string name, Markers markers) {
  return impl_->buckets.remove(std::move(name), markers);
}

}  // namespace strata::object
