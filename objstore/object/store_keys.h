// StoreKeys: the master keys that belong to a store. They are in a key file, or in the store itself
// where several servers need them. Servers of one store tell each other of every change.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "common/runtime/async/loop_threads.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/store/store.h"

namespace strata::object {

class ObjectStore;

inline constexpr const char* kHasKeysRecord = "has-master-keys";

// Thread rule: used outside event loops; KeyRing has its own rule.
class StoreKeys {
 public:
  // Reads the keys and makes none. file: null for keys in the store. The rest outlives this.
  [[nodiscard]] static Result<std::unique_ptr<StoreKeys>> open(
      store::Store& store, std::unique_ptr<encryption::KeyStorage> file, async::LoopThreads& loops,
      const io::Clock& clock, RandomSource& random);
  ~StoreKeys();
  StoreKeys(const StoreKeys&) = delete;
  StoreKeys& operator=(const StoreKeys&) = delete;

  // Makes the first keys, and records in the store that it has keys. If it had some before and they
  // are missing, that is logged and none are made.
  [[nodiscard]] Status make_first_keys(ObjectStore& objects);
  [[nodiscard]] encryption::KeyRing& ring() noexcept { return *ring_; }

  // For migration: refuses or allows key creation, and copies the keys to the destination's store
  // or key file.
  void refuse_changes(bool refuse) noexcept { refuses_changes_ = refuse; }
  [[nodiscard]] Status copy_to(store::Store& store);
  [[nodiscard]] Status copy_to(io::FileSystem& files, const std::string& path);

 private:
  StoreKeys(store::Store& store, async::LoopThreads& loops) : store_(store), loops_(loops) {}
  [[nodiscard]] Status copy_to(encryption::KeyStorage& storage);

  store::Store& store_;
  async::LoopThreads& loops_;
  std::atomic<bool> refuses_changes_{false};
  std::unique_ptr<encryption::KeyRing> ring_;
};

}  // namespace strata::object
