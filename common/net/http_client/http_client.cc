// Parses URLs and runs HttpClient's requests on a libcurl multi handle.
#include "common/net/http_client/http_client.h"

#include <fmt/format.h>
#include <pthread.h>

#include <algorithm>
#include <array>
#include <thread>

#include "common/base/mutex.h"
#include "common/base/parse.h"
#include "common/base/thread.h"
#include "common/base/thread_checker.h"
#include "common/net/http_client/curl_util.h"
#include "common/runtime/async/completion.h"

namespace strata::http_client {
namespace {

constexpr long kConnectSeconds = 5;
constexpr long kKeptConnections = 64;
constexpr int kIdleWaitMs = 3600 * 1000;

using ParsedUrl = std::unique_ptr<CURLU, void (*)(CURLU*)>;

// Empty where the address has no such part.
std::string url_part(const ParsedUrl& url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url.get(), part, &text, 0) != CURLUE_OK) return {};
  std::string copy = text;
  curl_free(text);
  return copy;
}

bool names_this_machine(const Url& url) {
  Result<HostPort> address = parse_host_port(url.host);
  if (!address.ok()) address = parse_host_port(url.host + ":1");
  return address.ok() && address->is_loopback();
}

Error client_stopped() {
  return {Code::kClosed, "the server stops"};
}

// One request. It lives in the frame of the task that waits for it.
struct Job {
  CurlHandle handle;
  CurlHeaders headers;
  std::array<char, CURL_ERROR_SIZE> detail{};
  std::string body{};
  bool cut = false;
  async::Completion<Result<Reply>> done{};

  static size_t on_body(char* data, size_t /*one*/, size_t bytes, void* user) {
    Job& self = *static_cast<Job*>(user);
    self.cut = bytes > kReplyBytesMax - self.body.size();
    if (self.cut) return 0;
    self.body.append(data, bytes);
    return bytes;
  }

  // The request outlives the job.
  void prepare(const Request& request) {
    CURL* const curl = handle.get();
    curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.c_str());
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, static_cast<long>(kPostTimeMax.count()));
#if CURL_AT_LEAST_VERSION(7, 87, 0)
    // Otherwise a hung DNS lookup blocks all other requests when it times out.
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
#endif
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, detail.data());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
    if (!request.client_certificate.empty()) {
      curl_easy_setopt(curl, CURLOPT_SSLCERT, request.client_certificate.c_str());
    }
    if (!request.client_key.empty()) {
      curl_easy_setopt(curl, CURLOPT_SSLKEY, request.client_key.c_str());
    }
  }

  [[nodiscard]] Result<Reply> outcome(CURLcode code) {
    if (code != CURLE_OK && !cut) return transfer_error(code, detail.data());
    long status = 0;
    curl_easy_getinfo(handle.get(), CURLINFO_RESPONSE_CODE, &status);
    return Reply{static_cast<int>(status), std::move(body)};
  }
};

}  // namespace

Result<Url> parse_url(std::string_view text) {
  const ParsedUrl url(curl_url(), curl_url_cleanup);
  const bool parsed =
      url && text.size() <= kUrlBytesMax && text.find('\0') == std::string_view::npos &&
      curl_url_set(url.get(), CURLUPART_URL, std::string(text).c_str(), 0) == CURLUE_OK;
  const std::string scheme = parsed ? url_part(url, CURLUPART_SCHEME) : "";
  if (scheme != "http" && scheme != "https") {
    return Error(Code::kInvalidArgument,
                 "the address is not of the form http://HOST[:PORT][/PATH] or https://...");
  }
  const std::string port = url_part(url, CURLUPART_PORT);
  return Url{.tls = scheme == "https",
             .host = url_part(url, CURLUPART_HOST) + (port.empty() ? "" : ":" + port),
             .path = url_part(url, CURLUPART_PATH),
             .query = url_part(url, CURLUPART_QUERY)};
}

