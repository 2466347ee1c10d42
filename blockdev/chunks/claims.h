// Claims: who uses the chunks of a place without a manifest saying so yet, or any more. Small
// objects below "claims/" of the place, so that servers that share it see each other's.
//
//   claims/create-SERVER-ID   a snapshot is being made: chunks without a manifest are its own
//   claims/create-upload-NAME the same for one that a client writes through any server
//   claims/volume-SERVER-ID   a volume that is restored lazily; holds the manifest that it needs
//   claims/collect-SERVER-ID  a collector is at work; empty, so that a full disk accepts it
//   claims/collect            the same for older releases, which know only this key
//
// The rule between them: a create or restore puts its claim first and then waits until there is no
// claim to collect; the collector puts its claim first and then gives up if there is a create. So
// of two that begin at once at least one sees the other (the place is strongly consistent). Claims
// to create and to collect whose server died are ignored once they are old: a living server renews
// them. A claim of a volume never gets old: only its server takes it back. Nor does that of an
// upload, which any server ends.
//
// Nobody waits for so long for a dead collector among the servers of one store: its claim ends in
// ".locked", and counts only while it holds the lock of that name.
//
// Thread rule: from any thread; every call may block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "blockdev/chunks/object_place.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/io/clock.h"
#include "common/worker/peers.h"

namespace strata::chunks {

// What the keys of these claims begin with.
inline constexpr std::string_view kCreateClaims = "claims/create-";
inline constexpr std::string_view kUploadClaims = "claims/create-upload-";
inline constexpr std::string_view kCollectClaims = "claims/collect";

inline constexpr std::chrono::minutes kClaimRenewal{5};
inline constexpr std::chrono::minutes kClaimStale{60};
// A collector says so with every step; one that was held up for longer than the second of these
// does not go on, long before others pass over its claim.
inline constexpr std::chrono::minutes kCollectStale{5};
inline constexpr std::chrono::minutes kCollectPauseMax{1};
inline constexpr size_t kClaimsMax = 100'000;

// Keys of claims, for any thread.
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
  // this process holds; one set for all its places, since two URLs may name the same bucket. Place
  // and clock outlive this.
  Claims(ObjectPlace& place, std::string server_id, const io::Clock& clock,
         std::shared_ptr<ClaimSet> held = std::make_shared<ClaimSet>())
      : place_(place), server_id_(std::move(server_id)), clock_(clock), held_(std::move(held)) {}

  // Before anything else, if these are all who use the place. They outlive this.
  void share_with(worker::Peers& peers) noexcept { peers_ = &peers; }

  // The key of a claim of this server's.
  [[nodiscard]] std::string create_key(const std::string& id) const;
  // The same of another server.
  [[nodiscard]] static std::string create_key(const std::string& server_id, const std::string& id);
  [[nodiscard]] std::string volume_key(const std::string& volume_id) const;

  // Puts the claim and waits for a collector to end, asking again after `pause`; kTimeout, and no
  // claim, at the deadline; kConflict, and no claim, once give_up says so.
  [[nodiscard]] Status enter(const std::string& key, Bytes content, Deadline deadline,
                             Duration pause = std::chrono::milliseconds(200),
                             const std::function<bool()>& give_up = {});
  // Says again that the claim's owner lives.
  [[nodiscard]] Status renew(const std::string& key, Bytes content);
  // If it fails, the next collection removes the claim.
  [[nodiscard]] Status leave(const std::string& key);
  // Whether such a claim may be there. False for a place that never worked, as with a wrong URL.
  [[nodiscard]] bool has_leftovers() const { return reached_.load() && !leftovers_.keys().empty(); }

  // kBusy while somebody else collects or a snapshot is being made.
  [[nodiscard]] Result<CollectClaim> enter_collect();
  // The same question in the middle of it: kBusy says to leave, since somebody waits, or may have
  // passed over a claim that was not renewed for too long.
  [[nodiscard]] Status still_collecting(CollectClaim& claim);
  // Asks again only if a while has passed. Before every removal.
  [[nodiscard]] Status still_collecting_now_and_then(CollectClaim& claim);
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
  [[nodiscard]] Result<std::vector<PlacedObject>> list();
  [[nodiscard]] bool stale(const PlacedObject& claim) const;
  // Removes the claim of a collector that has lost its lock. Whether it was one.
  [[nodiscard]] bool remove_if_dead(const std::string& key);
  // What others do, who are not known to be dead. own: the caller's claim, or empty.
  [[nodiscard]] Result<Activity> activity(const std::string& own);
  // kBusy if somebody else creates or collects.
  [[nodiscard]] Status alone(const std::string& own);
  // The first write of a claim.
  [[nodiscard]] Status take(const std::string& key, Bytes content);

  ObjectPlace& place_;
  const std::string server_id_;
  const io::Clock& clock_;
  const std::shared_ptr<ClaimSet> held_;
  worker::Peers* peers_ = nullptr;
  ClaimSet leftovers_;                // given up, and perhaps still in the place
  std::atomic<bool> reached_{false};  // a claim has been written
};

}  // namespace strata::chunks
