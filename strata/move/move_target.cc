// Implements a migration's target for a data folder or a Ceph pool.
#include "strata/move/move_target.h"

#include <unistd.h>

#include <filesystem>

#include "blockdev/rbd/volumes.h"
#include "objstore/cluster/cluster_store.h"
#include "objstore/replica/members/replica_set.h"
#include "objstore/transfer/transfer.h"
#include "strata/base/data_folder.h"
#include "strata/base/drive_list.h"
#include "strata/base/git_ignore.h"

namespace strata::roof {
namespace {

bool is_own_folder(const std::string& to, const ServeOptions& options) {
  std::error_code absent;
  return !to.starts_with(kCephPlace) && std::filesystem::equivalent(to, options.data, absent);
}

// The name of the migration's source.
std::string source_name(const ServeOptions& options) {
  return options.store_pool.empty() ? absolute_path(options.data)
                                    : std::string(kCephPlace) + options.store_pool;
}

class Target final : public transfer::MoveTarget {
 public:
  Target(std::string to, const MoveGround& ground) : to_(std::move(to)), ground_(ground) {}
  [[nodiscard]] Status open_cluster(const std::string& data_pool = {});
  [[nodiscard]] Status open_drives();

  [[nodiscard]] Status claim(const std::string& data_pool) override;
  [[nodiscard]] Result<bool> step() override;
  void begin_again() override;
  [[nodiscard]] bool alike() const override;
  [[nodiscard]] uint64_t count(transfer::MoveStatus& status) const override;
  [[nodiscard]] Status hand_over() override;
  [[nodiscard]] Status open_to_servers() override;
  [[nodiscard]] Result<bool> take_back() override;

 private:
  [[nodiscard]] Status open_volumes();