class HttpClient::Engine {
 public:
  Engine() = default;
  ~Engine() {
    stop();
    if (thread_.joinable()) thread_.join();
    if (multi_ != nullptr) curl_multi_cleanup(multi_);
  }
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  // After a success, the job's completion will be set.
  [[nodiscard]] Status submit(Job& job) {
    const MutexLock lock(mutex_);
    if (stopped_) return client_stopped();
    if (jobs_ == kPostsMax) return Error(Code::kBusy, "too many requests are under way");
    if (multi_ == nullptr) {
      multi_ = curl_multi_init();
      if (multi_ == nullptr) return Error(Code::kInternal, "libcurl cannot be started");
      curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kKeptConnections);
    }
    if (!thread_.joinable()) {
      TRY_ASSIGN(thread_, start_thread("requests to other servers", [this] { run(); }));
    }
    ++jobs_;
    new_.push_back(&job);
    curl_multi_wakeup(multi_);
    return {};
  }

  void stop() {
    const MutexLock lock(mutex_);
    stopped_ = true;
    if (multi_ != nullptr) curl_multi_wakeup(multi_);
  }

  [[nodiscard]] const std::string& ca_bundle() const { return authorities_; }

 private:
  // For the thread, which needs no lock: multi_ is set once, before the thread starts.
  [[nodiscard]] CURLM* multi() const NO_THREAD_SAFETY_ANALYSIS { return multi_; }

  void run() {
    own_thread_.check();
    (void)pthread_setname_np(pthread_self(), "post");
    while (take_new()) {
      int left = 0;
      curl_multi_perform(multi(), &left);
      while (const CURLMsg* const message = curl_multi_info_read(multi(), &left)) {
        const auto job = std::ranges::find(running_, message->easy_handle,
                                           [](const Job* one) { return one->handle.get(); });
        finish(**job, (*job)->outcome(message->data.result));
      }
      curl_multi_poll(multi(), nullptr, 0, kIdleWaitMs, nullptr);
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
      if (curl_multi_add_handle(multi(), job->handle.get()) != CURLM_OK) {
        finish(*job, Error(Code::kBusy, "libcurl is out of memory"));
      }
    }
    return goes_on;
  }

  void finish(Job& job, Result<Reply> reply) REQUIRES(own_thread_) {
    curl_multi_remove_handle(multi(), job.handle.get());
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
  bool stopped_ GUARDED_BY(mutex_) = false;
  CURLM* multi_ GUARDED_BY(mutex_) = nullptr;
  ThreadChecker own_thread_;
  std::vector<Job*> running_ GUARDED_BY(own_thread_);
  std::thread thread_ GUARDED_BY(mutex_);
};

HttpClient::HttpClient() : engine_(std::make_unique<Engine>()) {}
HttpClient::~HttpClient() = default;

async::Task<Result<Reply>> HttpClient::post(Request request) {
  CO_TRY_ASSIGN(const Url url, parse_url(request.url));
  CO_TRY_ASSIGN(CurlHandle handle, new_handle());
  CO_TRY_ASSIGN(CurlHeaders headers, header_list(request.headers));
  set_common_options(handle.get(), engine_->ca_bundle(), url.tls, names_this_machine(url));
  Job job{.handle = std::move(handle), .headers = std::move(headers)};
  job.prepare(request);
  CO_TRY(engine_->submit(job));
  async::Completion<Result<Reply>>& done = job.done;
  co_return co_await done;
}

async::Task<Status> HttpClient::deliver(Request request) {
  CO_TRY_ASSIGN(const Reply reply, co_await post(std::move(request)));
  if (reply.status / 100 == 2) co_return Status();
  co_return Error(Code::kIo,
                  fmt::format("it answers with status {}{}", reply.status,
                              reply.status / 100 == 3 ? "; no redirect is followed" : ""));
}

void HttpClient::stop() {
  engine_->stop();
}

}  // namespace strata::http_client
