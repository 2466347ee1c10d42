// RecordStore: small named records with compare-and-swap. Nothing is cached, and a change is as
// durable as the store when it returns.
//
// Thread rule: any loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/records/race_retry.h"

namespace strata::records {

// Absent: there is no such record.
using Value = std::optional<std::string>;

struct Record {
  std::string name;
  std::string value;
};

class RecordStore {
 public:
  // Changes the value, and returns whether to write it. After an error nothing is written.
  using Edit = std::function<Result<bool>(Value& value)>;

  virtual ~RecordStore() = default;

  [[nodiscard]] virtual async::Task<Result<Value>> get(std::string name) = 0;
  // The first `count` records whose names begin with `prefix` and are greater than `after`.
  [[nodiscard]] virtual async::Task<Result<std::vector<Record>>> list(std::string prefix,
                                                                      std::string after,
                                                                      size_t count) = 0;
  // kBusy with kReasonRaced, and nothing changes, unless the record is still `before`.
  [[nodiscard]] async::Task<Status> swap(std::string name, Value before, Value after);
  // Creates, changes or removes a record atomically. `edit` runs again after a peer's write.
  [[nodiscard]] async::Task<Status> update(std::string name, Edit edit);

 private:
  // Reads, edits and writes once. kReasonRaced if a peer wrote in between.
  [[nodiscard]] virtual async::Task<Status> try_update(const std::string& name,
                                                       const Edit& edit) = 0;
};

[[nodiscard]] std::unique_ptr<RecordStore> make_memory_records();

}  // namespace strata::records
