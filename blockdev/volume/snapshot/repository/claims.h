// Claims: marker objects that protect chunks from garbage collection while no manifest refers to
// them. They are stored under "claims/", so all servers that share the repository see them.
//
//   claims/create-SERVER-ID   a snapshot is in progress and may need any unreferenced chunk
//   claims/create-upload-NAME the same for a snapshot that a client uploads through any server
//   claims/volume-SERVER-ID   a lazily restored volume; holds the manifest that it needs
//   claims/collect-SERVER-ID  a collector is running; empty, so that a full disk accepts it
//   claims/collect            the same for older releases, which know only this key
//
// A create or restore writes its claim and then waits until there is no collect claim. A collector
// writes its claim and then gives up if there is a create claim. The backend is strongly
// consistent, so if both start together at least one sees the other.
//
// Create and collect claims expire unless their server renews them. A volume claim never expires,
// and only its server removes it. Nor does an upload claim, which any server can remove. Among the
// servers of one store a dead collector is noticed sooner: its claim ends in ".locked", and counts
// only while it holds the lock of that name. A server also ignores collect claims with its own id
// from before its start, since it may not know in which repositories to clean them up. It must not
// ignore such create claims: they are renewed rarely, and a copy of its data folder may hold them.
//
// Thread rule: from any thread; every call may block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/repository/backend.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/worker/peers.h"

namespace strata::repository {

// Key prefixes.
inline constexpr std::string_view kCreateClaims = "claims/create-";
inline constexpr std::string_view kUploadClaims = "claims/create-upload-";
inline constexpr std::string_view kCollectClaims = "claims/collect";

inline constexpr std::chrono::minutes kClaimRenewal{5};
inline constexpr std::chrono::minutes kClaimStale{60};
// A collector renews its claim at every step. If it stalls for longer than kCollectPauseMax it
// aborts, long before others treat its claim as stale.
inline constexpr std::chrono::minutes kCollectStale{5};
inline constexpr std::chrono::minutes kCollectPauseMax{1};
inline constexpr size_t kClaimsMax = 100'000;

// A thread-safe set of claim keys.
class ClaimSet {
 public:
  void insert(const std::string& key);
  void erase(const std::string& key);
  [[nodiscard]] std::set<std::string> keys() const;

 private:
  mutable Mutex mutex_;
  std::set<std::string> keys_ GUARDED_BY(mutex_);
};

// The claim of one pass of a collector.
struct CollectClaim {
  std::string key;
  SteadyTime renewed{};
  std::shared_ptr<worker::PeerLock> lock = {};  // null: it has none
};

class Claims {
 public:
  // server_id: hexadecimal digits, the same at every start of the server. held: the claims that
  // this process holds; one set for all its backends, since two URLs may name the same bucket.
  // started: the time of this process's start; by default no claim is older. Backend and clock
  // outlive this.
  Claims(RepositoryBackend& backend, std::string server_id, const io::Clock& clock,
         std::shared_ptr<ClaimSet> held = std::make_shared<ClaimSet>(), io::WallTime started = {})
      : backend_(backend),
        server_id_(std::move(server_id)),
        clock_(clock),
        held_(std::move(held)),
        started_(started) {}

  // Call first, and only if no server outside `peers` uses the backend. `peers` outlives this.
  void share_with(worker::Peers& peers) noexcept { peers_ = &peers; }

  // The key of a claim of this server's.
  [[nodiscard]] std::string create_key(const std::string& id) const;
  // The key of another server's create claim.
  [[nodiscard]] static std::string create_key(const std::string& server_id, const std::string& id);
  [[nodiscard]] std::string volume_key(const std::string& volume_id) const;

  // Writes the claim, then polls every `pause` until no collector runs. Fails with kTimeout at the
  // deadline and with kConflict once give_up() is true; both release the claim.
  [[nodiscard]] Status enter(const std::string& key, Bytes content, Deadline deadline,
                             Duration pause = std::chrono::milliseconds(200),
                             const std::function<bool()>& give_up = {});
  // Rewrites the claim so that it does not expire.
  [[nodiscard]] Status renew(const std::string& key, Bytes content);
  // Releases the claim. If that fails, the next collection removes it.
  [[nodiscard]] Status leave(const std::string& key);
  // Whether a released claim may still be stored. False if the backend never worked, as with a
  // wrong URL.
  [[nodiscard]] bool has_leftovers() const { return reached_.load() && !leftovers_.keys().empty(); }

  // kBusy while somebody else collects or a snapshot is being made.
  [[nodiscard]] Result<CollectClaim> enter_collect();
  // Repeats that check during a pass. kBusy means abort: another operation is waiting, or may have
  // treated the claim as stale.
  [[nodiscard]] Status still_collecting(CollectClaim& claim);
  // The same, but skipped if the last check was recent. Call before every removal.
  [[nodiscard]] Status still_collecting_if_due(CollectClaim& claim);
  [[nodiscard]] Status leave_collect(const CollectClaim& claim);

  // The keys of the claims of volumes, of every server.
  [[nodiscard]] Result<std::vector<std::string>> volumes();
  // Removes what this server left behind when it died: its claims to create and to collect, and
  // those of volumes for which `is_needed` is false. restoring: the server died while it restored
  // that volume, under a claim to create whose id begins with the volume's.
  using IsNeeded = std::function<bool(const std::string& volume_id, bool restoring)>;
  [[nodiscard]] Status clean(const IsNeeded& is_needed);

 private:
  struct Activity {
    bool creates = false;
    bool collects = false;
  };
  [[nodiscard]] Result<std::vector<BackendObject>> list();
  [[nodiscard]] std::string collect_prefix() const;
  // Whether it is a collect claim of this server's, and dated before the start of this process.
  [[nodiscard]] bool predates_start(const BackendObject& claim) const;
  // Removes the claim if its collector has lost its lock. Returns whether the collector is dead.
  [[nodiscard]] bool remove_if_dead(const std::string& key);
  // The activity of other claim holders not known to be dead. own: the caller's claim, or empty;
  // own_age: how long ago the caller wrote it.
  [[nodiscard]] Result<Activity> activity(const std::string& own, Duration own_age = {});
  // kBusy if somebody else creates or collects.
  [[nodiscard]] Status alone(const std::string& own);
  // The first write of a claim.
  [[nodiscard]] Status take(const std::string& key, Bytes content);

  RepositoryBackend& backend_;
  const std::string server_id_;
  const io::Clock& clock_;
  const std::shared_ptr<ClaimSet> held_;
  const io::WallTime started_;
  worker::Peers* peers_ = nullptr;
  ClaimSet leftovers_;                // given up, and perhaps still in the backend
  std::atomic<bool> reached_{false};  // a claim has been written
};

}  // namespace strata::repository
