// Join: chooses the source drives of a backfill, and finds the keys in which the target differs.
#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/healer.h"
#include "objstore/store/local/members/join.h"

namespace strata::store::local {

using drive::Table;

Result<std::vector<size_t>> Join::sources() const {
  const Plan& plan = core_.view().current;
  std::vector<size_t> instances = core_.serving();
  if (!plan.knows_all(instances.size())) {
    return core_.too_few_drives_for_all(
        "too few drives are in service to know everything that was stored");
  }
  // Drop the most recently failed source first: the others' damage may be at other keys.
  for (const size_t failed : failed_) {
    if (plan.knows_all(instances.size() - 1)) std::erase(instances, failed);
  }
  return instances;
}

Status Join::blame(size_t instance, Status read) {
  if (read.ok() || read.error().code == Code::kBusy) return read;
  report_bad(core_, {BadCopy{instance, read.error()}}, "table", drive::table_name(table_));
  if (instance == instance_) return read;
  std::erase(failed_, instance);
  failed_.insert(failed_.begin(), instance);
  return read.error().with_context("drive " + core_.instance(instance).path);
}

Result<std::optional<std::string>> Join::look_up(size_t instance, const std::string& key) {
  auto found = core_.drive(instance).index().get(table_, key, drive::Tier::kDisk);
  if (!found.ok()) return blame(instance, found.error()).error();
  bytes_ += found->value.size();
  if (found->state != drive::Index::Found::State::kFound) return std::optional<std::string>();
  return std::optional<std::string>(std::move(found->value));
}

Status Join::look_up_there(const std::vector<size_t>& sources, Seen& seen) {
  seen.there.clear();
  for (const size_t source : sources) {
    TRY_ASSIGN(std::optional<std::string> record, look_up(source, seen.key));
    if (record) seen.there.emplace_back(source, std::move(*record));
  }
  return {};
}

Result<std::vector<Join::Seen>> Join::gather(const std::vector<size_t>& sources) {
  struct Walk {
    size_t instance;
    drive::Cursor cursor;
  };
  std::vector<Walk> walks;
  walks.reserve(sources.size() + 1);
  for (const size_t instance : sources) {
    walks.push_back({instance, core_.drive(instance).index().cursor(table_)});
  }
  const bool serves = std::ranges::find(sources, instance_) != sources.end();
  if (!serves) walks.push_back({instance_, core_.drive(instance_).index().cursor(table_)});
  for (Walk& walk : walks) {
    walk.cursor.seek(from_);
    TRY(blame(walk.instance, walk.cursor.status()));
  }
  const bool strays = core_.view().strays;
  table_done_ = false;
  std::vector<Seen> found;
  uint64_t bytes = 0;
  bool stopped = false;  // the next step goes on from there, with other sources if there are any
  for (size_t keys = 0; keys < kJoinKeysMax && !stopped; ++keys) {
    std::optional<std::string> first;
    for (const Walk& walk : walks) {
      if (walk.cursor.valid() && (!first || walk.cursor.key() < *first)) {
        first = std::string(walk.cursor.key());
      }
    }
    if (!first) {
      table_done_ = true;
      break;
    }
    if (found.size() >= kJoinItemsMax || bytes >= kJoinBytesMax) break;
    Seen seen{.key = *first, .number = keys_seen_, .here = {}, .there = {}};
    bool same = false;
    for (Walk& walk : walks) {
      if (!walk.cursor.valid() || walk.cursor.key() != *first) continue;
      std::string record(walk.cursor.value());
      bytes_ += record.size();
      same = same || (walk.instance != instance_ && seen.here == record);
      if (walk.instance == instance_) {
        same = std::ranges::any_of(seen.there, [&](const auto& t) { return t.second == record; });
        seen.here = record;
      }
      if (walk.instance != instance_ || serves)
        seen.there.emplace_back(walk.instance, std::move(record));
      walk.cursor.next();
      if (!blame(walk.instance, walk.cursor.status()).ok()) stopped = true;
    }
    from_ = *first + '\0';
    ++keys_seen_;
    // Records of one version are alike byte for byte; without strays each source is an owner.
    if (same && !strays) continue;
    // The key would be removed, so confirm the result of the scans by lookups.
    if (seen.here && seen.there.size() == (serves ? 1 : 0)) TRY(look_up_there(sources, seen));
    bytes += seen.there.empty() ? 0 : seen.there.front().second.size();
    found.push_back(std::move(seen));
  }
  return found;
}

Status Join::read_logs(const std::vector<size_t>& sources) {
  if (!agreed_) return {};
  TRY_ASSIGN(changes_, changed_keys(core_, instance_, sources, *agreed_));
  agreed_.reset();
  if (!changes_) return {};
  log::info("drive.join_by_log", {{"path", core_.instance(instance_).path},
                                  {"keys", changes_->rows.size() + changes_->blobs.size()}});
  return {};
}

Result<std::vector<Join::Seen>> Join::gather_changed(const std::vector<size_t>& sources) {
  const std::vector<std::string>& keys = table_ == Table::kBlobs ? changes_->blobs : changes_->rows;
  std::vector<Seen> found;
  uint64_t bytes = 0;
  auto key = std::ranges::lower_bound(keys, from_);
  for (; key != keys.end() && found.size() < kJoinItemsMax && bytes < kJoinBytesMax; ++key) {
    Seen seen{.key = *key, .number = keys_seen_, .here = {}, .there = {}};
    TRY_ASSIGN(seen.here, look_up(instance_, *key));
    TRY(look_up_there(sources, seen));
    for (const auto& [source, record] : seen.there) bytes += record.size();
    from_ = *key + '\0';
    ++keys_seen_;
    found.push_back(std::move(seen));
  }
  table_done_ = key == keys.end();
  return found;
}

}  // namespace strata::store::local
