// Instances: stores the list in the data folder or the object store, and moves it between them.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/export/registry/instances.h"
#include "common/base/log.h"

namespace strata::exports {
namespace {

// The reason of an internal error that aborts an update with nothing to write.
constexpr std::string_view kNothingNew = "instances_unchanged";

// On a conflict over an instance or a volume, the shared list wins.
void merge_list(InstanceList& into, const InstanceList& own, const std::string& server) {
  for (const Instance& one : own.instances) {
    if (std::ranges::count(into.instances, one.id, &Instance::id) == 0) {
      into.instances.push_back(one);
    }
  }
  std::ranges::sort(into.instances, {}, &Instance::id);
  for (Reservation one : own.reservations) {
    if (std::ranges::count(into.reservations, one.volume, &Reservation::volume) != 0) continue;
    one.server = server;
    into.reservations.push_back(std::move(one));
  }
  into.merged.push_back(server);
}

}  // namespace

Result<std::unique_ptr<Instances>> Instances::open(io::FileSystem& files, const std::string& data,
                                                   const io::Clock& clock, RandomSource& random,
                                                   InstanceStore store) {
  std::unique_ptr<Instances> self(
      new Instances(files, io::join_path(data, kInstancesName), clock, random, std::move(store)));
  if (const Status loaded = self->load(); !loaded.ok()) {
    return Error(Code::kCorrupt, fmt::format("the list of instances {}: {}; remove it and register "
                                             "the machines again",
                                             self->path_, loaded.error().message));
  }
  if (!self->is_shared()) return self;
  // If the pool is full, the local list still applies, and the next change shares it.
  Status shared = self->refresh();
  if (shared.ok() && self->has_file_to_share()) {
    shared = self->update([](InstanceList&) { return Status(); });
  }
  if (!shared.ok()) log::warning("instances.not_shared", {{"error", shared.error().to_string()}});
  return self;
}

Status Instances::load() {
  const auto bytes = io::read_file(files_, path_, kInstanceListBytesMax);
  if (!bytes.ok()) {
    if (bytes.error().code != Code::kNotFound) return bytes.error();
    if (!is_shared() && store_.backend != nullptr) take_from_store();
    return {};
  }
  TRY_ASSIGN(InstanceList list, decode_instance_list(*bytes));
  remember(std::move(list));
  const MutexLock lock(mutex_);
  if (is_shared()) of_file_ = list_;
  return {};
}

// Adopts a list that a migration from a cluster left in the store. A failure is not fatal: volumes
// are served without the drives.
void Instances::take_from_store() {
  const auto bytes = store_.backend->get(kInstancesName, kInstanceListBytesMax);
  if (!bytes.ok() && bytes.error().code == Code::kNotFound) return;
  const Result<InstanceList> stored = bytes.ok() ? decode_instance_list(*bytes) : bytes.error();
  const auto take = [&](InstanceList& list) {
    list.instances = stored->instances;
    for (Reservation one : stored->reservations) {
      one.server.clear();
      if (std::ranges::count(list.instances, one.instance, &Instance::id) == 0) continue;
      list.reservations.push_back(std::move(one));
    }
    return Status();
  };
  Status taken = stored.ok() ? update(take) : Status(stored.error());
  if (taken.ok()) taken = store_.backend->remove(kInstancesName);
  if (!taken.ok()) log::info("instances.not_taken", {{"error", taken.error().to_string()}});
}

Status Instances::copy_to_store() {
  if (is_shared() || store_.backend == nullptr) return {};
  const MutexLock no_change(changing_);
  const auto list = now();
  if (list->instances.empty()) return store_.backend->remove(kInstancesName);
  TRY_ASSIGN(const std::string text, encode_instance_list(*list));
  return store_.backend->put(kInstancesName, as_bytes(text), false);
}

std::shared_ptr<const InstanceList> Instances::now() const {
  const MutexLock lock(mutex_);
  return list_;
}

// Caches the list unless it is stale: concurrent reads may finish out of order.
void Instances::remember(InstanceList list) {
  const MutexLock lock(mutex_);
  if (list.revision >= list_->revision) list_ = std::make_shared<InstanceList>(std::move(list));
}

Result<InstanceList> Instances::shared_list(const ByteVector* stored) const {
  Result<InstanceList> list = stored == nullptr ? InstanceList() : decode_instance_list(*stored);
  if (!list.ok()) {
    return Error(Code::kCorrupt,
                 fmt::format("the list of instances {}/{}: {}", store_.backend->name(),
                             kInstancesName, list.error().message));
  }
  const MutexLock lock(mutex_);
  if (of_file_ == nullptr) {
    std::erase(list->merged, store_.server);
  } else if (std::ranges::count(list->merged, store_.server) == 0) {
    merge_list(*list, *of_file_, store_.server);
  }
  return list;
}

Status Instances::refresh() {
  if (!is_shared()) return {};
  const auto known = now();
  const auto bytes = store_.backend->get(kInstancesName, kInstanceListBytesMax);
  if (!bytes.ok() && bytes.error().code != Code::kNotFound) return bytes.error();
  TRY_ASSIGN(InstanceList list, shared_list(bytes.ok() ? &*bytes : nullptr));
  if (list.revision >= known->revision) {
    remember(std::move(list));
    return {};
  }
  // Older than what was known before the read: somebody has removed or replaced the object.
  const MutexLock lock(mutex_);
  list_ = std::make_shared<InstanceList>(std::move(list));
  return {};
}

Status Instances::update(const Edit& edit) {
  const MutexLock one_at_a_time(changing_);
  if (refuses_changes_) {
    return Error(Code::kBusy, "the instances are being moved to another place: try again there");
  }
  if (is_shared()) return update_shared(edit);
  InstanceList next = *now();
  const Result<std::string> before = encode_instance_list(next);
  TRY(edit(next));
  TRY_ASSIGN(const std::string text, encode_instance_list(next));
  if (before.ok() && *before == text) return {};
  TRY(io::write_file_atomic(files_, path_, as_bytes(text)));
  remember(std::move(next));
  return {};
}

Status Instances::update_shared(const Edit& edit) {
  InstanceList next;
  const auto edited = [&](const ByteVector* stored) -> Result<std::string> {
    TRY_ASSIGN(next, shared_list(stored));
    remember(next);
    TRY(edit(next));
    TRY_ASSIGN(const std::string text, encode_instance_list(next));
    if (stored != nullptr && next.revision != 0 && text == as_text(*stored)) {
      return Error(Code::kAlreadyExists, kNothingNew, "the list is as it was");
    }
    ++next.revision;
    return encode_instance_list(next);
  };
  const Status stored = store_.backend->update(kInstancesName, kInstanceListBytesMax, edited);
  if (!stored.ok() && stored.error().reason != kNothingNew) return stored.error();
  remember(std::move(next));
  retire_file();
  return {};
}

bool Instances::has_file_to_share() const {
  const MutexLock lock(mutex_);
  return of_file_ != nullptr;
}

// Until the file is gone the list names this server, so that a restart revives nothing from it.
void Instances::retire_file() {
  if (!has_file_to_share()) return;
  Status renamed = files_.rename(path_, path_ + ".taken");
  if (renamed.ok() || renamed.error().code == Code::kNotFound) {
    renamed = files_.sync_directory(io::parent_path(path_));
  }
  if (!renamed.ok()) {
    return log::warning("instances.file_left", {{"error", renamed.error().to_string()}});
  }
  log::info("instances.shared", {{"file", path_}});
  const MutexLock lock(mutex_);
  of_file_.reset();
}

}  // namespace strata::exports
