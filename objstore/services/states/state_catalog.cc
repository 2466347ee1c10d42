// The steps of saving, restoring, removing and copying a state, in their order.
#include "objstore/services/states/state_catalog.h"

#include <fmt/format.h>

#include "common/base/log.h"
#include "objstore/services/iam/revocation.h"
#include "objstore/services/states/blob_stream.h"
#include "objstore/services/states/live_rows.h"
#include "objstore/services/states/state_folder.h"
#include "objstore/services/states/state_keys.h"

namespace strata::states {
namespace {

// With more changed rows than this, a scan is quicker than a look-up of each.
size_t tracked_keys_max(const Manifest& manifest) {
  return 1000 + manifest.rows.size() / 4;
}

// Changes whenever the store may have lost rows or blobs without a commit.
std::string health_of(const store::Store& store) {
  const store::StoreStatus status = store.status();
  std::string health = std::to_string(status.corrupt_found);
  for (const store::DriveStatus& drive : status.drives) {
    health.append(drive.in_service ? "+" : "-").append(drive.id);
  }
  return health;
}

// base: the state since which the store has noted its changes, or null. The arguments outlive the
// task.
async::Task<Status> restore_rows(TrackingStore& store, LiveRows& rows, const Manifest* base,
                                 const Manifest& wanted) {
  const TrackingStore::Pause pause = co_await store.pause();
  std::optional<TrackingStore::Keys> keys = store.take_changes();
  if (base == nullptr) keys.reset();
  if (keys && base != &wanted) add_differences(*base, wanted, *keys);
  Status restored;
  if (keys && keys->size() <= tracked_keys_max(wanted)) {
    restored = co_await rows.restore_keys(wanted, *keys);
  } else {
    restored = co_await rows.restore_all(wanted);
  }
  store.refuse_waiting_commits();
  if (restored.ok()) store.track_changes(tracked_keys_max(wanted));
  co_return restored;
}

class StateCatalog final : public SavedStates {
 public:
  explicit StateCatalog(CatalogDeps deps)
      : deps_(std::move(deps)),
        folder_(deps_.files, deps_.folder),
        keys_(deps_.keys, deps_.files, deps_.key_file) {}

  Status open();
  Result<StateInfo> save(const std::string& name, std::string attachment) override;
  Result<std::string> prepare(const std::string& name) override;
  Result<StateInfo> restore(const std::string& name) override;
  Status remove(const std::string& name) override;
  std::vector<StateInfo> list() override;
  Status write(const std::string& name, const WriteBytes& out) override;
  Result<StateInfo> read(const std::string& name, const ReadBytes& in,
                         const AcceptAttachment& accept) override;

 private:
  struct Entry {
    Manifest manifest;  // empty if the file is damaged
    StateInfo info;
    uint64_t memory_bytes = 0;
    std::string checked_health;  // health_of() when it was last known to be whole
  };

  Result<Entry*> find(const std::string& name) REQUIRES(mutex_);
  Result<Entry*> find_whole(const std::string& name) REQUIRES(mutex_);
  [[nodiscard]] Status check_capacity(const std::string& name, const Manifest& manifest) const
      REQUIRES(mutex_);
  Status check_fits_server(const Manifest& manifest) REQUIRES(mutex_);
  Status load(const std::string& name) REQUIRES(mutex_);
  Entry& add(const std::string& name, Manifest manifest) REQUIRES(mutex_);
  void forget(const std::string& name) REQUIRES(mutex_);
  Result<Entry*> publish(const std::string& name, Manifest manifest) REQUIRES(mutex_);
  Result<StateInfo> save_paused(const std::string& name, std::string attachment) REQUIRES(mutex_);
  Result<StateInfo> receive(const std::string& name, const ReadBytes& in,
                            const AcceptAttachment& accept) REQUIRES(mutex_);
  Status free_loose() REQUIRES(mutex_);
  // For calls whose result does not depend on it. The next one tries again.
  void try_free_loose() REQUIRES(mutex_);

