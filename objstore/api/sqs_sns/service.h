// Service: the built-in SQS and SNS, with their storage, APIs and background worker.
//
// Thread rule: open, stop and destroy it from one thread that is not an event loop; the rest from
// any thread.
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/sqs_sns/aws_rules.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/store/store.h"

namespace strata::events {
struct Hub;
}

namespace strata::fault_test {
class Injector;
}

namespace strata::gateway {
class Router;
}

namespace strata::queues {

class Service {
 public:
  // The dependencies, all of which outlive the service.
  struct Parts {
    store::Store& store;
    const io::Clock& clock;
    RandomSource& random;  // safe from any thread
    MemoryAccount& memory;
    events::Hub& events;  // gets the targets "sqs" and "sns"
    std::string owner_account;
    std::string region;
    gateway::Authenticate authenticate_sqs;
    gateway::Authenticate authenticate_sns;
    std::function<std::string()> address;  // the S3 port's URL, for links built without a request
    bucket_config::KeyContext keys;
    async::BlockingPool& pool;  // signs messages; none of its jobs waits for a loop
    const fault_test::Injector& injector;
    AwsRules rules{};
  };

  [[nodiscard]] static Result<std::unique_ptr<Service>> open(Parts parts);
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  // The SQS or SNS protocol; null for other requests. signed_for: the service in the signature.
  [[nodiscard]] gateway::Protocol* protocol_for(const http::RequestHead& head,
                                                std::string_view signed_for);

  // Any operation of "sqs" or "sns", with its input and result in the shape of AWS's JSON.
  [[nodiscard]] async::Task<Result<nlohmann::json>> call_as_owner(std::string service,
                                                                  std::string operation,
                                                                  nlohmann::json input);
  [[nodiscard]] std::string own_arn(std::string service, std::string name) const;

  // See TrialQueues::add_routes().
  void add_trial_routes(gateway::Router& router, std::function<bool()> delivers_events);

  // Makes long polls look for the messages that are due now.
  void clock_moved();
  void end_long_polls();
  // Removes every queue and topic. The space of their messages is freed in the background.
  [[nodiscard]] async::Task<Status> wipe();
  enum class Posts : uint8_t { kAwait, kCancel };  // those on their way to subscribers
  // Calls `task` while no background work runs. Blocks; one call at a time.
  [[nodiscard]] Status pause_for(Posts posts, const std::function<Status()>& task);
  // Drops what is remembered of the rows, after they were replaced.
  [[nodiscard]] async::Task<Status> forget_rows();
  // Starts the background work. Call it once, after the server has started.
  void begin();
  // Stops the background work.
  void stop();

 private:
  struct Impl;
  explicit Service(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::queues
