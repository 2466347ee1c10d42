// Runs transfers: those of coroutines on a libcurl multi handle, blocking ones on pooled handles.
#include "common/net/http_client/http_client.h"

#include <fmt/format.h>
#include <pthread.h>

#include <algorithm>
#include <condition_variable>
#include <optional>
#include <thread>

#include "common/base/mutex.h"
#include "common/base/thread.h"
#include "common/base/thread_checker.h"
#include "common/net/http_client/transfer.h"
#include "common/runtime/async/completion.h"

namespace strata::http_client {
namespace {

constexpr long kKeptConnections = 64;
constexpr int kIdleWaitMs = 3600 * 1000;
constexpr std::chrono::seconds kStopGrace{2};
constexpr std::chrono::seconds kIdleConnectionMax{5};
constexpr size_t kIdleHandlesMax = 16;

// One request. It lives in the frame of the task that waits for it.
struct Job : Transfer {
  using Transfer::Transfer;
  async::Completion<Result<Reply>> done;
  const std::atomic<bool>* cancelled = nullptr;
};

}  // namespace

Status check_status(int status) {
  if (status / 100 == 2) return {};
  const std::string text = fmt::format("it answers with status {}", status);
  if (status / 100 == 3) return Error(Code::kIo, text + "; no redirect is followed");
  // 500 is what web frameworks send when the handler of one request throws.
  const bool unavailable = status == 408 || status == 429 || status > 501;
  return Error(Code::kIo, unavailable ? kReasonUnserved : kReasonRejected, text);
}

class HttpClient::Engine {
 public:
  Engine() = default;
  ~Engine() {
    stop();
    if (thread_.joinable()) thread_.join();
    if (multi_ != nullptr) libcurl().multi_cleanup(multi_);
  }
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  // After a success, the job's completion will be set.
  [[nodiscard]] Status submit(Job& job) {
    const MutexLock lock(mutex_);
    if (stopped_) return client_stopped();
    if (jobs_ == kPostsMax) return Error(Code::kBusy, "too many requests are under way");
    if (multi_ == nullptr) {
      multi_ = libcurl().multi_init();
      if (multi_ == nullptr) return Error(Code::kInternal, "libcurl cannot be started");
      libcurl().multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kKeptConnections);
    }
    if (!thread_.joinable()) {
      TRY_ASSIGN(thread_, start_thread("requests to other servers", [this] { run(); }));
    }
    ++jobs_;
    new_.push_back(&job);
    libcurl().multi_wakeup(multi_);
    return {};
  }

  // Runs on the caller's thread, so that bulk transfers use several cores.
  [[nodiscard]] Result<Reply> send(const Request& request) {
    TRY_ASSIGN(CurlHandle handle, take_handle());
    Transfer transfer(std::move(handle), request);
    transfer.must_abort = [this, began = std::chrono::steady_clock::now()] {
      const MutexLock lock(mutex_);
      if (stopped_ && std::chrono::steady_clock::now() > std::max(began, *stopped_) + kStopGrace) {
        aborted_ = true;
      }
      return aborted_;
    };
    TRY(transfer.prepare(authorities_));
    Result<Reply> reply = transfer.outcome(libcurl().easy_perform(transfer.handle.get()));
    // Drops the options, which point into the request; the connection stays.
    libcurl().easy_reset(transfer.handle.get());
    const MutexLock lock(mutex_);
    if (idle_.size() < kIdleHandlesMax) {
      idle_.push_back({std::move(transfer.handle), std::chrono::steady_clock::now()});
    }
    return reply;
  }

  void close_idle() {
    const SteadyTime limit = std::chrono::steady_clock::now() - kIdleConnectionMax;
    const MutexLock lock(mutex_);
    std::erase_if(idle_, [limit](const Idle& one) { return one.since < limit; });
  }

  [[nodiscard]] bool pause(Duration time) {
    UniqueLock lock(mutex_);
    return !stopping_.wait_for(lock, time,
                               [this]() REQUIRES(mutex_) { return stopped_.has_value(); });
  }

  void stop() {
    const MutexLock lock(mutex_);
    if (!stopped_) stopped_ = std::chrono::steady_clock::now();
    stopping_.notify_all();
    if (multi_ != nullptr) libcurl().multi_wakeup(multi_);
  }

  void wake() {
    const MutexLock lock(mutex_);
    if (multi_ != nullptr) libcurl().multi_wakeup(multi_);
  }

  [[nodiscard]] const std::string& ca_bundle() const { return authorities_; }

 private:
  // A handle of send(), with its connection.
  struct Idle {
    CurlHandle handle;
    SteadyTime since;
  };

