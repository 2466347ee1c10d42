// Session: the state of one vhost-user front end, from its connection to its last request.
//
//   open -> draining -> closed
//
//   draining   the server stops: takes no more requests, those in flight are answered
//   closed     nothing is written to the front end's memory any more; what the disk and the kernel
//              still hold of it is awaited
//
// A message that changes state that requests depend on (memory, addresses of rings, features) is
// carried out when no request is in flight; until then none is fetched and no further message is
// read. So guest memory needs no reference counts.
//
// A refused message is reported to the front end if REPLY_ACK allows it. Otherwise the connection
// is closed, because the front end would assume success.
//
// Thread rule: its server's thread.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/export/vhost_user/channel.h"
#include "blockdev/export/vhost_user/message.h"
#include "blockdev/export/vhost_user/queue.h"
#include "blockdev/export/vhost_user/server.h"
#include "blockdev/export/vhost_user/session_state.h"
#include "common/base/result.h"

namespace strata::vhost_user {

class Session {
 public:
  // References into the server, which outlives the session.
  struct Deps {
    ring::Ring& ring;
    Instruments& instruments;
    const ServerOptions& options;
    const SteadyTime& now;
  };
  [[nodiscard]] static Result<std::unique_ptr<Session>> open(
      const Deps& deps, UniqueFd socket, std::unique_ptr<device::ExportLease> lease);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Makes all progress that is possible without blocking. True: call again without waiting.
  bool pump();
  void drain();
  void close(std::string_view why);
  // Notifies the front end, once a ring runs, if the disk's size differs from the one it last read.
  void refresh();
  [[nodiscard]] bool finished() const noexcept;
  // Whether the front end has hung up, even if pump() has not noticed yet.
  [[nodiscard]] bool hung_up() const noexcept;

 private:
  enum class State : uint8_t { kOpen, kDraining, kClosed };
  struct SizeTimer : ring::Timer {
    Session* session = nullptr;
  };
  Session(const Deps& deps, UniqueFd socket, std::unique_ptr<device::ExportLease> lease);

  // session.cc
  void read_messages();
  void dispatch();
  void announce_size();
  [[nodiscard]] uint64_t offered_features() const noexcept;
  void send_reply(Bytes payload, int fd = -1);
  void send_number(uint64_t number);

  // session_messages.cc
  [[nodiscard]] Status handle_message(const Request& request, std::vector<UniqueFd>& fds);
  [[nodiscard]] Status handle_device_message(const Request& request, std::vector<UniqueFd>& fds);
  [[nodiscard]] Status handle_ring_message(const Request& request, std::vector<UniqueFd>& fds);
  [[nodiscard]] Status handle_memory_message(const Request& request, std::vector<UniqueFd>& fds);
  [[nodiscard]] Status set_features(uint64_t features);
  [[nodiscard]] Status set_config(const Request& request);
  void get_config(const Request& request);
  [[nodiscard]] Status get_inflight(const Request& request);
  [[nodiscard]] Status set_inflight(const Request& request, int fd);
  void reset_device();

  const ServerOptions& options_;
  const UniqueFd socket_;
  // Declared before the queue, which must be destroyed before the device is released.
  std::unique_ptr<device::ExportLease> lease_;
  SessionState shared_;
  std::vector<std::unique_ptr<Queue>> queues_;
  State state_ = State::kOpen;
  Channel channel_;
  std::unique_ptr<FdPoll> watch_;
  Incoming incoming_;
  Request request_;
  bool pending_ = false;  // request_ waits until no request is in flight
  uint64_t protocol_features_ = 0;
  UniqueFd backend_channel_;
  SharedMapping inflight_;
  MutableBytes cache_record_;    // within the in-flight region
  bool has_run_ = false;         // a ring has run, so the guest's driver is not new
  uint64_t reported_bytes_ = 0;  // the size that the front end read on this connection; 0: none
  SizeTimer size_timer_;
};

}  // namespace strata::vhost_user
