// Selects drives for reads and writes, frees dropped blobs, and times out stuck drives.
#include "objstore/store/local/core.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/error_values.h"
#include "common/base/log.h"
#include "common/base/strings.h"
#include "objstore/store/error_variants.h"

namespace strata::store::local {

namespace {

// Whether the drive is marked as holding misplaced rows. True if the mark cannot be read.
bool may_have_strays(const Member& member) {
  if (!member.in_service()) return false;
  const auto mark = member.drive->records().has_mark(drive::kStraysName);
  return !mark.ok() || *mark;
}

}  // namespace

Core::Core(Members opened, const Recovered& recovered, Deps deps)
    : cluster(opened.proposal.record.cluster),
      replicas(opened.replicas),
      durability(deps.durability),
      ledger(std::move(deps.ledger)),
      reserve_file_bytes_max(deps.reserve_file_bytes_max),
      small_blob_bytes_max(deps.small_blob_bytes_max),
      record_seed(drive::RecordSeed::of_cluster(cluster)),
      left_out(std::move(opened.left_out)),
      pool(deps.pool),
      memory(deps.memory),
      buffers(memory == nullptr ? kTiB : memory->limit()),
      drive_thread(std::move(deps.drive_thread)),
      drive_timeout(deps.drive_timeout),
      drive_left(std::move(deps.drive_left)),
      order(recovered.start, recovered.read_only_agreed, deps.durability),
      receipts(recovered.receipts),
      suspects(deps.clock, deps.read_wait_max),
      random(deps.random),
      background(deps.pool),
      pins([this](std::vector<DroppedBlobs> free) { free_dropped(std::move(free)); }) {
  const drive::Identity& record = opened.proposal.record;
  bool strays = !record.next.empty();
  std::vector<Assignment> current;
  std::vector<Assignment> all;  // the incoming ones too
  for (size_t i = 0; i < opened.all.size(); ++i) {
    strays = strays || may_have_strays(opened.all[i]);
    current.push_back({.member = opened.all[i].record,
                       .instance = i,
                       .role = recovered.joining[i] ? Role::kJoining : Role::kServing});
  }
  all = current;
  for (const Member& member : opened.incoming) {
    all.push_back({.member = member.record, .instance = all.size(), .role = Role::kJoining});
  }
  for (std::vector<Member>* list : {&opened.all, &opened.incoming}) {
    for (Member& member : *list) {
      add_instance(
          {std::move(member.path), std::move(member.state), std::move(member.drive), member.away});
    }
  }
  auto first = std::make_unique<View>(View{.layout = record.layout,
                                           .current = Plan(current, replicas),
                                           .next = std::nullopt,
                                           .next_counted = false,
                                           .strays = strays});
  if (!record.next.empty()) {
    std::vector<Assignment> next;
    for (const drive::MemberRecord& member : record.next) {
      const auto assignment = std::ranges::find_if(
          all, [&](const Assignment& p) { return p.member.drive == member.drive; });
      next.push_back(
          {.member = member, .instance = assignment->instance, .role = assignment->role});
    }
    first->next.emplace(std::move(next), replicas);
  }
  set_view(std::move(first));
  for (const LeftOut& folder : left_out) {
    if (folder.has_left && drive_left) drive_left(folder.path);
  }
  monitor_.emplace(drive_loop(), last_chance(), [this] { poll_drives(); });
}

void Core::free_dropped(std::vector<DroppedBlobs> free) {
  const bool files = std::ranges::any_of(free, [](const DroppedBlobs& dropped) {
    return std::ranges::any_of(dropped.blobs,
                               [](const drive::BlobName& blob) { return !blob.in_index; });
  });
  auto work = [this, free = std::move(free)] {
    for (const DroppedBlobs& dropped : free) {
      for (const size_t member : writers(dropped.placement)) {
        drive(member).free_dropped(dropped.blobs);
      }
    }
  };
  // Small blobs are only queued for the committers. Removing files may block, so it uses the pool.
  if (files) {
    background.run_always(std::move(work));
  } else {
    work();
  }
}

void Core::poll_drives() {
  for (size_t i = 0; i < instances(); ++i) {
    if (!instance(i).drive) continue;
    // Waiting for space is not being late. After a pause of the process, the writer may not yet
    // have said again that it waits.
    const bool waits = drive(i).space().has_waiting_write();
    const bool was_late = late_[i];
    late_[i] = !waits && drive(i).committer().stuck(drive_timeout - last_chance());
    if (!drive(i).committer().stuck(drive_timeout)) continue;
    if (waits) drive(i).committer().notify_overdue();  // it resumes when there is space
    if (waits || !was_late) continue;
    drive(i).health().take_out(drive::timeout_reason(drive_timeout));
    drive(i).committer().abandon(drive(i).health().check().error());
  }
  probe_suspects();
}

void Core::probe_suspects() {
  for (const size_t instance : suspects.begin_probes()) {
    if (!background.run([this, instance] { probe(instance); }))
      (void)suspects.probe_ended(instance, false);
  }
}

void Core::probe(size_t instance) {
  if (!drive(instance).in_service()) {
    suspects.forget(instance);
    return;
  }
  const SteadyTime begun = suspects.now();
  const Status probed = drive(instance).probe();
  const bool in_time = probed.ok() && suspects.now() - begun <= suspects.read_wait_max();
  if (suspects.probe_ended(instance, in_time)) {
    log::info("drive.not_suspect", {{"path", drive(instance).path()}});
  }
}

Core::~Core() {
  monitor_.reset();
  for (size_t i = 0; i < instances(); ++i) {
    if (instance(i).drive) drive(i).space().stop_waiting();
  }
  background.drain();
  for (size_t i = 0; i < instances(); ++i) {
    if (instance(i).drive) drive(i).committer().stop();
  }
  background.drain();
}

void Core::add_instance(DriveInstance instance) {
  const size_t number = instance_count_.load();
  CHECK(number < kInstancesMax, "the caller checks that another drive fits");
  if (instance.drive) {
    instance.drive->committer().use_loop(drive_loop(), pool);
    instance.drive->begin_background_work();
  }
  instances_[number] = std::make_unique<DriveInstance>(std::move(instance));
  instance_count_.store(number + 1);
}

void Core::set_view(std::unique_ptr<const View> view) {
  view_.store(view.get(), std::memory_order_release);
  views_.push_back(std::move(view));
}

void Core::prefer_one_of_a_filesystem(std::vector<size_t>& instances) const {
  for (size_t i = 1; i < instances.size(); ++i) {
    const bool beside = drive(instances[i])
                            .space()
                            .share()
                            .same_filesystem(drive(instances.front()).space().share());
    if (beside && instances[i] < instances.front()) std::swap(instances[i], instances.front());
  }
}

std::vector<size_t> Core::in_service(uint64_t hash) const {
  const Plan& plan = view().current;
  std::vector<size_t> instances = plan.placement.targets(hash);
  size_t kept = 0;
  for (const size_t slot : instances) {
    const Assignment& assignment = plan.assignments[slot];
    if (assignment.role != Role::kServing || !instance(assignment.instance).in_service()) continue;
    instances[kept++] = assignment.instance;
  }
  instances.resize(kept);
  prefer_one_of_a_filesystem(instances);
  suspects.order(instances);
  return instances;
}

std::vector<size_t> Core::serving() const {
  std::vector<size_t> found;
  for (const Assignment& assignment : view().current.assignments) {
    if (assignment.role == Role::kServing && instance(assignment.instance).in_service())
      found.push_back(assignment.instance);
  }
  std::ranges::sort(found);
  return found;
}

std::vector<size_t> Core::writers(uint64_t hash) const {
  const View& now = view();
  std::vector<size_t> instances;
  const auto add = [&](const Plan& plan) {
    for (const size_t slot : plan.placement.targets(hash)) {
      const size_t number = plan.assignments[slot].instance;
      if (instance(number).in_service() && !is_one_of(number, instances))
        instances.push_back(number);
    }
  };
  add(now.current);
  if (now.next) add(*now.next);
  return instances;
}

bool Core::all_in_service(const View& view) const {
  const auto serves = [this](const Assignment& assignment) {
    return assignment.role == Role::kServing && instance(assignment.instance).in_service();
  };
  return !view.next && std::ranges::all_of(view.current.assignments, serves);
}

drive::Id128 Core::new_id() {
  drive::Id128 id;
  const MutexLock lock(random_mutex);
  random.fill(id.bytes);
  return id;
}

drive::Id128 Core::new_blob_id() {
  drive::Id128 id;
  const MutableBytes all(id.bytes);
  store_big(all.data(), order.stamp());
  const MutexLock lock(random_mutex);
  random.fill(all.subspan(sizeof(uint64_t)));
  return id;
}

Status Core::check_fits(const std::vector<size_t>& instances, uint64_t bytes) const {
  for (const size_t one : instances) {
    const auto shares = [&](size_t other) {
      return drive(other).space().share().same_filesystem(drive(one).space().share());
    };
    const auto copies = static_cast<uint64_t>(std::ranges::count_if(instances, shares));
    TRY(drive(one).space().check_fits(copies * bytes));
  }
  return {};
}

std::string Core::why_not(const Assignment& assignment) const {
  const DriveInstance& one = instance(assignment.instance);
  if (one.in_service()) {
    return assignment.role == Role::kServing ? ""
                                             : fmt::format("drive {} is being filled", one.path);
  }
  const std::string id = assignment.member.drive.to_hex();
  if (assignment.member.is_lost()) {
    return fmt::format("drive {0} is lost: `strata drive replace {0} PATH` or `drain {0}`", id);
  }
  if (one.drive) return one.drive->health().check().error().message;
  return fmt::format("drive {}: {}", one.path.empty() ? id : one.path, one.state);
}

Error Core::too_few_drives(uint64_t hash) const {
  const Plan& plan = view().current;
  Error error(Code::kIo, kReasonTooFewDrives, "too few drives are in service for this");
  for (const size_t slot : plan.placement.targets(hash)) {
    error = with_why_not(std::move(error), plan.assignments[slot]);
  }
  return error;
}

Error Core::too_few_drives_for_all(std::string_view what) const {
  Error error(Code::kIo, kReasonTooFewDrives, std::string(what));
  for (const Assignment& assignment : view().current.assignments) {
    error = with_why_not(std::move(error), assignment);
  }
  return error;
}

Error Core::with_why_not(Error error, const Assignment& assignment) const {
  const std::string why = why_not(assignment);
  if (why.empty()) return error;
  error.message += "; " + why;
  const DriveInstance& one = instance(assignment.instance);
  if (one.drive || one.away != Away::kWaiting || assignment.member.is_lost()) return error;
  return std::move(error).with(error_value::kVariant, store::variant::kDriveWaits);
}

}  // namespace strata::store::local