  const std::string to_;
  const MoveGround ground_;
  std::unique_ptr<DataFolder> data_folder_;  // of drives, unless it is this server's own
  std::unique_ptr<replica::Store> store_;
  std::unique_ptr<transfer::VolumePlace> place_;
  std::optional<transfer::Transfer> rows_;
  std::optional<transfer::VolumeTransfer> volumes_;
  bool at_volumes_ = false;  // a pass goes over the rows first
};

Status Target::open_cluster(const std::string& data_pool) {
  cluster::ClusterStoreOptions options;
  options.data_pool = data_pool;
  options.pool = to_.substr(kCephPlace.size());
  options.memory = &ground_.memory;
  TRY_ASSIGN(store_, cluster::ClusterStore::open(std::move(options), ground_.pool, ground_.clock));
  return {};
}

Status Target::open_drives() {
  const std::string folder = absolute_path(to_);
  if (!is_own_folder(to_, ground_.options)) {
    TRY_ASSIGN(data_folder_, DataFolder::open(ground_.files, folder, getpid()));
    keep_out_of_git(ground_.files, folder, {});
  }
  replica::ReplicaSetOptions options;
  options.workers.clock = &ground_.clock;
  options.memory = &ground_.memory;
  for (const char* const name : {"drive1", "drive2", "drive3"}) {
    options.drives.push_back({&ground_.files, io::join_path(folder, name)});
  }
  TRY_ASSIGN(store_, replica::ReplicaSet::open(std::move(options), ground_.pool, ground_.random));
  return {};
}

Status Target::open_volumes() {
  if (volumes_) return {};
  const ServeOptions& options = ground_.options;
  if (to_.starts_with(kCephPlace)) {
    const std::string pool =
        options.rbd_pool_given ? options.rbd_pool : to_.substr(kCephPlace.size());
    TRY_ASSIGN(auto cluster, rbd::RbdVolumes::open(pool));
    place_ = transfer::place_in_cluster(std::move(cluster));
  } else {
    TRY_ASSIGN(place_, transfer::place_in_folder(ground_.files, volumes_path(absolute_path(to_)),
                                                 data_folder_ == nullptr));
  }
  TRY_ASSIGN(std::string copies, ground_.loops.run(transfer::read_copied_volumes(*store_)));
  const auto remember = [this](std::string ids) {
    return ground_.loops.run(transfer::write_copied_volumes(*store_, std::move(ids)));
  };
  volumes_.emplace(transfer::VolumeTransfer::Ground{
      ground_.catalog, *place_, volumes_staying(to_, options), std::move(copies), remember});
  return {};
}

Status Target::claim(const std::string& data_pool) {
  TRY(ground_.loops.run(transfer::claim_target(*store_, source_name(ground_.options))));
  // Opening records it, so only in a pool that is ours.
  if (!data_pool.empty()) TRY(open_cluster(data_pool));
  rows_.emplace(ground_.store, *store_);
  // Objects alone do without librbd.
  TRY_ASSIGN(const std::string copies, ground_.loops.run(transfer::read_copied_volumes(*store_)));
  return copies.empty() ? Status() : open_volumes();
}

Result<bool> Target::step() {
  if (!at_volumes_) {
    TRY_ASSIGN(at_volumes_, ground_.loops.run(rows_->step()));
    return false;
  }
  if (!ground_.catalog.keys().empty()) TRY(open_volumes());
  TRY_ASSIGN(const bool ended, volumes_ ? volumes_->step() : Result<bool>(true));
  at_volumes_ = !ended;
  return ended;
}

void Target::begin_again() {
  at_volumes_ = false;
  rows_->begin_again();
  if (volumes_) volumes_->begin_again();
}

bool Target::alike() const {
  return rows_->differences() == 0 && (!volumes_ || volumes_->differences() == 0);
}

uint64_t Target::count(transfer::MoveStatus& status) const {
  const transfer::Copied volumes = volumes_ ? volumes_->copied() : transfer::Copied();
  status.rows = rows_->counts().rows;
  status.removed = rows_->counts().removed;
  status.bytes = rows_->counts().bytes + volumes.written_bytes;
  return rows_->counts().bytes + volumes.read_bytes;
}

Status Target::hand_over() {
  if (!is_own_folder(to_, ground_.options)) TRY(ground_.catalog.tie_to_store(true));
  if (ground_.options.kms_key_file_given) return {};
  if (to_.starts_with(kCephPlace)) return ground_.keys.copy_to(*store_);
  return ground_.keys.copy_to(ground_.files, io::join_path(absolute_path(to_), "keys"));
}

Status Target::open_to_servers() {
  return ground_.loops.run(transfer::open_target(*store_, source_name(ground_.options)));
}

Result<bool> Target::take_back() {
  TRY_ASSIGN(const bool unused,
             ground_.loops.run(transfer::close_target(*store_, source_name(ground_.options))));
  if (!unused) return false;
  TRY(ground_.catalog.tie_to_store(false));
  // In the pool that this server uses, a copy would replace a volume that is deleted.
  if (volumes_staying(to_, ground_.options) == transfer::Staying::kInCluster) {
    TRY(open_volumes());
    TRY(volumes_->remove_copies());
  }
  return true;
}

}  // namespace

transfer::Staying volumes_staying(const std::string& to, const ServeOptions& options) {
  using transfer::Staying;
  if (to.starts_with(kCephPlace)) {
    return options.rbd_pool_given ? Staying::kInCluster : Staying::kNone;
  }
  if (!is_own_folder(to, options)) return Staying::kNone;
  return options.store_pool.empty() ? Staying::kAll : Staying::kOnHost;
}

transfer::MoveWorker::Opened open_move_target(const MoveGround& ground, const std::string& to) {
  auto target = std::make_unique<Target>(to, ground);
  TRY(to.starts_with(kCephPlace) ? target->open_cluster() : target->open_drives());
  return std::unique_ptr<transfer::MoveTarget>(std::move(target));
}

transfer::MoveWorker::Opened reopen_move_target(const MoveGround& ground, const std::string& to) {
  if (!to.starts_with(kCephPlace)) TRY(ground.files.info(to));
  auto target = open_move_target(ground, to);
  if (target.ok() || target.error().reason != kDataInUseReason) return target;
  return std::unique_ptr<transfer::MoveTarget>();
}

}  // namespace strata::roof
