// TrialQueues: the queues' part of a fault test. It delivers a message twice or late, and brings
// back those that a fault has left in flight. All queues are standard ones, which may do that.
//
// Thread rule: any loop.
#pragma once

#include <memory>
#include <optional>

#include "common/gateway/fault_test/activity_messages.h"
#include "common/gateway/fault_test/injector.h"
#include "objstore/api/sqs_sns/call.h"

namespace strata::queues {

class TrialQueues {
 public:
  // Both outlive this.
  TrialQueues(const Deps& deps, const fault_test::Injector& injector)
      : deps_(deps), injector_(injector) {}

  // MessageStore::receive() for a ReceiveMessage, which may wait until wait_end. The call outlives
  // the task.
  [[nodiscard]] async::Task<Result<std::vector<Received>>> receive(const Call& call,
                                                                   std::string queue_id,
                                                                   ReceiveOptions how,
                                                                   Deadline wait_end);
  // Adds the routes of activity_messages.h. delivers_events: as for Injector::add_routes().
  void add_routes(gateway::Router& router, std::function<bool()> delivers_events);

 private:
  // The message that has the fault, until it has come again.
  struct Chosen {
    std::weak_ptr<fault_test::Trial> trial{};
    std::string queue_id{};
    Received received{};
    uint64_t line = 0;       // of the trace
    std::string body_row{};  // of a duplicate, since the consumer will delete the message
    bool overtaken = false;  // another message has been delivered since
  };
  class Delivery;

  [[nodiscard]] async::Task<Result<std::vector<Received>>> receive_in_trial(Delivery delivery);
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> polled_queue_ids(
      std::shared_ptr<fault_test::Trial> trial);
  [[nodiscard]] async::Task<Result<fault_test::ActivityState>> activity();
  [[nodiscard]] async::Task<Result<gateway::Empty>> skip_wait(fault_test::SkipRequest request);

  const Deps& deps_;
  const fault_test::Injector& injector_;
  std::function<bool()> delivers_events_;
  async::KeyMutex turns_{1};  // guards chosen_, with an empty key
  std::optional<Chosen> chosen_;
};

}  // namespace strata::queues
