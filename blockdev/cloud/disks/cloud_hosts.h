// CloudHosts: the machines of servers that share a store, each of which is an instance.
//
// A server's host is listed while the server holds a lock. Whoever finds that lock free takes the
// host off the list, and its volumes are attached to it no longer. Only a host's own server can
// attach to it, so the others leave it an order in the list (exports/instance_list.h) and wait.
//
// The reasons of errors are EC2's codes. Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "blockdev/cloud/disks/cloud_ground.h"
#include "blockdev/cloud/disks/errands.h"

namespace strata::cloud {

// The machine that this server runs on.
[[nodiscard]] exports::Host this_host(const CloudGround& ground);

class CloudHosts {
 public:
  // What this server does for its own host.
  struct Duties {
    std::function<Status(const exports::HostOrder& order)> carry_out;
    std::function<Status()> list_attachments;  // every second
  };
  // The ground outlives this.
  CloudHosts(const CloudGround& ground, Duties duties);

  // Nothing for a server that is alone.
  void start();
  void stop();

  // The id of the other server whose host that instance is; empty: there is none.
  [[nodiscard]] std::string server_of(const std::string& instance) const;
  // Has `order.server` carry it out, and gives its outcome. IncorrectInstanceState if that server
  // does not answer; a volume is detached from one that turns out to be gone.
  [[nodiscard]] Status send(exports::HostOrder order);

 private:
  [[nodiscard]] Status enter();
  [[nodiscard]] Status look_around();
  [[nodiscard]] Status drop_if_gone(const exports::Host& host);
  [[nodiscard]] Status obey(const std::string& order_id);

  const CloudGround& ground_;
  const Duties duties_;
  std::unique_ptr<worker::PeerLock> alive_;  // of whoever runs enter()
  Errands errands_;                          // last, for its threads use the others
};

}  // namespace strata::cloud
