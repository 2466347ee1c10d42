// Finds the correct version of a record, and repairs the replicas that differ.
#include "objstore/store/local/scrub/scrub_records.h"

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "objstore/store/local/scrub/repair.h"
#include "objstore/store/local/scrub/scrub_marks.h"

namespace strata::store::local {

namespace {

using drive::Table;

// How long a comparison waits for the changes that are in flight.
constexpr Duration kRecordAgreedWait = std::chrono::seconds(10);

std::string_view kind_of(Table table) {
  return table == Table::kRows ? "row" : "blob";
}

// Row keys are printed as text, other keys in hex.
std::string shown(Table table, const std::string& key) {
  return table == Table::kRows ? key : codec::to_hex(key);
}

// Too many open files: nothing is known of the copy, and the next pass looks again.
bool is_unread(const HeldCopy& copy) {
  return copy.error && copy.error->code == Code::kBusy;
}

Error missing_error() {
  return Error(Code::kCorrupt, "the copy is missing");
}

// The blob's bytes from one drive to another, verified on the way.
Status copy_data_from(Core& core, const drive::BlobName& name, size_t source, size_t target,
                      uint64_t observed_at) {
  if (!name.in_index) {
    TRY_ASSIGN(drive::BlobFileReader reader, core.drive(source).blobs().open(name));
    return core.drive(target).blobs().rewrite(name, reader);
  }
  TRY_ASSIGN(const io::SpaceHold space_hold,
             core.drive(target).space().hold_for_repair(name.size_bytes));
  TRY_ASSIGN(std::string small, core.drive(source).records().small_record(name));
  const std::string key(name.id.key());
  TRY(repair_record(core,
                    RecordRepair{.member = target,
                                 .table = Table::kData,
                                 .key = key,
                                 .observed = raw_record(core.drive(target), Table::kData, key),
                                 .record = std::move(small),
                                 .observed_at = observed_at}));
  return {};
}

}  // namespace

Status copy_data(Core& core, const drive::BlobName& name, uint64_t placement, size_t target,
                 uint64_t observed_at) {
  Status last = Error(Code::kCorrupt, "no drive has a good copy of the data");
  for (const size_t source : core.in_service(placement)) {
    if (source == target) continue;
    last = copy_data_from(core, name, source, target, observed_at);
    if (last.ok() || !core.drive(target).in_service()) return last;
  }
  return last;
}

void repair_and_count(Core& core, ScrubCounts& counts, RecordRepair repair, std::string_view kind) {
  const size_t member = repair.member;
  const std::string name = shown(repair.table, repair.key);
  const auto done = repair_record(core, std::move(repair));
  if (!done.ok()) {
    ++counts.failed;
    log::warning(
        "scrub.repair",
        {{"drive", core.drive(member).path()}, {kind, name}, {"error", done.error().to_string()}});
    return;
  }
  if (*done == Repaired::kCancelled) return;  // it has changed since: the next pass looks again
  ++counts.repaired;
  ++core.corrupt_healed;
  log::warning("healed", {{"drive", core.drive(member).path()}, {kind, name}});
}

Result<RecordVerifier::RecordInfo> RecordVerifier::info_of(Table table, std::string_view key,
                                                           std::string_view record) const {
  if (table == Table::kRows) {
    TRY_ASSIGN(const drive::RowRecord row, drive::decode_row(core_.seed(), key, record));
    return RecordInfo{.sequence = row.sequence, .placement = row.placement};
  }
  const std::optional<drive::Id128> id = drive::Id128::from_key(key);
  if (!id) return Error(Code::kCorrupt, "the key of a blob's record is not its id");
  TRY_ASSIGN(const drive::BlobRecord blob, drive::decode_blob(core_.seed(), *id, record));
  return RecordInfo{.sequence = blob.sequence, .placement = blob.placement};
}

RecordVerifier::ObservedCopy RecordVerifier::read(size_t member, Table table,
                                                  const std::string& key) const {
  ObservedCopy observed{.member = member,
                        .raw = raw_record(core_.drive(member), table, key),
                        .info = std::nullopt,
                        .error = std::nullopt};
  if (observed.raw.empty()) return observed;
  if (observed.raw.front() != '=') {
    observed.error = Error(Code::kCorrupt, observed.raw);
    return observed;
  }
  const auto info = info_of(table, key, std::string_view(observed.raw).substr(1));
  if (info.ok()) {
    observed.info = *info;
  } else {
    observed.error = info.error();
  }
  return observed;
}

void RecordVerifier::row(const std::string& key, const std::vector<HeldCopy>& copies) {
  owned(Table::kRows, key, copies);
}

void RecordVerifier::blob(const std::string& key, const std::vector<HeldCopy>& copies) {
  owned(Table::kBlobs, key, copies);
}

// Fast path: every replica is present and good.
void RecordVerifier::owned(Table table, const std::string& key,
                           const std::vector<HeldCopy>& copies) {
  if (std::ranges::any_of(copies, is_unread)) return;
  std::optional<RecordInfo> best;
  std::vector<std::pair<size_t, uint64_t>> good;
  std::vector<BadCopy> bad;
  for (const HeldCopy& copy : copies) {
    if (copy.error) bad.push_back(BadCopy{copy.member, *copy.error});
    if (!copy.record) continue;
    ++counts_->records;
    const auto info = info_of(table, key, *copy.record);
    if (!info.ok()) {
      bad.push_back(BadCopy{copy.member, info.error()});
      continue;
    }
    good.emplace_back(copy.member, info->sequence);
    if (!best || info->sequence > best->sequence) best = *info;
  }
  if (!best) {
    if (bad.empty()) return;
    report_bad(core_, bad, kind_of(table), shown(table, key));
    ++counts_->lost;
    return;
  }
  const auto is_good = [&](size_t member) {
    return std::ranges::any_of(
        good, [&](const auto& one) { return one.first == member && one.second == best->sequence; });
  };
  const std::vector<size_t> targets = core_.in_service(best->placement);
  if (!std::ranges::all_of(targets, is_good)) settle(table, key, best->placement);
}

// Slow path. A difference that is read before `observed_at` is taken, and persists after all
// changes up to it have ended, was not caused by a change in flight.
void RecordVerifier::settle(Table table, const std::string& key, uint64_t placement) {
  if (!core_.order.wait_until_agreed(core_.order.last(), Deadline::after(kRecordAgreedWait)))
    return;
  std::vector<ObservedCopy> all;
  for (const size_t member : core_.in_service(placement)) all.push_back(read(member, table, key));
  const uint64_t observed_at = core_.order.last();
  if (!core_.order.wait_until_agreed(observed_at, Deadline::after(kRecordAgreedWait))) return;
  // The copies were read one after the other: one read before a change and one after it differ
  // without fault. So each must still be what it was.
  const auto has_changed = [&](const ObservedCopy& one) {
    return raw_record(core_.drive(one.member), table, key) != one.raw;
  };
  if (std::ranges::any_of(all, has_changed)) return;  // the next pass looks again
  if (std::ranges::any_of(all, [](const ObservedCopy& one) { return was_not_read(one.raw); }))
    return;
  const ObservedCopy* truth = nullptr;
  for (const ObservedCopy& one : all) {
    if (!one.info) continue;
    if (truth == nullptr || one.info->sequence > truth->info->sequence) truth = &one;
  }
  std::vector<BadCopy> bad;
  std::vector<const ObservedCopy*> wrong;
  for (const ObservedCopy& one : all) {
    if (!core_.drive(one.member).in_service()) continue;
    if (one.error) {
      bad.push_back(BadCopy{one.member, *one.error});
      wrong.push_back(&one);
    } else if (truth != nullptr && one.info && one.info->sequence < truth->info->sequence) {
      bad.push_back(BadCopy{one.member, Error(Code::kCorrupt, "the copy is out of date")});
      wrong.push_back(&one);
      ++counts_->stale;
    }
  }
  if (truth == nullptr) {
    if (bad.empty()) return;
    report_bad(core_, bad, kind_of(table), shown(table, key));
    ++counts_->lost;
    return;
  }
  report_bad(core_, bad, kind_of(table), shown(table, key));
  for (const ObservedCopy* one : wrong) {
    if (one->error) ++counts_->bad;
    put(table, key, *one, *truth, observed_at);
  }
  settle_missing(table, key, all, *truth, observed_at);
}

void RecordVerifier::settle_missing(Table table, const std::string& key,
                                    const std::vector<ObservedCopy>& all, const ObservedCopy& truth,
                                    uint64_t observed_at) {
  std::vector<const ObservedCopy*> missing;
  uint64_t deleted_at = 0;
  bool seen = false;  // a drive that lacks the record has logged the change that wrote it
  for (const ObservedCopy& one : all) {
    if (one.info || one.error) continue;
    missing.push_back(&one);
    const auto mention =
        last_mention(core_.drive(one.member), table, key, truth.info->sequence - 1);
    if (!mention.ok()) continue;
    if (*mention > truth.info->sequence) deleted_at = std::max(deleted_at, *mention);
    if (*mention == truth.info->sequence) seen = true;
  }
  if (missing.empty()) return;
  if (deleted_at != 0) {
    ++counts_->surplus;
    for (const ObservedCopy& one : all) {
      if (!one.info || one.info->sequence > deleted_at) continue;
      report_bad(core_, {BadCopy{one.member, Error(Code::kCorrupt, "deleted, and still there")}},
                 kind_of(table), shown(table, key));
      repair_and_count(core_, *counts_,
                       RecordRepair{.member = one.member,
                                    .table = table,
                                    .key = key,
                                    .observed = one.raw,
                                    .record = std::nullopt,
                                    .observed_at = observed_at},
                       kind_of(table));
    }
    return;
  }
  if (!seen && missing.size() * 2 > all.size()) {
    ++counts_->disputed;
    log::error("scrub.disputed", {{"drive", core_.drive(truth.member).path()},
                                  {kind_of(table), shown(table, key)},
                                  {"note", "most drives lack it and no log says why; left alone"}});
    return;
  }
  for (const ObservedCopy* one : missing) {
    ++counts_->missing;
    report_bad(core_, {BadCopy{one->member, missing_error()}}, kind_of(table), shown(table, key));
    if (table == Table::kBlobs) {
      copy_blob(key, one->member, truth, observed_at);
    } else {
      put(table, key, *one, truth, observed_at);
    }
  }
}

void RecordVerifier::put(Table table, const std::string& key, const ObservedCopy& target,
                         const ObservedCopy& truth, uint64_t observed_at) {
  repair_and_count(core_, *counts_,
                   RecordRepair{.member = target.member,
                                .table = table,
                                .key = key,
                                .observed = target.raw,
                                .record = truth.raw.substr(1),
                                .observed_at = observed_at},
                   kind_of(table));
}

// The data first, then the record that owns it; in the background, as blobs may be large. What is
// cancelled leaves data that no record owns, which the sweeps remove.
void RecordVerifier::copy_blob(const std::string& key, size_t target, const ObservedCopy& truth,
                               uint64_t observed_at) {
  const drive::Id128 id = *drive::Id128::from_key(key);
  const auto record = drive::decode_blob(core_.seed(), id, std::string_view(truth.raw).substr(1));
  if (!record.ok()) return;
  const drive::BlobName name{
      .id = id, .size_bytes = record->size_bytes, .in_index = record->in_index};
  auto work = [&core = core_, counts = counts_, name, target, placement = record->placement,
               observed_at, raw = truth.raw.substr(1),
               pin = std::shared_ptr<ReadPin>(core_.pins.pin())] {
    // Only the record may be missing, and these bytes be the last good ones.
    const bool has_data = name.in_index && core.drive(target).records().small_record(name).ok();
    const Status copied =
        has_data ? Status() : copy_data(core, name, placement, target, observed_at);
    if (copied.ok()) {
      repair_and_count(core, *counts,
                       RecordRepair{.member = target,
                                    .table = Table::kBlobs,
                                    .key = std::string(name.id.key()),
                                    .observed = "",
                                    .record = raw,
                                    .observed_at = observed_at},
                       "blob");
    } else {
      ++counts->failed;
      log::warning("scrub.repair", {{"drive", core.drive(target).path()},
                                    {"blob", name.id.to_hex()},
                                    {"error", copied.error().to_string()}});
    }
    --counts->copying;
  };
  ++counts_->copying;
  if (!core_.background.run(std::move(work))) --counts_->copying;
}

template <typename Decode>
std::vector<BadCopy> RecordVerifier::bad_of(const std::vector<HeldCopy>& copies, Decode decode) {
  std::vector<BadCopy> bad;
  for (const HeldCopy& copy : copies) {
    if (copy.error && !is_unread(copy)) bad.push_back(BadCopy{copy.member, *copy.error});
    if (!copy.record) continue;
    ++counts_->records;
    const Status good = decode(*copy.record);
    if (!good.ok()) bad.push_back(BadCopy{copy.member, good.error()});
  }
  return bad;
}

void RecordVerifier::repair_from(Table table, const std::string& key,
                                 const std::vector<BadCopy>& bad,
                                 const std::optional<std::string>& good, std::string_view kind) {
  report_bad(core_, bad, kind, shown(table, key));
  for (const BadCopy& copy : bad) {
    ++counts_->bad;
    repair_and_count(core_, *counts_,
                     RecordRepair{.member = copy.member,
                                  .table = table,
                                  .key = key,
                                  .observed = raw_record(core_.drive(copy.member), table, key),
                                  .record = good,
                                  .observed_at = 0},
                     kind);
  }
}

// A change writes the same entry on all its drives.
void RecordVerifier::log_entry(const std::string& key, const std::vector<HeldCopy>& copies) {
  const auto sequence = drive::decode_log_key(key);
  std::optional<std::string> good;
  const std::vector<BadCopy> bad = bad_of(copies, [&](const std::string& record) -> Status {
    TRY_ASSIGN(const uint64_t number, sequence);
    TRY(drive::decode_log(core_.seed(), number, record));
    good = record;
    return {};
  });
  if (bad.empty()) return;
  if (good) return repair_from(Table::kLog, key, bad, good, "log");
  report_bad(core_, bad, "log", codec::to_hex(key));
  ++counts_->lost;
}

// Without a good copy the record goes: then no record owns the bytes, and the sweeps remove them.
void RecordVerifier::dropped(const std::string& key, const std::vector<HeldCopy>& copies) {
  std::optional<std::string> good;
  const std::vector<BadCopy> bad = bad_of(copies, [&](const std::string& record) -> Status {
    TRY(info_of(Table::kBlobs, key, record));
    good = record;
    return {};
  });
  if (!bad.empty()) repair_from(Table::kDropped, key, bad, good, "dropped");
}

// Metadata records are per drive. A bad one is rewritten from known state, or rebuilt by its owner.
void RecordVerifier::meta_record(const std::string& name, const std::vector<HeldCopy>& copies) {
  const bool is_log_start = name == drive::kLogStartName;
  const bool is_scrub =
      name == kScrubPositionName || std::string_view(name).starts_with(kScrubRangeHead);
  const std::vector<BadCopy> bad = bad_of(copies, [&](const std::string& record) -> Status {
    if (is_log_start) TRY(drive::decode_number(core_.seed(), name, record));
    if (is_scrub) TRY(drive::decode_meta_record(core_.seed(), name, record));
    return {};
  });
  for (const BadCopy& copy : bad) {
    std::optional<std::string> right;
    if (is_log_start) {
      right = drive::encode_number(core_.seed(), name,
                                   core_.drive(copy.member).committer().log_start());
    } else if (!is_scrub) {
      report_bad(core_, {copy}, "note", name);
      ++counts_->lost;
      continue;
    }
    repair_from(Table::kMeta, name, {copy}, right, "note");
  }
}

}  // namespace strata::store::local
