// AccessLog: gathers the lines of buckets with access logging in memory, and is the worker that
// delivers them. As on AWS, delivery is best effort: a crash loses what has gathered.
//
// Thread rule: tasks on any loop; step() from any number of threads that may block.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/delivery/access_record.h"

namespace strata::s3 {

// MalformedXML, InvalidArgument or UnresolvableGrantByEmailAddress.
[[nodiscard]] Result<std::vector<access::Grant>> grants_of_logs(
    const bucket_config::Logging& logging);

class AccessLog final : public worker::Worker {
 public:
  using RunOnLoop = std::function<Result<worker::Step>(async::Task<Result<worker::Step>>)>;

  // Service and random outlive this; random is safe from any thread.
  AccessLog(const Service& service, RandomSource& random, RunOnLoop run)
      : service_(service), random_(random), run_(std::move(run)) {}

  // Logs the request in its bucket and in the source of a copy, if they have logging. Once a MiB
  // has gathered, it also delivers that, which bounds the memory. The arguments outlive the task.
  [[nodiscard]] async::Task<void> add(const LoggedRequest& logged, const api::Bucket& bucket);
  // Waits for a delivery in flight, and forgets all other lines.
  [[nodiscard]] async::Task<Status> discard();

  [[nodiscard]] std::string_view name() const noexcept override { return "access-logs"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "delivers the access logs of buckets";
  }
  [[nodiscard]] Result<worker::Step> step() override { return run_(flush(0)); }
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  // The lines of one bucket, configuration and day.
  struct File {
    api::Bucket source{};
    io::WallTime day{};
    std::string lines{};
  };
  using Files = std::map<std::string, std::vector<File>>;  // by bucket

  // Returns the bytes that have gathered in all.
  size_t append(const LoggedRequest& logged, const api::Bucket& bucket, const CopySource* source);
  [[nodiscard]] Files take(size_t bytes_min);
  [[nodiscard]] async::Task<Result<worker::Step>> flush(size_t bytes_min);
  [[nodiscard]] async::Task<Status> deliver(const File& file);
  [[nodiscard]] std::string key_of(const File& file);

  const Service& service_;
  RandomSource& random_;
  const RunOnLoop run_;
  async::KeyMutex delivering_{1};

  mutable Mutex mutex_;
  Files files_ GUARDED_BY(mutex_);
  size_t bytes_ GUARDED_BY(mutex_) = 0;
  worker::Progress shown_ GUARDED_BY(mutex_);
};

}  // namespace strata::s3
