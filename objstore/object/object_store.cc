// ObjectStore's construction, metadata records and forwarding methods.
#include "objstore/object/object_store.h"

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
  return impl_->metadata_records->get(std::move(name));
}

async::Task<Status> ObjectStore::replace_metadata_record(std::string name,
                                                         std::optional<std::string> before,
                                                         std::string text) {
  if (text.size() > kBucketSettingBytesMax) co_return Error(Code::kTooLarge, "the document");
  auto swapping =
      impl_->metadata_records->swap(std::move(name), std::move(before), std::move(text));
  co_return co_await std::move(swapping);
}

async::Task<Status> ObjectStore::delete_bucket(std::string name, Markers markers) {
  return impl_->buckets.remove(std::move(name), markers);
}

}  // namespace strata::object
