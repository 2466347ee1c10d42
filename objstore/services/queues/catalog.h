// Catalog: stores the queues and topics with their settings, one row each, read on demand.
//
// Thread rule: any loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/records/table.h"
#include "objstore/store/store.h"

namespace strata::queues {

using Texts = std::map<std::string, std::string>;

// Empty if it is not there.
[[nodiscard]] std::string text_at(const Texts& texts, const std::string& name);

struct Subscriber {
  std::string arn{};  // also the id of the stored queue of posts to an HTTP endpoint
  std::string protocol{};
  std::string endpoint{};
  std::string owner{};
  std::string address{};  // of this server, for the links in its messages
  std::string token{};    // confirms the subscription
  bool pending = false;
  bool authenticated = true;  // false: the unsubscribe link needs no signature
  Texts attributes{};
  JSON_FIELDS(Subscriber, required(arn), required(protocol), required(endpoint), required(owner),
              required(address), required(token), required(pending), required(authenticated),
              required(attributes))
};

// The replay of a dead-letter queue.
struct MoveTask {
  static constexpr const char* kRunning = "RUNNING";
  static constexpr const char* kCancelling = "CANCELLING";

  std::string id{};
  std::string status = kRunning;       // as AWS names it
  std::string destination{};           // an ARN; empty: each message's origin
  std::vector<std::string> allowed{};  // the origins that the starter may send to; empty: all
  uint64_t per_second = 0;             // 0: no limit
  uint64_t to_move = 0;
  uint64_t moved = 0;
  uint64_t started_ms = 0;
  std::string failure{};

  [[nodiscard]] bool is_active() const { return status == kRunning || status == kCancelling; }
  // Ends an active task: as failed if there is a reason, else as completed or cancelled.
  void end(std::string_view reason = {});
  JSON_FIELDS(MoveTask, required(id), required(status), omit_empty(destination),
              omit_empty(allowed), omit_empty(per_second), to_move, moved, started_ms,
              omit_empty(failure))
};

// A queue or a topic.
struct Resource {
  std::string arn{};
  std::string queue_id{};  // a queue's id in MessageStore; see identity_of()
  Texts attributes{};
  Texts tags{};
  std::vector<Subscriber> subscribers{};  // of a topic
  std::vector<MoveTask> move_tasks{};     // of a queue, newest first; only that one can be active
  int64_t purged_ms = 0;                  // of a queue, if the next purge has to wait

  [[nodiscard]] bool is_moving() const {
    return !move_tasks.empty() && move_tasks.front().is_active();
  }
  [[nodiscard]] const Subscriber* subscriber(std::string_view subscription_arn) const;
  JSON_FIELDS(Resource, required(arn), required(named("mailbox", queue_id)), required(attributes),
              required(tags), required(subscribers), omit_empty(move_tasks), omit_empty(purged_ms))
};

// The records are named by their ARNs.
class Catalog : public records::Table<Resource> {
 public:
  // The store outlives this.
  explicit Catalog(store::Store& store);

  // Confirms an absence with a second lookup, for callers that would delete data because of it.
  [[nodiscard]] async::Task<Result<std::optional<Resource>>> find_confirmed(std::string arn);
  // Call it before creating a resource: false if `limit` ARNs begin with `prefix` already. It
  // counts them only after an eighth of the capacity is used up, so peers together can exceed the
  // limit.
  [[nodiscard]] async::Task<Result<bool>> take_capacity(std::string prefix, size_t limit);
  [[nodiscard]] async::Task<Status> wipe();

 private:
  async::KeyMutex counting_{16};
  Mutex capacity_mutex_;
  std::map<std::string, size_t> capacity_
      GUARDED_BY(capacity_mutex_);  // creations until the next count
};

}  // namespace strata::queues
