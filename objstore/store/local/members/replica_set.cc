// Opens the local store, and implements its reads, scans and commits.
#include "objstore/store/local/members/replica_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "common/base/digest/checksum.h"
#include "objstore/store/local/blob_source.h"
#include "objstore/store/local/healer.h"
#include "objstore/store/local/hedged_read.h"
#include "objstore/store/local/members/barrier.h"
#include "objstore/store/local/members/moves.h"
#include "objstore/store/local/members/resync.h"
#include "objstore/store/local/members/return_monitor.h"
#include "objstore/store/local/members/status.h"
#include "objstore/store/local/merged_scan.h"
#include "objstore/store/local/pending_commit.h"
#include "objstore/store/local/recovery.h"
#include "objstore/store/local/replica_blob_writer.h"
#include "objstore/store/local/scrub/orphan_sweep.h"
#include "objstore/store/local/scrub/replica_inspector.h"
#include "objstore/store/local/scrub/scrub.h"
#include "objstore/store/move_placement.h"

namespace strata::store::local {

using async::Task;

namespace {

// The most attempts to submit one commit while the view keeps changing.
constexpr size_t kViewChangesMax = 64;

drive::BlobName name_of(const BlobRef& ref) {
  return drive::BlobName{
      .id = drive::Id128{ref.id.bytes}, .size_bytes = ref.size_bytes, .in_index = ref.in_index};
}

Status check_key(std::string_view key) {
  if (!key.empty() && key.size() <= kRowKeyBytesMax) return {};
  return Error(Code::kTooLarge,
               fmt::format("a row's key has 1 to {} bytes, not {}", kRowKeyBytesMax, key.size()));
}

constexpr size_t kMutationNamesMax = kMutationRowsMax * 2;  // rows and blobs together
static_assert(kMutationNamesMax <= drive::kLogNamesMax && kRowKeyBytesMax <= drive::kLogKeyBytesMax,
              "a drive must be able to read the log entry of every commit");

Status check_mutation(const Mutation& mutation) {
  const size_t names = mutation.puts.size() + mutation.deletes.size() + mutation.adopts.size() +
                       mutation.drops.size();
  if (names > kMutationNamesMax) return Error(Code::kTooLarge, "too many rows in one commit");
  if (mutation.puts.size() + mutation.deletes.size() > kMutationRowsMax) {
    return Error(Code::kTooLarge, "too many rows in one commit");
  }
  size_t bytes = 0;
  for (const Mutation::Put& put : mutation.puts) {
    TRY(check_key(put.key));
    if (put.value.size() > kRowValueBytesMax) {
      return Error(Code::kTooLarge, fmt::format("a row's value has at most {} bytes, not {}",
                                                kRowValueBytesMax, put.value.size()));
    }
    bytes += put.value.size();
  }
  for (const std::string& key : mutation.deletes) TRY(check_key(key));
  if (bytes > drive::kQueuedBytesMax) return Error(Code::kTooLarge, "too much in one commit");
  return {};
}

// Builds the change, without a sequence yet. From here on the blobs belong to the commit: if its
// outcome is in doubt they must stay.
drive::Change to_change(Mutation& mutation) {
  drive::Change change;
  change.placement = Placement::hash(mutation.placement);
  change.puts.reserve(mutation.puts.size());
  for (Mutation::Put& put : mutation.puts) {
    const uint64_t digest = digest::xxh3(as_bytes(put.value));
    change.puts.push_back({std::move(put.key), std::move(put.value), digest});
  }
  change.deletes = std::move(mutation.deletes);
  for (const BlobRef& ref : mutation.drops) change.drops.push_back(name_of(ref));
  return change;
}

using FoundRow = std::optional<drive::RowRecord>;

// A row: at once if the first drive has it in memory, else from pool threads.
Task<HedgedResult<FoundRow>> row_anywhere(Core& core, std::vector<size_t> drives, std::string key) {
  HedgedResult<FoundRow> hedged;
  while (!drives.empty()) {
    auto quick = core.drive(drives.front()).records().get_row(key, drive::Tier::kMemory);
    if (quick.ok() && quick->would_block) break;
    if (quick.ok()) {
      hedged.value.emplace(std::move(quick->row));
      co_return hedged;
    }
    hedged.bad.push_back(BadCopy{drives.front(), quick.error()});
    drives.erase(drives.begin());
  }
  std::function<Result<FoundRow>(size_t)> read_drive = [&core,
                                                        key](size_t member) -> Result<FoundRow> {
    TRY_ASSIGN(auto found, core.drive(member).records().get_row(key, drive::Tier::kDisk));
    return std::move(found.row);
  };
  auto rest = co_await hedged_read<FoundRow>(core, std::move(drives), std::move(read_drive));
  rest.bad.insert(rest.bad.begin(), hedged.bad.begin(), hedged.bad.end());
  co_return rest;
}

// Submits the commit to the drives of one view, and retries if the view changes meanwhile.
Task<Status> submit(Core& core, Mutation& mutation, std::shared_ptr<PendingCommit> commit) {
  for (size_t attempt = 0; attempt < kViewChangesMax; ++attempt) {
    const View& view = core.view();
    const std::vector<size_t> instances = core.writers(commit->change().placement);
    for (const auto& writer : mutation.adopts) {
      CO_TRY(co_await static_cast<ReplicaBlobWriter*>(writer.get())->ensure_copies(instances));
    }
    CO_TRY_ASSIGN(const bool submitted, PendingCommit::submit(commit, view));
    if (submitted) co_return Status();
  }
  co_return Error(Code::kBusy, "drives come and go too fast; try again");
}

// With one copy there is nothing to check: no loss is recorded while a drive is absent.
Status check_has_accounts(const ReplicaSetOptions& options, const Members& members,
                          const Placement& placement) {
  if (options.accounts_placement.empty() || !members.proposal.commanded || members.replicas == 1)
    return {};
  std::string absent;
  for (const size_t holder : placement.targets(Placement::hash(options.accounts_placement))) {
    const Member& member = members.all[holder];
    if (member.in_service()) return {};
    if (!member.record.is_lost())
      absent += fmt::format("; drive {}: {}", member.record.drive.to_hex(), member.state);
  }
  if (absent.empty()) return {};
  return Error(
      Code::kIo,
      "the accounts, users and policies are on a drive that is not there: bring it back, or, if it "
      "is gone for good and they with it, start with `--accept-loss ID` for it too" +
          absent);
}

}  // namespace

ReplicaSet::ReplicaSet(std::unique_ptr<drive::IndexCache> cache, std::unique_ptr<Core> core,
                       Generations generations, const WorkerOptions& workers,
                       std::vector<DriveFolderOption> folders)
    : cache_(std::move(cache)),
      core_(std::move(core)),
      own_clock_(std::make_unique<io::SystemClock>()),
      resync_(std::make_unique<Resync>(*core_, std::move(generations))),
      moves_(std::make_unique<Moves>(*core_, *resync_, *cache_)),
      returns_(std::make_unique<ReturnMonitor>(*core_, *moves_, std::move(folders))) {
  const io::Clock& clock = workers.clock != nullptr ? *workers.clock : *own_clock_;
  scrub_ = std::make_unique<Scrub>(*core_, clock, workers.scrub_period);
  inspector_ = std::make_unique<ReplicaInspector>(*core_);
  orphans_ = std::make_unique<OrphanSweep>(*core_, clock, workers.orphan_age);
}

ReplicaSet::~ReplicaSet() {
  if (notes_stop_) note_stop();
}

std::vector<worker::Job> ReplicaSet::workers() {
  return {{scrub_.get(), kScrubRate},
          {orphans_.get(), kOrphanSweepRate},
          {resync_.get(), kResyncRate},
          {returns_.get(), 0}};
}

Result<std::unique_ptr<ReplicaSet>> ReplicaSet::open(ReplicaSetOptions options,
                                                     async::BlockingPool& pool,
                                                     RandomSource& random) {
  if (!options.ledger) options.ledger = std::make_shared<io::SpaceLedger>();
  auto cache =
      std::make_unique<drive::IndexCache>(options.index_cache_bytes, options.index_write_bytes);
  TRY_ASSIGN(Members members, open_members(options, *cache, random));
  std::vector<Slot> slots;
  slots.reserve(members.all.size());
  for (const Member& member : members.all) {
    slots.push_back({member.record.slot, member.record.weight});
  }
  const Placement placement(std::move(slots), members.replicas);
  TRY(check_has_accounts(options, members, placement));
  TRY_ASSIGN(const Recovered recovered, recover(members, placement));
  const uint64_t rebuilt = members.rebuilt + members.repaired_at_open + recovered.damaged;
  TRY_ASSIGN(auto drive_thread, async::LoopThread::start("drive-io"));
  Core::Deps deps{.pool = pool,
                  .random = random,
                  .drive_thread = std::move(drive_thread),
                  .drive_timeout = options.drive_timeout,
                  .drive_left = std::move(options.drive_left),
                  .clock = options.workers.clock,
                  .read_wait_max = options.read_wait_max,
                  .durability = options.durability,
                  .ledger = options.ledger,
                  .reserve_file_bytes_max = options.reserve_file_bytes_max,
                  .small_blob_bytes_max = options.small_blob_bytes_max,
                  .memory = options.memory};
  drive::Identity record = members.proposal.record;
  auto core = std::make_unique<Core>(std::move(members), recovered, std::move(deps));
  core->corrupt_found = rebuilt;
  core->corrupt_healed = rebuilt;
  Generations generations(*core, std::move(record), !recovered.read_only_agreed);
  std::unique_ptr<ReplicaSet> set(new ReplicaSet(
      std::move(cache), std::move(core), std::move(generations), options.workers, options.drives));
  if (options.receipt_period > Duration::zero() && set->core_->replicas > 1) {
    set->receipts_ =
        std::make_unique<DriveMonitor>(set->core_->drive_loop(), options.receipt_period,
                                       [&core = *set->core_] { send_receipt(core); });
  }
  return set;
}

std::string ReplicaSet::group_of(const std::string& placement) const {
  // During a move, placements that share their drives now may end up on different ones.
  if (core_->is_moving()) return "placement " + placement;
  std::vector<size_t> slots = core_->view().current.placement.targets(Placement::hash(placement));
  std::ranges::sort(slots);
  std::string group;
  for (const size_t slot : slots) group += std::to_string(slot) + " ";
  return group;
}

void ReplicaSet::write_receipt() {
  send_receipt(*core_);
}

void ReplicaSet::note_stop() {
  // A receipt names only flushed changes. One that waits for space must not hold up the stop.
  constexpr Duration kFlushWait = std::chrono::seconds(2);
  if (core_->replicas > 1) (void)flush_changes(*core_, kFlushWait);
  write_receipt();
  const MutexLock lock(resync_->members_mutex());
  resync_->generations().close();
}

Status ReplicaSet::flush() {
  return flush_changes(*core_, kDriveWait);
}

void ReplicaSet::settle() {
  core_->background.drain();
  for (size_t i = 0; i < core_->instances(); ++i) {
    if (!core_->instance(i).drive) continue;
    std::promise<void> reached;
    if (core_->drive(i).committer().run([&](drive::Index&) { reached.set_value(); })) {
      reached.get_future().wait();
    }
  }
}

void ReplicaSet::wait_for_merges() {
  for (size_t i = 0; i < core_->instances(); ++i) {
    if (core_->instance(i).in_service()) core_->drive(i).index().wait_for_merges();
  }
}

void ReplicaSet::probe_suspects() {
  core_->probe_suspects();
}

std::string ReplicaSet::id() const {
  return core_->cluster.to_hex();
}

uint64_t ReplicaSet::flushes() const {
  uint64_t sum = 0;
  for (size_t i = 0; i < core_->instances(); ++i) {
    if (core_->instance(i).drive) sum += core_->drive(i).committer().groups();
  }
  return sum;
}

uint64_t ReplicaSet::deleted_passed() const {
  uint64_t total = 0;
  for (size_t i = 0; i < core_->instances(); ++i) {
    if (core_->instance(i).drive) total += core_->drive(i).reclaimer().deleted_passed();
  }
  return total;
}

worker::Worker& ReplicaSet::resync() {
  return *resync_;
}

worker::Worker& ReplicaSet::return_monitor() {
  return *returns_;
}

Status ReplicaSet::add_drive(DriveFolderOption folder) {
  return moves_->add(std::move(folder));
}
Status ReplicaSet::drain_drive(const std::string& which) {
  return moves_->drain(which);
}
Status ReplicaSet::replace_drive(const std::string& which, DriveFolderOption folder) {
  return moves_->replace(which, std::move(folder));
}
Status ReplicaSet::return_drive(const DriveFolderOption& folder) {
  return moves_->bring_back(folder, Moves::OlderCopy::kAccept);
}
Status ReplicaSet::accept_drive_loss(const std::string& which) {
  return moves_->accept_loss(which);
}

Sequence ReplicaSet::next_stamp() {
  return Sequence(core_->order.stamp());
}

Task<Result<std::optional<Row>>> ReplicaSet::get(std::string placement, std::string key) {
  Core& core = *core_;
  CO_TRY(check_key(key));
  const uint64_t hash = Placement::hash(placement);
  const uint64_t deleting = core.order.deleting(key);
  std::vector<size_t> drives = core.in_service(hash);
  auto hedged = co_await row_anywhere(core, std::move(drives), key);
  if (!hedged.value && hedged.bad.empty() && core.view().current.is_lost(hash)) {
    co_return std::optional<Row>();
  }
  if (!hedged.value) {
    report_bad(core, hedged.bad, "row", key);
    co_return no_copy_error(core, hedged, hash, "no drive has a good copy of the record");
  }
  if (!hedged.bad.empty()) heal_row(core, hedged.bad, hash, key);
  FoundRow row = std::move(*hedged.value);
  // Do not reveal a change before it is flushed on all its drives.
  if (!row) {
    co_await core.order.until_agreed(std::max(deleting, core.order.deleting(key)));
    co_return std::optional<Row>();
  }
  co_await core.order.until_agreed(row->sequence);
  co_return std::optional<Row>(Row{
      .key = std::move(key), .value = std::move(row->value), .sequence = Sequence(row->sequence)});
}

Task<Result<std::vector<Row>>> ReplicaSet::scan(ScanRequest request) {
  Core& core = *core_;
  if (request.rows_max == 0 || request.rows_max > kScanRowsMax) {
    co_return Error(Code::kInvalidArgument,
                    fmt::format("a scan asks for 1 to {} rows", kScanRowsMax));
  }
  uint64_t seen = core.order.deleting_any();
  auto job = [&core, &request] { return merged_scan(core, request); };
  auto rows = co_await core.pool.run(std::move(job));
  if (!rows.ok()) co_return rows;
  seen = std::max(seen, core.order.deleting_any());
  for (const Row& row : *rows) seen = std::max(seen, row.sequence.value());
  co_await core.order.until_agreed(seen);
  co_return rows;
}

Task<Result<std::unique_ptr<BlobWriter>>> ReplicaSet::create_blob(
    std::string placement, std::optional<uint64_t> expected_bytes) {
  Core& core = *core_;
  const uint64_t hash = Placement::hash(placement);
  const std::vector<size_t> targets = core.in_service(hash);
  if (targets.size() < core.quorum()) co_return core.too_few_drives(hash);
  const uint64_t expected = expected_bytes.value_or(0);
  if (expected > drive::kBlobBytesMax) {
    co_return Error(Code::kTooLarge,
                    fmt::format("a blob holds at most {} bytes", drive::kBlobBytesMax));
  }
  CO_TRY(core.check_fits(targets, expected));
  std::unique_ptr<BlobWriter> writer =
      std::make_unique<ReplicaBlobWriter>(core, hash, expected_bytes);
  co_return std::move(writer);
}

Task<Result<std::unique_ptr<async::ByteSource>>> ReplicaSet::read_blob(std::string placement,
                                                                       BlobRef blob,
                                                                       uint64_t offset,
                                                                       uint64_t length) {
  const drive::BlobName name = name_of(blob);
  co_return co_await open_blob_source(*core_, Placement::hash(placement), name, offset, length);
}

Task<Result<Sequence>> ReplicaSet::commit(Mutation mutation) {
  Core& core = *core_;
  const CommitCount::Guard during(commits_);
  if (mutation.placement != kMovePlacement) CO_TRY(check_accepts_changes());
  CO_TRY(check_mutation(mutation));
  drive::Change change = to_change(mutation);
  // Refused before the blobs change hands, so that they are removed with their writers.
  if (core.in_service(change.placement).size() < core.quorum()) {
    co_return core.too_few_drives(change.placement);
  }
  for (const std::shared_ptr<BlobWriter>& writer : mutation.adopts) {
    auto* const blob = dynamic_cast<ReplicaBlobWriter*>(writer.get());
    CHECK(blob != nullptr && blob->finished() && blob->placement() == change.placement,
          "a commit owns finished blobs of its own placement");
    change.adopts.push_back(blob->adopt());
  }
  PendingCommit::Outcome outcome;
  const auto commit = std::make_shared<PendingCommit>(core, std::move(change), outcome);
  const Status submitted = co_await submit(core, mutation, commit);
  if (!submitted.ok()) {
    for (const auto& writer : mutation.adopts) {
      static_cast<ReplicaBlobWriter*>(writer.get())->disown();
    }
    co_return submitted.error();
  }
  Result<uint64_t> sequence = co_await outcome;
  if (!sequence.ok()) co_return std::move(sequence).error();
  co_return Sequence(*sequence);
}

std::unique_ptr<ReadPin> ReplicaSet::pin() {
  return core_->pins.pin();
}

StoreStatus ReplicaSet::status() const {
  StoreStatus status = status_of(*core_, *resync_);
  for (DriveStatus& drive : status.drives) {
    if (drive.in_service || drive.joining) continue;
    if (const std::string why = returns_->refusal(drive.path); !why.empty()) {
      drive.state = "refused: " + why;
    }
  }
  return status;
}

}  // namespace strata::store::local
