// StreamPoller: runs the epoll engine's jobs on sockets, pipes and other streams when their
// descriptors become ready.
//
// Every call is non-blocking, whatever the descriptor's flags. epoll only signals when to retry, so
// spurious events are harmless. Descriptors are armed anew for each event (EPOLLONESHOT), because
// they are closed and their numbers reused without notice to the ring.
//
// Thread rule: the ring's thread.
#pragma once

#include <cstdint>
#include <vector>

#include "common/runtime/ring/epoll_job.h"

struct epoll_event;

namespace strata::ring {

class StreamPoller {
 public:
  // Completed jobs are appended to `ended`.
  StreamPoller(Notifier& notifier, JobList& ended) : notifier_(notifier), ended_(ended) {}
  [[nodiscard]] Status open();

  // Does the job now, or when its descriptor is ready.
  void begin(Job& job) noexcept;
  // Removes a waiting job and returns it to the caller.
  void withdraw(Job& job) noexcept;
  // Waits until a job ends, the notifier fires or the deadline passes. With `poll_only` it does not
  // wait.
  [[nodiscard]] Status wait(Deadline until, bool poll_only) noexcept;

 private:
  struct Stream {
    JobList waiting;
    uint32_t armed = 0;    // the events registered with epoll while jobs wait
    bool known = false;    // added to epoll earlier; a close may have removed it since
    bool drained = false;  // the last receive took all there was
  };

  [[nodiscard]] Stream& stream_of(int fd);
  [[nodiscard]] int32_t attempt(Job& job, Stream* stream) noexcept;
  void arm(int fd, Stream& stream, bool afresh) noexcept;
  void became_ready(int fd, uint32_t events) noexcept;
  [[nodiscard]] int wait_for_events(epoll_event* events, Deadline until) noexcept;

  Notifier& notifier_;
  JobList& ended_;
  UniqueFd epoll_;
  std::vector<Stream> streams_;      // by descriptor
  bool whole_milliseconds_ = false;  // epoll_pwait2 is unavailable
};

}  // namespace strata::ring
