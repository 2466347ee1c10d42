// KeyValueStore: the console's records, each with the time of its last write. A single server
// keeps them in memory; servers that share a store keep them in its rows.
//
// Thread rule: any loop.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/io/clock.h"
#include "common/runtime/records/record_store.h"
#include "objstore/store/store.h"

namespace strata::sessions {

// A time from KeyValueStore::now(). Only differences are meaningful.
using Timestamp = std::chrono::nanoseconds;

struct Record {
  std::string name;
  Timestamp written{};
  std::string text;
};

class KeyValueStore {
 public:
  // The arguments outlive this.
  explicit KeyValueStore(const io::Clock& clock, store::Store* store = nullptr);

  [[nodiscard]] bool is_shared() const noexcept { return shared_; }
  [[nodiscard]] Timestamp now() const;

  [[nodiscard]] async::Task<Result<std::optional<Record>>> find(std::string name);
  // The records with this prefix, by name; store::kScanRowsMax at most.
  [[nodiscard]] async::Task<Result<std::vector<Record>>> list(std::string prefix);

  // As in records::RecordStore. An absent text removes the record.
  using Edit = std::function<records::Value(const std::optional<Record>& before)>;
  [[nodiscard]] async::Task<Status> update(const std::string& name, Edit edit);
  [[nodiscard]] async::Task<Status> set(const std::string& name, const records::Value& text);
  [[nodiscard]] async::Task<Status> swap(const Record& seen, const records::Value& text);
  [[nodiscard]] async::Task<Status> remove(const Record& seen) { return swap(seen, std::nullopt); }
  // Among the records with this prefix, removes the ones that were not written for `age`, and all
  // but the `count` that were written last.
  [[nodiscard]] async::Task<Status> trim(std::string prefix, Timestamp age, size_t count);

 private:
  const io::Clock& clock_;
  const bool shared_;
  const std::unique_ptr<records::RecordStore> records_;
};

}  // namespace strata::sessions
