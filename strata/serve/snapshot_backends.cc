// Parses a repository's location, and opens the local or remote bucket.
#include "strata/serve/snapshot_backends.h"

#include <fmt/format.h>

#include "blockdev/volume/snapshot/s3_backend/s3_backend.h"
#include "common/base/mutex.h"
#include "common/base/strings.h"
#include "objstore/object/object_store.h"
#include "objstore/store/local/scrub/scrub.h"
#include "strata/snapshot_backend/object_store_backend.h"
#include "strata/snapshot_backend/s3_keys.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

constexpr std::string_view kBucketScheme = "s3://";

using BackendPtr = std::unique_ptr<repository::RepositoryBackend>;

// Tracks when the drives last reported new damage. They only count it, and do not know the affected
// objects. The scrub's count survives a restart.
class DamageWatch {
 public:
  DamageWatch(ObjectServer& objects, const io::Clock& clock) : objects_(objects), clock_(clock) {}

  [[nodiscard]] int64_t seen_ms() {
    if (objects_.drives() == nullptr) return 0;
    const MutexLock lock(mutex_);
    const store::StoreStatus status = objects_.status();
    const uint64_t findings = objects_.drives()->scrub().progress().findings;
    const bool unhealed = status.corrupt_found > std::max(found_, status.corrupt_healed);
    if (unhealed || findings > findings_) seen_ms_ = clock_.wall_now().time_since_epoch().count();
    found_ = status.corrupt_found;
    findings_ = findings;
    return seen_ms_;
  }

 private:
  ObjectServer& objects_;
  const io::Clock& clock_;
  Mutex mutex_;
  uint64_t found_ GUARDED_BY(mutex_) = 0;
  uint64_t findings_ GUARDED_BY(mutex_) = 0;
  int64_t seen_ms_ GUARDED_BY(mutex_) = 0;
};

Result<BackendPtr> bucket_backend(ObjectServer& objects, async::LoopThreads& loops,
                                  const std::string& region, std::string_view rest,
                                  const std::function<int64_t()>& damage) {
  if (rest.find_first_of("?#%") != std::string_view::npos) {
    return Error(Code::kInvalidArgument,
                 "a snapshot repository is 's3://BUCKET[/PREFIX]', without other characters");
  }
  std::string bucket(take_until(rest, '/'));
  std::string prefix(rest);
  if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
  TRY(object::check_bucket_name(bucket));
  return make_object_store_backend(objects.objects(), loops, std::move(bucket), std::move(prefix),
                                   region, "", damage);
}

}  // namespace

snapshot::SnapshotService::MakeBackend snapshot_backends(ObjectServer& objects,
                                                         async::LoopThreads& loops,
                                                         const io::Clock& clock,
                                                         std::string region) {
  const auto watch = std::make_shared<DamageWatch>(objects, clock);
  const std::function<int64_t()> damage = [watch] { return watch->seen_ms(); };
  return [&objects, &loops, &clock, damage,
          region = std::move(region)](const std::string& location) -> Result<BackendPtr> {
    if (location == snapshot::kOwnLocation) {
      return make_object_store_backend(objects.objects(), loops, kSnapshotBucket, "", region,
                                       kSystemAccount, damage);
    }
    if (location.starts_with(kBucketScheme) && location.find('?') != std::string::npos) {
      TRY_ASSIGN(s3_backend::S3Endpoint endpoint, s3_backend::parse_s3_endpoint(location));
      TRY_ASSIGN(endpoint.keys, find_s3_keys());
      endpoint.find_keys = find_s3_keys;
      return s3_backend::make_s3_backend(std::move(endpoint), clock);
    }
    if (location.starts_with(kBucketScheme)) {
      return bucket_backend(objects, loops, region,
                            std::string_view(location).substr(kBucketScheme.size()), damage);
    }
    return Error(Code::kInvalidArgument,
                 fmt::format("'{}' is no snapshot repository; give 's3://BUCKET[/PREFIX]', and "
                             "'?endpoint=http://HOST:PORT' for one elsewhere",
                             location));
  };
}

}  // namespace strata::app
