// PendingEvents: reads, counts and deletes the rows of undelivered events.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "objstore/object/outbox.h"

namespace strata::events {

// Returns equal strings for placements whose rows can be deleted in one commit.
using GroupOf = std::function<std::string(const std::string& placement)>;

// Thread rule: any loop. What is passed by reference outlives the task.
class PendingEvents {
 public:
  // The outbox outlives this. group_of: empty where each placement needs a commit of its own.
  PendingEvents(object::Outbox& outbox, GroupOf group_of)
      : outbox_(outbox), store_(outbox.store()), group_of_(std::move(group_of)) {}

  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> read(const std::string& target,
                                                                  object::Outbox::Numbers numbers,
                                                                  size_t rows_max);
  // Whether event `number` of the notice's key is still pending.
  [[nodiscard]] async::Task<Result<bool>> is_pending(const object::Notice& notice, uint64_t number);
  // Rows of one key are deleted in one commit. `names` must be sorted by event number.
  [[nodiscard]] async::Task<Status> remove(const std::string& target,
                                           const std::vector<std::string>& names);
  // Deletes the rows of the target and returns their number. `filter` gets each page after it was
  // read, and takes out the rows that are to stay. Its error ends the task.
  using Filter = std::function<async::Task<Status>(std::vector<store::Row>& page)>;
  [[nodiscard]] async::Task<Result<uint64_t>> remove_all(const std::string& target, Filter filter);
  // Scans all rows and reports the counts to the outbox.
  [[nodiscard]] async::Task<Status> count(const bool& stop);

 private:
  [[nodiscard]] async::Task<Status> commit(store::Mutation mutation);

  object::Outbox& outbox_;
  store::Store& store_;
  const GroupOf group_of_;
};

[[nodiscard]] uint64_t number_of_row(std::string_view name);

}  // namespace strata::events