  const CatalogDeps deps_;
  Mutex mutex_;
  StateFolder folder_ GUARDED_BY(mutex_);
  StateKeys keys_ GUARDED_BY(mutex_);
  std::map<std::string, Entry> entries_ GUARDED_BY(mutex_);
  // The state that was saved or restored last, since which the store notes its changes; or null.
  const Manifest* base_ GUARDED_BY(mutex_) = nullptr;
  bool directory_is_stale_ GUARDED_BY(mutex_) = false;
};

Status StateCatalog::open() {
  const MutexLock lock(mutex_);
  TRY_ASSIGN(const std::vector<std::string> names, folder_.open());
  for (const std::string& name : names) {
    const Status loaded = load(name);
    if (loaded.ok()) continue;
    log::warning("state.damaged", {{"name", name}, {"error", loaded.error().to_string()}});
    add(name, Manifest()).info.damage = loaded.error().message;
  }
  return {};
}

Status StateCatalog::load(const std::string& name) {
  TRY_ASSIGN(Manifest manifest, folder_.read(name));
  TRY(check_capacity(name, manifest));
  add(name, std::move(manifest));
  return {};
}

Result<StateCatalog::Entry*> StateCatalog::find(const std::string& name) {
  TRY(check_state_name(name));
  const auto found = entries_.find(name);
  if (found != entries_.end()) return &found->second;
  return Error(Code::kNotFound, fmt::format("there is no saved state '{}'", name));
}

Result<StateCatalog::Entry*> StateCatalog::find_whole(const std::string& name) {
  TRY_ASSIGN(Entry* const entry, find(name));
  const auto not_whole = [&name](const std::string& why) {
    return Error(Code::kConflict,
                 fmt::format("the state '{}' cannot be read ({}): save it again", name, why));
  };
  if (!entry->info.damage.empty()) return not_whole(entry->info.damage);
  std::string health = health_of(deps_.store);
  if (entry->checked_health == health) return entry;
  base_ = nullptr;
  TRY(check_fits_server(entry->manifest));
  const Status probed = deps_.loops.run(probe_blobs(deps_.store, entry->manifest.blobs));
  if (!probed.ok()) return not_whole(probed.error().message);
  entry->checked_health = std::move(health);
  return entry;
}

Status StateCatalog::check_capacity(const std::string& name, const Manifest& manifest) const {
  if (entries_.size() >= kStatesMax && !entries_.contains(name)) {
    return Error(Code::kTooLarge,
                 fmt::format("a server keeps at most {} saved states: remove one", kStatesMax));
  }
  uint64_t bytes = manifest.memory_bytes();
  for (const auto& [other, entry] : entries_) bytes += other == name ? 0 : entry.memory_bytes;
  if (bytes > kMemoryBytesMax) return states_too_large();
  return {};
}

Status StateCatalog::check_fits_server(const Manifest& manifest) {
  if (manifest.account != deps_.directory.owner_account()) {
    return Error(Code::kConflict,
                 fmt::format("the state belongs to the account {}, and this server to {}: start "
                             "it with the same --account",
                             manifest.account, deps_.directory.owner_account()));
  }
  for (const SavedRow& row : manifest.rows) {
    if (!belongs_to_state(deps_.scope, row.key)) return damaged_state("it has a server's own row");
  }
  return keys_.check(manifest);
}

StateCatalog::Entry& StateCatalog::add(const std::string& name, Manifest manifest) {
  // First, so that blobs which the replaced state has too are held all the time.
  deps_.store.hold(manifest.blobs);
  deps_.store.pass_stamp(manifest.stamp);
  forget(name);
  Entry& entry = entries_[name];
  entry.info = manifest.info(name);
  entry.memory_bytes = manifest.memory_bytes();
  entry.manifest = std::move(manifest);
  return entry;
}

void StateCatalog::forget(const std::string& name) {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return;
  if (base_ == &found->second.manifest) base_ = nullptr;
  deps_.store.release(found->second.manifest.blobs);
  entries_.erase(found);
}

Result<StateCatalog::Entry*> StateCatalog::publish(const std::string& name, Manifest manifest) {
  TRY(deps_.flush());
  if (const auto old = entries_.find(name); old != entries_.end()) {
    TRY(old->second.info.damage.empty() ? folder_.add_loose(old->second.manifest.blobs)
                                        : folder_.remove(name));
  }
  TRY(folder_.write(name, manifest));
  Entry& entry = add(name, std::move(manifest));
  entry.checked_health = health_of(deps_.store);
  return &entry;
}

Result<StateInfo> StateCatalog::save(const std::string& name, std::string attachment) {
  TRY(check_state_name(name));
  const MutexLock lock(mutex_);
  Result<StateInfo> saved = save_paused(name, std::move(attachment));
  try_free_loose();
  return saved;
}

Result<StateInfo> StateCatalog::save_paused(const std::string& name, std::string attachment) {
  const TrackingStore::Pause pause = deps_.loops.run(deps_.store.pause());
  Manifest manifest;
  manifest.saved_ms = deps_.clock.wall_now().time_since_epoch().count();
  manifest.stamp = deps_.store.next_stamp();
  manifest.account = deps_.directory.owner_account();
  manifest.keys = keys_.save();
  manifest.attachment = std::move(attachment);
  LiveRows rows(deps_.store, deps_.scope);
  TRY_ASSIGN(manifest.rows, deps_.loops.run(rows.read()));
  TRY_ASSIGN(manifest.blobs, blobs_of(manifest.rows));
  TRY(check_capacity(name, manifest));
  TRY_ASSIGN(const Entry* const entry, publish(name, std::move(manifest)));
  base_ = &entry->manifest;
  deps_.store.track_changes(tracked_keys_max(entry->manifest));
  return entry->info;
}

Result<std::string> StateCatalog::prepare(const std::string& name) {
  const MutexLock lock(mutex_);
  TRY_ASSIGN(const Entry* const entry, find_whole(name));
  return entry->manifest.attachment;
}

Result<StateInfo> StateCatalog::restore(const std::string& name) {
  const MutexLock lock(mutex_);
  TRY_ASSIGN(const Entry* const entry, find_whole(name));
  TRY(deps_.before_restore());
  const Manifest* const base = std::exchange(base_, nullptr);
  LiveRows rows(deps_.store, deps_.scope);
  object::WipeRequest request = deps_.scope;
  request.replace = [&] { return restore_rows(deps_.store, rows, base, entry->manifest); };
  const Status replaced = deps_.loops.run(deps_.objects.wipe(request));
  // Also after a failure, because a wipe removes only the users that the directory knows.
  directory_is_stale_ = directory_is_stale_ || rows.changed_directory();
  if (directory_is_stale_) TRY(deps_.loops.run(iam::load_restored(deps_.directory)));
  directory_is_stale_ = false;
  TRY(replaced);
  TRY(keys_.restore(entry->manifest));
  TRY(deps_.flush());
  base_ = &entry->manifest;
  try_free_loose();
  return entry->info;
}

Status StateCatalog::remove(const std::string& name) {
  const MutexLock lock(mutex_);
  TRY(find(name));
  TRY(folder_.remove(name));
  forget(name);
  const Status freed = free_loose();
  if (freed.ok()) return {};
  return freed.error().with_context("the state is removed, but its space is not free yet");
}

std::vector<StateInfo> StateCatalog::list() {
  const MutexLock lock(mutex_);
  std::vector<StateInfo> all;
  all.reserve(entries_.size());
  for (const auto& named : entries_) all.push_back(named.second.info);
  return all;
}

Status StateCatalog::write(const std::string& name, const WriteBytes& out) {
  const MutexLock lock(mutex_);
  TRY_ASSIGN(const Entry* const entry, find_whole(name));
  TRY(out(as_bytes(encode_manifest(entry->manifest))));
  return deps_.loops.run(write_blobs(deps_.store, deps_.pool, entry->manifest.blobs, out));
}

Result<StateInfo> StateCatalog::read(const std::string& name, const ReadBytes& in,
                                     const AcceptAttachment& accept) {
  TRY(check_state_name(name));
  const MutexLock lock(mutex_);
  try_free_loose();  // an interrupted attempt may have taken the space
  Result<StateInfo> received = receive(name, in, accept);
  try_free_loose();
  return received;
}

Result<StateInfo> StateCatalog::receive(const std::string& name, const ReadBytes& in,
                                        const AcceptAttachment& accept) {
  TRY_ASSIGN(Manifest manifest, read_manifest(in));
  TRY(check_capacity(name, manifest));
  TRY(check_fits_server(manifest));
  TRY_ASSIGN(std::vector<PlacedBlob> copies,
             deps_.loops.run(read_blobs(deps_.store, deps_.pool, folder_, manifest.blobs, in)));
  TRY(accept(manifest.attachment));
  manifest.replace_blobs(std::move(copies));
  TRY_ASSIGN(const Entry* const entry, publish(name, std::move(manifest)));
  return entry->info;
}

Status StateCatalog::free_loose() {
  if (!folder_.has_loose()) return {};
  TRY_ASSIGN(const std::vector<PlacedBlob> loose, folder_.read_loose());
  std::map<store::BlobId, PlacedBlob> unheld;
  for (const PlacedBlob& blob : loose) {
    if (!deps_.store.is_held(blob.ref.id)) unheld.emplace(blob.ref.id, blob);
  }
  if (!unheld.empty()) {
    const TrackingStore::Pause pause = deps_.loops.run(deps_.store.pause());
    LiveRows rows(deps_.store, deps_.scope);
    TRY(deps_.loops.run(rows.drop_unused(std::move(unheld))));
    TRY(deps_.flush());
  }
  return folder_.forget_loose();
}

void StateCatalog::try_free_loose() {
  const Status freed = free_loose();
  if (!freed.ok()) log::warning("state.space_kept", {{"error", freed.error().to_string()}});
}

}  // namespace

Result<std::unique_ptr<SavedStates>> open_states(CatalogDeps deps) {
  auto catalog = std::make_unique<StateCatalog>(std::move(deps));
  TRY(catalog->open());
  return std::unique_ptr<SavedStates>(std::move(catalog));
}

}  // namespace strata::states
