// CloudHosts: lists the host of every server that shares a store as an instance, and forwards
// attach and detach calls to it.
//
// A server's host is listed while the server holds a lock. A peer that finds that lock free takes
// the host off the list, and its volumes are attached to it no longer. Only a host's own server can
// attach to it, so the others leave it an order in the list
// (blockdev/export/registry/instance_list.h) and wait.
//
// Error reasons are EC2's codes. Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "blockdev/api/resources/cloud_deps.h"
#include "blockdev/api/resources/retry_queue.h"

namespace strata::cloud {

// The machine that this server runs on.
[[nodiscard]] exports::Host this_host(const CloudDeps& deps);

class CloudHosts {
 public:
  // Actions of this server on its own host.
  struct Callbacks {
    std::function<Status(const exports::HostOrder& order)> execute_order;
    std::function<Status()> list_attachments;  // every second
  };
  // `deps` outlives this.
  CloudHosts(const CloudDeps& deps, Callbacks callbacks);

  // Does nothing if the store is not shared.
  void start();
  void stop();

  // The id of the peer whose host is that instance; empty if there is none.
  [[nodiscard]] std::string server_of(const std::string& instance) const;
  // Has `order.server` execute the order, and returns the result. IncorrectInstanceState if that
  // server does not respond. A detach succeeds if the server turns out to be gone.
  [[nodiscard]] Status send(exports::HostOrder order);

 private:
  [[nodiscard]] Status register_host();
  [[nodiscard]] Status poll_hosts();
  [[nodiscard]] Status drop_if_gone(const exports::Host& host);
  [[nodiscard]] Status handle_order(const std::string& order_id);

  const CloudDeps& deps_;
  const Callbacks callbacks_;
  std::unique_ptr<worker::PeerLock> alive_;  // used only by the thread in register_host()
  RetryQueue retries_;                       // last, because its threads use the other members
};

}  // namespace strata::cloud