  [[nodiscard]] Result<CurlHandle> take_handle() {
    const MutexLock lock(mutex_);
    if (aborted_) return client_stopped();
    if (idle_.empty()) return new_handle();
    CurlHandle handle = std::move(idle_.back().handle);
    idle_.pop_back();
    return handle;
  }

  // For the thread, which needs no lock: multi_ is set once, before the thread starts.
  [[nodiscard]] CURLM* multi() const NO_THREAD_SAFETY_ANALYSIS { return multi_; }

  void run() {
    own_thread_.check();
    (void)pthread_setname_np(pthread_self(), "post");
    while (take_new()) {
      finish_cancelled();
      int left = 0;
      libcurl().multi_perform(multi(), &left);
      while (const CURLMsg* const message = libcurl().multi_info_read(multi(), &left)) {
        const auto job = std::ranges::find(running_, message->easy_handle,
                                           [](const Job* one) { return one->handle.get(); });
        finish(**job, (*job)->outcome(message->data.result));
      }
      libcurl().multi_poll(multi(), nullptr, 0, kIdleWaitMs, nullptr);
    }
    while (!running_.empty()) finish(*running_.back(), client_stopped());
  }

  // False once it is stopped.
  bool take_new() REQUIRES(own_thread_) {
    UniqueLock lock(mutex_);
    const std::vector<Job*> taken = std::exchange(new_, {});
    const bool goes_on = !stopped_;
    lock.unlock();
    for (Job* const job : taken) {
      running_.push_back(job);
      if (libcurl().multi_add_handle(multi(), job->handle.get()) != CURLM_OK) {
        finish(*job, Error(Code::kBusy, "libcurl is out of memory"));
      }
    }
    return goes_on;
  }

  void finish_cancelled() REQUIRES(own_thread_) {
    for (size_t left = running_.size(); left > 0; --left) {
      Job& job = *running_[left - 1];
      if (job.cancelled == nullptr || !*job.cancelled) continue;
      finish(job, Error(Code::kClosed, "the request was cancelled"));
    }
  }

  void finish(Job& job, Result<Reply> reply) REQUIRES(own_thread_) {
    libcurl().multi_remove_handle(multi(), job.handle.get());
    job.handle.reset();
    std::erase(running_, &job);
    {
      const MutexLock lock(mutex_);
      --jobs_;
    }
    job.done.set(std::move(reply));
  }

  const std::string authorities_ = find_ca_bundle();
  Mutex mutex_;
  std::vector<Job*> new_ GUARDED_BY(mutex_);
  size_t jobs_ GUARDED_BY(mutex_) = 0;
  std::condition_variable stopping_;
  std::optional<SteadyTime> stopped_ GUARDED_BY(mutex_);
  bool aborted_ GUARDED_BY(mutex_) = false;  // a send() has outlasted kStopGrace
  std::vector<Idle> idle_ GUARDED_BY(mutex_);
  CURLM* multi_ GUARDED_BY(mutex_) = nullptr;
  ThreadChecker own_thread_;
  std::vector<Job*> running_ GUARDED_BY(own_thread_);
  std::thread thread_ GUARDED_BY(mutex_);
};

HttpClient::HttpClient() : engine_(std::make_unique<Engine>()) {}
HttpClient::~HttpClient() = default;

async::Task<Result<Reply>> HttpClient::post(Request request) {
  CO_TRY(parse_url(request.url));
  CO_TRY_ASSIGN(CurlHandle handle, new_handle());
#if CURL_AT_LEAST_VERSION(7, 87, 0)
  // Otherwise a hung DNS lookup blocks all other requests when it times out.
  libcurl().easy_setopt(handle.get(), CURLOPT_QUICK_EXIT, 1L);
#endif
  Job job(std::move(handle), request);
  job.cancelled = request.cancelled;
  CO_TRY(job.prepare(engine_->ca_bundle()));
  CO_TRY(engine_->submit(job));
  async::Completion<Result<Reply>>& done = job.done;
  co_return co_await done;
}

async::Task<Status> HttpClient::deliver(Request request) {
  CO_TRY_ASSIGN(const Reply reply, co_await post(std::move(request)));
  co_return check_status(reply.status);
}

void HttpClient::cancel(std::atomic<bool>& flag) {
  flag = true;
  engine_->wake();
}

Result<Reply> HttpClient::send(const Request& request) {
  return engine_->send(request);
}

bool HttpClient::pause(Duration time) {
  return engine_->pause(time);
}

void HttpClient::close_idle() {
  engine_->close_idle();
}

void HttpClient::stop() {
  engine_->stop();
}

}  // namespace strata::http_client
