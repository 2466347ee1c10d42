// Instances: the registry of machines that the cloud APIs attach volumes to, and of the volumes
// reserved for each (instance_list.h).
//
// A machine registers under its name, and then uses its volumes over NBD or vhost-user. The server
// only refuses other machines: see instance_exports.h. A change is durable when its method returns.
//
// A server with drives has the list in DATA/instances.json. Servers that share a store have it
// there as one object, which changes by compare-and-swap: edits may run several times, and readers
// see the list as of the last change or refresh() through this server.
//
// Thread rule: opened by one thread; then from any thread that may block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/export/registry/handovers.h"
#include "blockdev/export/registry/instance_list.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/snapshot/repository/backend.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

// The server's object store.
struct InstanceStore {
  repository::RepositoryBackend* backend = nullptr;  // null: none
  bool shared = false;                               // with other servers
  std::string server = {};                           // this one's id
};

class Instances {
 public:
  // The arguments must outlive this. kCorrupt names the file and the remedy. A list found in the
  // other location (file or store) is adopted.
  [[nodiscard]] static Result<std::unique_ptr<Instances>> open(io::FileSystem& files,
                                                               const std::string& data,
                                                               const io::Clock& clock,
                                                               RandomSource& random,
                                                               InstanceStore store = {});

  [[nodiscard]] bool is_shared() const noexcept { return store_.shared; }
  // Learns what other servers have changed.
  [[nodiscard]] Status refresh();
  // Copies the local list into the object store, for servers that will share a copy of the store.
  [[nodiscard]] Status copy_to_store();
  // Used by a migration: while set, changes fail with kBusy.
  void refuse_changes(bool refuse) noexcept { refuses_changes_ = refuse; }

  // Registers the account's instance of that name, or returns the existing one. A given address
  // replaces the old one; without one, the old one stays. Connections to its volumes from other
  // addresses are closed.
  [[nodiscard]] Result<Instance> add(const std::string& account, const std::string& name,
                                     const std::optional<std::string>& address);
  // kNotFound; kConflict while a volume is reserved for it that still exists.
  [[nodiscard]] Status remove(const std::string& id, const volume::Catalog& volumes);
  // Removes all instances and reservations.
  [[nodiscard]] Status clear();
  // Adds all instances or none, evicting terminated ones if needed. If their token was used before,
  // adds none and returns the earlier instances. Sorted by launch index.
  [[nodiscard]] Result<std::vector<Instance>> add_launched(const std::vector<Instance>& launched);
  // Edits one instance; kNotFound if it does not exist. If `edit` fails, nothing changes.
  [[nodiscard]] Status change(const std::string& id,
                              const std::function<Status(Instance& instance)>& edit);
  // Sorted by id. terminated_too: includes instances terminated in the last hour.
  [[nodiscard]] std::vector<Instance> list(bool terminated_too = false) const;
  // Among those of list(true).
  [[nodiscard]] std::optional<Instance> find(const std::string& id) const;

  // Reserves the volume for the instance or host. kConflict if it is reserved for one already;
  // kAlreadyExists if the instance has a device of that name.
  [[nodiscard]] Status reserve(const Reservation& wanted);
  // Ends the volume's reservation. If `instance` is given, only a reservation for that instance.
  [[nodiscard]] Status release(const std::string& volume, const std::string& instance = {});
  // Sets whether that volume ends with that instance; kNotFound if it is not reserved for it.
  [[nodiscard]] Status amend(const Reservation& wanted);
  [[nodiscard]] std::vector<Reservation> reservations() const;
  [[nodiscard]] std::optional<Reservation> reservation(std::string_view volume) const;
  // Whether the reservation is for this server's host, whose own attachment state takes precedence.
  [[nodiscard]] bool is_for_this_host(const Reservation& one) const;
  // False for a reservation whose volume no longer exists.
  [[nodiscard]] Result<bool> has_volume(const Reservation& one, const InstanceList& list,
                                        const volume::Catalog& volumes) const;
  // Whether a client, as device::ExportTable::lease_for() takes it, may use the volume: not if it
  // is reserved for an instance with another address, or handovers() refuses it.
  [[nodiscard]] bool admits(std::string_view volume, std::string_view client) const;
  // The client name for the instance's address; empty if it has no address or does not exist.
  [[nodiscard]] std::string client_of(std::string_view instance) const;
  [[nodiscard]] Handovers& handovers() noexcept { return handovers_; }

  [[nodiscard]] std::shared_ptr<const InstanceList> now() const;
  // Applies an arbitrary edit to the list. If the edit fails, nothing changes.
  using Edit = std::function<Status(InstanceList& list)>;
  [[nodiscard]] Status update(const Edit& edit);

 private:
  Instances(io::FileSystem& files, std::string path, const io::Clock& clock, RandomSource& random,
            InstanceStore store)
      : files_(files),
        path_(std::move(path)),
        clock_(clock),
        random_(random),
        store_(std::move(store)) {}
  [[nodiscard]] bool is_forgotten(const Instance& one) const;
  // kTooLarge if the list cannot hold `more` further instances.
  [[nodiscard]] Status ensure_capacity(InstanceList& list, size_t more) const;

  // instances_storage.cc
  [[nodiscard]] Status load();
  void take_from_store();
  // The shared list, merged with the local file's. stored: null if there is no object yet.
  [[nodiscard]] Result<InstanceList> shared_list(const ByteVector* stored) const;
  [[nodiscard]] Status update_shared(const Edit& edit) REQUIRES(changing_);
  [[nodiscard]] bool has_file_to_share() const;
  // Removes the local file, once the shared list includes its contents.
  void retire_file() REQUIRES(changing_);
  void remember(InstanceList list);

  io::FileSystem& files_;
  const std::string path_;
  const io::Clock& clock_;
  RandomSource& random_;
  const InstanceStore store_;
  Handovers handovers_;
  std::atomic<bool> refuses_changes_{false};
  Mutex changing_ ACQUIRED_BEFORE(mutex_);
  mutable Mutex mutex_;
  std::shared_ptr<const InstanceList> list_ GUARDED_BY(mutex_) = std::make_shared<InstanceList>();
  std::shared_ptr<const InstanceList> of_file_ GUARDED_BY(mutex_);  // still to be shared, or null
};

// The client name that device::ExportTable::lease_for() expects for this address; nullopt if it is
// not an IP address.
[[nodiscard]] std::optional<std::string> client_at(const std::string& address);

}  // namespace strata::exports
