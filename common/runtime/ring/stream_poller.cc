// Tries stream jobs without blocking, and retries them on epoll events.
#include "common/runtime/ring/stream_poller.h"

#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>

namespace strata::ring {
namespace {

constexpr int kEventsPerTurn = 256;
// Identifies the notifier in epoll events.
constexpr uint64_t kNotifierTag = UINT64_MAX;

uint32_t wanted_events(const Job& job) noexcept {
  switch (job.call) {
    case Job::Call::kPoll:
      return static_cast<uint32_t>(job.flags);
    case Job::Call::kSend:
    case Job::Call::kWrite:
      return EPOLLOUT;
    default:
      return EPOLLIN;
  }
}

// Whether the caller asked for EAGAIN instead of a wait.
bool gives_up(const Job& job) noexcept {
  const bool message = job.call == Job::Call::kReceive || job.call == Job::Call::kSend;
  return message && (job.flags & MSG_DONTWAIT) != 0;
}

bool receives(const Job& job) noexcept {
  return job.socket && (job.call == Job::Call::kReceive || job.call == Job::Call::kRead);
}

}  // namespace

Status StreamPoller::open() {
  epoll_ = UniqueFd(epoll_create1(EPOLL_CLOEXEC));
  if (!epoll_.valid()) return errno_error(errno, "epoll_create1");
  epoll_event event{};
  event.events = EPOLLIN | EPOLLET;
  event.data.u64 = kNotifierTag;
  if (epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, notifier_.fd(), &event) != 0) {
    return errno_error(errno, "epoll_ctl");
  }
  return {};
}

StreamPoller::Stream& StreamPoller::stream_of(int fd) {
  const auto index = static_cast<size_t>(fd);
  if (index >= streams_.size()) streams_.resize(std::max(index + 1, streams_.size() * 2));
  return streams_[index];
}

int32_t StreamPoller::attempt(Job& job, Stream* stream) noexcept {
  const int32_t result = try_stream(job);
  if (stream != nullptr && receives(job)) {
    stream->drained = result > 0 && static_cast<uint64_t>(result) < job.bytes();
  }
  return result;
}

void StreamPoller::begin(Job& job) noexcept {
  Stream* known = nullptr;
  if (job.fd >= 0 && static_cast<size_t>(job.fd) < streams_.size()) known = &streams_[job.fd];
  // After a receive that drained the socket, there is usually no new data yet. Earlier jobs are
  // served first.
  const bool expects_to_wait =
      known != nullptr && (!known->waiting.empty() || (known->drained && receives(job)));
  if (!expects_to_wait || gives_up(job)) {
    const int32_t result = attempt(job, known);
    if (result != -EAGAIN || gives_up(job)) return job.end(result, ended_);
  }
  Stream& stream = stream_of(job.fd);
  const bool afresh = stream.waiting.empty();
  job.stage = Job::Stage::kAtStream;
  stream.waiting.add(job);
  arm(job.fd, stream, afresh);
}

void StreamPoller::withdraw(Job& job) noexcept {
  stream_of(job.fd).waiting.remove(job);
}

// afresh: the descriptor may not be registered with epoll, or its one-shot event has fired.
void StreamPoller::arm(int fd, Stream& stream, bool afresh) noexcept {
  uint32_t wanted = 0;
  for (const Job* job = stream.waiting.first(); job != nullptr; job = job->next) {
    wanted |= wanted_events(*job);
  }
  if (!afresh && (stream.armed & wanted) == wanted) return;
  epoll_event event{};
  event.events = wanted | EPOLLONESHOT;
  event.data.u64 = static_cast<uint64_t>(fd);
  const int first = stream.known ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
  int failed = epoll_ctl(epoll_.get(), first, fd, &event);
  if (failed != 0 && (errno == ENOENT || errno == EEXIST)) {
    const int second = first == EPOLL_CTL_MOD ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
    failed = epoll_ctl(epoll_.get(), second, fd, &event);
  }
  const int error = errno;
  stream.known = failed == 0;
  stream.armed = wanted;
  if (failed == 0) return;
  // Out of memory or epoll watches, or the descriptor cannot be polled.
  while (Job* const job = stream.waiting.take()) job->end(-error, ended_);
}

void StreamPoller::became_ready(int fd, uint32_t events) noexcept {
  Stream& stream = stream_of(fd);
  stream.drained = false;
  Job* job = stream.waiting.first();
  while (job != nullptr) {
    Job* const following = job->next;
    if ((events & (wanted_events(*job) | EPOLLERR | EPOLLHUP)) != 0) {
      const int32_t result = attempt(*job, &stream);
      if (result != -EAGAIN) {
        stream.waiting.remove(*job);
        job->end(result, ended_);
      }
    }
    job = following;
  }
  if (!stream.waiting.empty()) arm(fd, stream, true);
}

int StreamPoller::wait_for_events(epoll_event* events, Deadline until) noexcept {
  Duration left{0};
  if (!until.is_never()) {
    // Compared before subtracting: a deadline far in the past must not wrap.
    const SteadyTime now = std::chrono::steady_clock::now();
    if (until.when() > now) left = until.when() - now;
  }
  if (!whole_milliseconds_) {
    constexpr int64_t kSecond = 1'000'000'000;
    const timespec wait{.tv_sec = left.count() / kSecond, .tv_nsec = left.count() % kSecond};
    // A raw system call: glibc has the function only from 2.35 on.
    const auto count =
        static_cast<int>(syscall(SYS_epoll_pwait2, epoll_.get(), events, kEventsPerTurn,
                                 until.is_never() ? nullptr : &wait, nullptr, 0));
    if (count >= 0 || (errno != ENOSYS && errno != EPERM)) return count;
    whole_milliseconds_ = true;  // before Linux 5.11, or refused by a container
  }
  constexpr std::chrono::milliseconds kLongest = std::chrono::hours(1);
  const auto wait = std::min(std::chrono::ceil<std::chrono::milliseconds>(left), kLongest);
  return epoll_wait(epoll_.get(), events, kEventsPerTurn,
                    until.is_never() ? -1 : static_cast<int>(wait.count()));
}

Status StreamPoller::wait(Deadline until, bool poll_only) noexcept {
  if (poll_only || !notifier_.begin_wait()) until = Deadline::at(SteadyTime::min());
  std::array<epoll_event, kEventsPerTurn> events;
  const int count = wait_for_events(events.data(), until);
  const int error = errno;
  notifier_.end_wait();
  if (count < 0 && error != EINTR) return errno_error(error, "epoll_wait");
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<size_t>(i)];
    if (event.data.u64 != kNotifierTag)
      became_ready(static_cast<int>(event.data.u64), event.events);
  }
  return {};
}

}  // namespace strata::ring
