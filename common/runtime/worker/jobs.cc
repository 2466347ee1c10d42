// Jobs: starts, cancels and joins the job threads.
#include "common/runtime/worker/jobs.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"

namespace strata::worker {

Result<uint64_t> Jobs::begin(std::string what, Work work) {
  const MutexLock lock(mutex_);
  if (stopping_) return Error(Code::kClosed, "the server stops");
  const auto running = std::count_if(
      jobs_.begin(), jobs_.end(),
      [](const auto& one) REQUIRES(&Jobs::mutex_) { return !one.second.end.has_value(); });
  if (static_cast<size_t>(running) >= kJobsMax) {
    return Error(Code::kBusy, fmt::format("{} jobs are under way already; wait for one", kJobsMax));
  }
  for (auto at = jobs_.begin(); at != jobs_.end() && jobs_.size() >= kEndedJobsKept;) {
    at = at->second.end ? jobs_.erase(at) : std::next(at);
  }
  const uint64_t id = ++last_id_;
  Job& job = jobs_.try_emplace(id, id, std::move(what)).first->second;
  const Status begun = job.thread.post([this, &job, work = std::move(work)] {
    Result<std::string> end = work(job.progress);
    if (!end.ok()) {
      log::warning(failure_event_, {{"job", job.what}, {"error", end.error().to_string()}});
    }
    const MutexLock ended(mutex_);
    job.end = std::move(end);
  });
  if (begun.ok()) return id;
  jobs_.erase(id);
  return begun.error();
}

Result<JobStatus> Jobs::show(uint64_t id) const {
  const MutexLock lock(mutex_);
  const auto found = jobs_.find(id);
  if (found == jobs_.end()) return Error(Code::kNotFound, fmt::format("there is no job {}", id));
  return status_of(found->second);
}

std::optional<JobStatus> Jobs::find_running(const std::string& what) const {
  const MutexLock lock(mutex_);
  for (const auto& [id, job] : jobs_) {
    if (!job.end && job.what == what) return status_of(job);
  }
  return std::nullopt;
}

Status Jobs::check_idle() const {
  const MutexLock lock(mutex_);
  for (const auto& [id, job] : jobs_) {
    if (!job.end)
      return Error(Code::kBusy, "the job '" + job.what + "' is running; wait for its end");
  }
  return {};
}

JobStatus Jobs::status_of(const Job& job) const {
  JobStatus out;
  out.id = job.id;
  out.what = job.what;
  out.done_bytes = job.progress.done_bytes.load();
  out.total_bytes = job.progress.total_bytes.load();
  out.instant = job.progress.instant.load();
  out.ended = job.end.has_value();
  if (!out.ended) return out;
  out.failed = !job.end->ok();
  out.message = out.failed ? job.end->error().message : job.end->value();
  if (out.failed) out.code = job.end->error().code;
  return out;
}

Status Jobs::cancel(uint64_t id) {
  const MutexLock lock(mutex_);
  const auto found = jobs_.find(id);
  if (found == jobs_.end()) return Error(Code::kNotFound, fmt::format("there is no job {}", id));
  found->second.progress.cancelled.store(true);
  return {};
}

void Jobs::clear() {
  std::map<uint64_t, Job> all;  // waits for them once the lock is released
  const MutexLock lock(mutex_);
  if (stopping_) return;  // stop() is waiting for them
  all.swap(jobs_);
  for (auto& [id, job] : all) job.progress.cancelled.store(true);
}

void Jobs::stop() {
  const MutexLock lock(mutex_);
  stopping_ = true;  // jobs_ no longer changes
  for (auto& [id, job] : jobs_) job.progress.cancelled.store(true);
  for (auto& [id, job] : jobs_) {
    const MutexUnlock unlocked(mutex_);
    job.thread.stop();
  }
}

}  // namespace strata::worker
