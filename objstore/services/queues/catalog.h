// Catalog: stores the queues and topics with their settings, one row each, read on demand.
//
// Thread rule: any loop.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/async/key_mutex.h"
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
};

// A queue or a topic.
struct Resource {
  std::string arn{};
  std::string queue_id{};  // a queue's id in MessageStore: "ARN/RANDOM". A purge replaces it.
  Texts attributes{};
  Texts tags{};
  std::vector<Subscriber> subscribers{};  // of a topic

  [[nodiscard]] const Subscriber* subscriber(std::string_view subscription_arn) const;
};

class Catalog {
 public:
  // The store outlives this.
  explicit Catalog(store::Store& store) : store_(store) {}

  [[nodiscard]] async::Task<Result<std::optional<Resource>>> find(std::string arn);
  // Lists the resources whose ARN begins with `prefix` and is greater than `after`, in order.
  [[nodiscard]] async::Task<Result<std::vector<Resource>>> list(std::string prefix,
                                                                std::string after, size_t count);
  // Creates, changes or removes the resource durably. `change` may be called several times.
  using Change = std::function<Status(std::optional<Resource>&)>;
  [[nodiscard]] async::Task<Status> edit(std::string arn, Change change);
  [[nodiscard]] async::Task<Status> wipe();

 private:
  [[nodiscard]] async::Task<Status> edit_once(const std::string& arn, const Change& change);

  store::Store& store_;
  async::KeyMutex locks_;
};

// kNoSpace if the store accepts no new data. Without this check, commits would use up the space
// reserved for deletes.
[[nodiscard]] async::Task<Status> check_space(store::Store& store, std::string name,
                                              uint64_t bytes);

}  // namespace strata::queues
