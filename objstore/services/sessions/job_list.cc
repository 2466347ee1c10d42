// Numbers, publishes and expires job records.
#include "objstore/services/sessions/job_list.h"

#include <fmt/format.h>

#include <ranges>

#include "common/base/parse.h"
#include "common/base/thread.h"

namespace strata::sessions {
namespace {

constexpr std::string_view kJobNames = "job/";
constexpr const char* kLastJobName = "last-job";
constexpr std::chrono::seconds kJobsWrittenEvery{1};

}  // namespace

JobList::~JobList() {
  {
    const MutexLock lock(mutex_);
    ending_ = true;
  }
  ended_.notify_all();
  if (writer_.joinable()) writer_.join();
  (void)write_own();  // else they count as lost
}

async::Task<Result<uint64_t>> JobList::next_number() {
  const std::string name = kLastJobName;
  for (int attempt = 0; attempt < kSwapsMax; ++attempt) {
    CO_TRY_ASSIGN(const std::optional<Record> last, co_await kv_store_.find(name));
    const uint64_t number = (last ? parse_u64(last->text).value_or(0) : 0) + 1;
    const std::optional<std::string> text = std::to_string(number);
    CO_TRY_ASSIGN(const bool taken, co_await kv_store_.swap(name, last, text));
    if (taken) co_return number;
  }
  co_return too_many_swaps();
}

Result<uint64_t> JobList::add(const std::function<Status(uint64_t number)>& start) {
  TRY_ASSIGN(const uint64_t number, loops_.run(next_number()));
  const MutexLock lock(mutex_);
  if (!writer_.joinable()) {
    TRY_ASSIGN(writer_, start_thread("the console's jobs", [this] { keep_writing(); }));
  }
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
  const std::optional<std::string> nothing;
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
      const std::optional<Record> seen = record;
      (void)co_await kv_store_.swap(record.name, seen, nothing);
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

void JobList::keep_writing() {
  UniqueLock lock(mutex_);
  while (!ended_.wait_for(lock, kJobsWrittenEvery, [this]() REQUIRES(mutex_) { return ending_; })) {
    (void)write_own();
  }
}

}  // namespace strata::sessions
