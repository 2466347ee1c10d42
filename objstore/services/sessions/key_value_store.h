// KeyValueStore: small records with compare-and-swap, for the console's state. A single server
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
#include "objstore/store/store.h"

namespace strata::sessions {

// A time from KeyValueStore::now(). Only differences are meaningful.
using Timestamp = std::chrono::nanoseconds;

// Limit on the attempts of a contended compare-and-swap.
inline constexpr int kSwapsMax = 50;

struct Record {
  std::string name;
  Timestamp written{};
  std::string text;
  store::Sequence version;
};

class KeyValueStore {
 public:
  virtual ~KeyValueStore() = default;

  [[nodiscard]] virtual bool is_shared() const noexcept = 0;
  [[nodiscard]] virtual Timestamp now() const = 0;

  [[nodiscard]] virtual async::Task<Result<std::optional<Record>>> find(std::string name) = 0;
  // The records with this prefix, by name; store::kScanRowsMax at most.
  [[nodiscard]] virtual async::Task<Result<std::vector<Record>>> list(std::string prefix) = 0;
  // Writes the record with the current time, or removes it if `text` is absent. Returns false and
  // changes nothing if the record no longer matches `seen`.
  [[nodiscard]] virtual async::Task<Result<bool>> swap(std::string name, std::optional<Record> seen,
                                                       std::optional<std::string> text) = 0;

  // Writes unconditionally. kBusy if others keep changing it.
  [[nodiscard]] async::Task<Status> set(std::string name, std::optional<std::string> text);
  // Among the records with this prefix, removes the ones that were not written for `age`, and all
  // but the `count` that were written last.
  [[nodiscard]] async::Task<Status> trim(std::string prefix, Timestamp age, size_t count);
};

// The arguments outlive the result.
[[nodiscard]] std::unique_ptr<KeyValueStore> make_memory_key_value_store(const io::Clock& clock);
// In the store if other servers share it, else in memory.
[[nodiscard]] std::unique_ptr<KeyValueStore> make_key_value_store(store::Store& store,
                                                                  const io::Clock& clock);

// The error to return after kSwapsMax attempts.
[[nodiscard]] Error too_many_swaps();

}  // namespace strata::sessions
