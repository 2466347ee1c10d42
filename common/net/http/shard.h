// Shard: an HTTP server's per-event-loop state, shared by that loop's connections.
//
// Thread rule: everything belongs to the shard's loop, except `common`, whose members have their
// own rules.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <unordered_set>

#include "common/base/thread_checker.h"
#include "common/net/http/read_buffer.h"
#include "common/net/http/response_head.h"
#include "common/net/http/server.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/task_group.h"

namespace strata::http {

class Connection;

// What all shards of a server share.
struct ServerCommon {
  Handler& handler;    // called on the connection's loop
  Observer* observer;  // called on the connection's loop; may be null
  const ServerLimits limits;
  const tls::CurrentContext* tls = nullptr;  // null: without TLS
  const bool allow_plaintext = false;        // TLS is optional
  const Site site{};
  bool ipv6_loopback_too = false;  // a port of IPv4 is served on ::1 as well; set before the start
  std::atomic<size_t> connections{0};
  std::atomic<bool> stopping{false};
};

// Generates request ids from a bijection of a randomly seeded counter. They are unique within a
// server and unlikely to collide between servers.
class RequestIds {
 public:
  // Shards of one server get the same seed, their own offset and the number of shards as step.
  RequestIds(uint64_t seed, uint64_t offset, uint64_t step) noexcept
      : next_(seed + offset), step_(step) {}
  void next(std::string& out);  // sixteen upper-case hex digits

 private:
  uint64_t next_;
  uint64_t step_;
};

struct Shard {
  Shard(async::EventLoop& event_loop, ServerCommon& server, RequestIds request_ids)
      : loop(event_loop), common(server), ids(request_ids), blocks(server.limits.memory) {}

  async::EventLoop& loop;
  ServerCommon& common;
  ThreadChecker thread;  // the loop's
  RequestIds ids GUARDED_BY(thread);
  async::TaskGroup tasks;  // one task per connection
  BlockPool blocks GUARDED_BY(thread);
  DateText date GUARDED_BY(thread);
  std::unordered_set<Connection*> connections GUARDED_BY(thread);
  std::multimap<Exchange*, async::Timer*> pauses GUARDED_BY(thread);  // those that are running
  // Exchanges in flight end, and their connections close after them.
  bool stopping GUARDED_BY(thread) = false;
};

}  // namespace strata::http
