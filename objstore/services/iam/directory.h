// Directory: the IAM database of accounts, users, groups, roles, policies and sessions, persisted
// as store rows and cached in memory.
//
// A successful change is durable on the replicas before it can authenticate a request. A failed
// change is applied fully or not at all, and memory matches the store. Readers see a consistent
// snapshot.
//
// Thread rule: load() once before anything else; then every method from any thread, tasks on any
// event loop.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/auth/access/credentials.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/async/task.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/iam/key_stamps.h"
#include "objstore/services/iam/principals.h"
#include "objstore/services/iam/state.h"
#include "objstore/store/store.h"

namespace strata::iam {

// The key prefix and shared placement of all directory rows. objstore/object does not use this
// prefix.
inline constexpr char kRowKind = 'i';
inline constexpr std::string_view kPlacement = "strata:directory";
// In a store shared by several servers, this row gets a new value with every change.
inline constexpr std::string_view kRevisionRow = "i=";

class Directory final : public access::CredentialSource {
 public:
  // The store and the clock outlive this. Without a clock, no permanent key with an expiry is
  // found.
  Directory(store::Store& store, OwnerKey owner, const io::Clock* clock = nullptr);
  ~Directory() override;
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;

  // Reads every row. kCorrupt when one cannot be understood.
  [[nodiscard]] async::Task<Status> load();

  [[nodiscard]] std::shared_ptr<const State> state() const;
  [[nodiscard]] const std::string& owner_account() const noexcept { return owner_.account; }
  [[nodiscard]] const OwnerKey& owner() const noexcept { return owner_; }

  // Applies the edit to a draft under an exclusive lock, persists it, then publishes it. A failed
  // edit changes nothing. The edit may run on any thread and must not block. The sessions of keys
  // that it ends are removed in the same commit.
  using Edit = std::function<Status(State& draft)>;
  [[nodiscard]] async::Task<Status> change(Edit edit);
  // Removes everything. The owner's keys, which are in no row, stay.
  [[nodiscard]] async::Task<Status> wipe();

  [[nodiscard]] std::shared_ptr<const access::Credential> find(
      std::string_view access_key) const override;
  [[nodiscard]] std::string canonical_id(std::string_view account) const;
  // The account's name: "root" for the owner account, "" if unknown.
  [[nodiscard]] std::string name_of(std::string_view account) const;
  // The account of a canonical id; "" if there is none.
  [[nodiscard]] std::string account_of(std::string_view canonical_id) const;

 private:
  [[nodiscard]] std::shared_ptr<const access::Credential> find_cached(
      std::string_view access_key) const;

  // All of these require changing_ to be held.
  void publish(State state, std::string revision);
  [[nodiscard]] async::Task<Result<std::optional<store::Row>>> get_row(std::string_view key);
  [[nodiscard]] async::Task<Status> reload();
  // Rereads only the rows that the next revision changed. Fails if the store has moved on again.
  [[nodiscard]] async::Task<Status> reload_rows(std::string revision,
                                                std::span<const std::string> keys);
  // Returns the notice for peers. seen: the revision row.
  [[nodiscard]] async::Task<Result<std::string>> commit(State draft,
                                                        std::optional<store::Row> seen);

  // Handles a peer's notice. Its lines are the current revision and, after a small change, the
  // revision before and the changed row keys. Empty: anything may have changed.
  [[nodiscard]] async::Task<void> catch_up(std::string notice);

  store::Store& store_;
  const OwnerKey owner_;
  const io::Clock* const clock_;
  async::KeyMutex changing_{1};
  std::atomic<bool> ending_{false};
  bool uncertain_ = false;  // guarded by changing_: the rows may differ from the state
  std::string revision_;    // guarded by changing_: of the published state
  mutable Mutex mutex_;
  std::shared_ptr<const State> state_ GUARDED_BY(mutex_) = std::make_shared<State>();
  // The valid keys that have been looked up in state_.
  using Credentials = std::unordered_map<std::string, std::shared_ptr<const access::Credential>>;
  mutable Credentials credentials_ GUARDED_BY(mutex_);
};

}  // namespace strata::iam
