// Batches the lines of access logs, and names their files.
#include "objstore/api/s3/delivery/access_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/http_date.h"
#include "common/base/log.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::s3 {
namespace {

constexpr size_t kGatheredLogBytesMax = kMiB;
// A bucket's further files count as this much more, since they may keep old settings alive.
constexpr size_t kLogFileCostBytes = 8 * kKiB;
constexpr int kLogDeliveriesPerDay = 24 * 12;
constexpr Duration kLogIntervalMin = std::chrono::milliseconds(500);

}  // namespace

Result<std::vector<access::Grant>> grants_of_logs(const bucket_config::Logging& logging) {
  if (logging.grants.size() >= access::kGrantsMax) return bucket_config::malformed();
  std::vector<access::Grant> grants;
  for (const bucket_config::LogGrant& stated : logging.grants) {
    const std::optional<access::Permission> permission =
        access::parse_permission(stated.permission);
    if (!permission || (!stated.id.empty() && !stated.uri.empty()))
      return bucket_config::malformed();
    if (stated.id.empty() && stated.uri.empty()) {
      return Error(Code::kInvalidArgument, code::kUnresolvableGrant,
                   "The EmailAddress you provided does not match any account on record.");
    }
    const std::optional<access::Group> group = access::parse_group_uri(stated.uri);
    if (stated.id.empty() && !group) return invalid_argument("Invalid group uri");
    grants.push_back({{stated.id, group}, *permission});
  }
  return grants;
}

size_t AccessLog::append(const LoggedRequest& logged, const api::Bucket& bucket,
                         const CopySource* source) {
  if (!bucket.settings().logging) return 0;
  const io::WallTime now = service_.clock.wall_now();
  const io::WallTime day = std::chrono::floor<std::chrono::days>(now);
  const std::string line =
      access_record(logged, service_.directory.canonical_id(bucket.rules.owner), now, source);
  const MutexLock lock(mutex_);
  std::vector<File>& files = files_[bucket.info.name];
  if (files.empty() || files.back().day != day ||
      files.back().source.info.settings != bucket.info.settings) {
    if (!files.empty()) bytes_ += kLogFileCostBytes;
    files.push_back({bucket, day});
  }
  files.back().lines += line;
  return bytes_ += line.size();
}

async::Task<void> AccessLog::add(const LoggedRequest& logged, const api::Bucket& bucket) {
  size_t gathered = append(logged, bucket, nullptr);
  if (logged.operation != nullptr && logged.operation->header == "x-amz-copy-source") {
    const Result<CopySource> source =
        parse_copy_source(logged.parsed.headers().get("x-amz-copy-source"));
    if (source.ok()) {
      const Result<api::Bucket> found = co_await service_.find_bucket(source->bucket);
      if (found.ok()) gathered = std::max(gathered, append(logged, *found, &*source));
    }
  }
  if (gathered >= kGatheredLogBytesMax) (void)co_await flush(kGatheredLogBytesMax);
}

AccessLog::Files AccessLog::take(size_t bytes_min) {
  const MutexLock lock(mutex_);
  if (bytes_ < bytes_min) return {};
  bytes_ = 0;
  return std::exchange(files_, {});
}

async::Task<Status> AccessLog::discard() {
  const std::string all;
  const async::KeyMutex::Guard guard = co_await delivering_.lock(all);
  (void)take(0);
  co_return Status();
}

async::Task<Result<worker::Step>> AccessLog::flush(size_t bytes_min) {
  const std::string all;
  const async::KeyMutex::Guard guard = co_await delivering_.lock(all);
  worker::Step done{
      .wait = std::max<Duration>(service_.lifecycle_day / kLogDeliveriesPerDay, kLogIntervalMin)};
  worker::Progress pass;
  pass.unit = "files";
  pass.pass_started_ms = service_.clock.wall_now().time_since_epoch().count();
  const Files taken = take(bytes_min);
  for (const auto& of_bucket : taken) {
    for (const File& file : of_bucket.second) {
      const Status delivered = co_await deliver(file);
      done.bytes += file.lines.size();
      pass.total = ++pass.done;
      if (delivered.ok()) continue;
      ++pass.findings;
      pass.note = delivered.error().to_string();
      log::warning("access_log.lost", {{"bucket", of_bucket.first}, {"error", pass.note}});
    }
  }
  pass.pass_finished_ms = service_.clock.wall_now().time_since_epoch().count();
  const MutexLock lock(mutex_);
  shown_ = std::move(pass);
  co_return done;
}

std::string AccessLog::key_of(const File& file) {
  const bucket_config::Logging& logging = *file.source.settings().logging;
  const bool by_event = logging.keys == bucket_config::LogKeys::kByEventTime;
  std::string time = codec::format_iso8601(by_event ? file.day : service_.clock.wall_now());
  time.resize(time.find('.'));
  std::string folder = time.substr(0, time.find('T'));
  std::ranges::replace(folder, '-', '/');
  std::ranges::replace_if(time, [](char c) { return c == 'T' || c == ':'; }, '-');
  const std::string leaf = fmt::format("{}-{:016X}", time, random_.next_u64());
  if (logging.keys == bucket_config::LogKeys::kSimple) return logging.prefix + leaf;
  return fmt::format("{}{}/{}/{}/{}/{}", logging.prefix, file.source.rules.owner,
                     service_.region_of(file.source.info), file.source.info.name, folder, leaf);
}

async::Task<Status> AccessLog::deliver(const File& file) {
  const bucket_config::Logging& logging = *file.source.settings().logging;
  FileDelivery to{.principal = kLogServicePrincipal,
                  .source = file.source.rules,
                  .set_by = logging.set_by,
                  .bucket = logging.bucket,
                  .account = file.source.rules.owner};
  CO_TRY_ASSIGN(to.grants, grants_of_logs(logging));
  std::string key = key_of(file);
  Status delivered = co_await deliver_file(service_, to, std::move(key), "text/plain", file.lines);
  co_return delivered;
}

worker::Progress AccessLog::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::s3
