// Numbers, publishes and expires job records.
#include "objstore/services/sessions/job_list.h"

#include <fmt/format.h>

#include <ranges>

#include "common/base/parse.h"

namespace strata::sessions {
namespace {

constexpr std::string_view kJobNames = "job/";
constexpr const char* kLastJobName = "last-job";
constexpr Backoff kEverySecond(std::chrono::seconds(1), std::chrono::seconds(1));

}  // namespace

JobList::~JobList() {
  writer_.stop();
  (void)write_own();  // else they count as lost
}

Result<uint64_t> JobList::add(const std::function<Status(uint64_t number)>& start) {
  uint64_t number = 0;
  const auto count = [&number](const std::optional<Record>& last) {
    number = (last ? parse_u64(last->text).value_or(0) : 0) + 1;
    return std::to_string(number);
  };
  TRY(loops_.run(kv_store_.update(kLastJobName, count)));
  const auto all_ended = [this] {
    const MutexLock writing(mutex_);
    return write_own().ok() && open_.empty();
  };
  const MutexLock lock(mutex_);
  TRY(writer_.retry("publish", kEverySecond, all_ended));
  TRY(start(number));
  open_.insert(number);
  // The job runs even if these fail; the next write catches up.
  (void)write_own();
  (void)loops_.run(read());
  return number;
}

Result<std::vector<Job>> JobList::list() {
  {
    const MutexLock lock(mutex_);
    TRY(write_own());
  }
  return loops_.run(read());
}

// Also deletes the jobs that are no longer kept.
async::Task<Result<std::vector<Job>>> JobList::read() {
  const std::string names(kJobNames);
  CO_TRY_ASSIGN(const std::vector<Record> records, co_await kv_store_.list(names));
  std::vector<Job> jobs;
  for (const Record& record : records | std::views::reverse) {
    if (record.text.empty()) continue;
    Job job{parse_u64(record.name.substr(names.size())).value_or(0),
            static_cast<JobState>(record.text.front()), record.text.substr(1)};
    if (job.state == JobState::kRunning && kv_store_.now() - record.written > kLostAfter) {
      job.state = JobState::kLost;
    }
    if (jobs.size() < kKeptMax || job.state == JobState::kRunning) {
      jobs.push_back(std::move(job));
    } else {
      (void)co_await kv_store_.remove(record);
    }
  }
  co_return std::move(jobs);
}

Status JobList::write_own() {
  if (open_.empty()) return {};
  std::set<uint64_t> running;
  for (const Job& job : own_()) {
    if (!open_.contains(job.number)) continue;
    TRY(loops_.run(kv_store_.set(fmt::format("{}{:016}", kJobNames, job.number),
                                 static_cast<char>(job.state) + job.text)));
    if (job.state == JobState::kRunning) running.insert(job.number);
  }
  open_ = std::move(running);
  return {};
}

}  // namespace strata::sessions
