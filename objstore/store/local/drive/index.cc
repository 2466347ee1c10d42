// Index: point lookups, the shared cache, and reads of values from segments.
#include "objstore/store/local/drive/index.h"

#include <rocksdb/cache.h>
#include <rocksdb/perf_level.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/rocksdb_crc32c.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

// One part in so many of the cache is for single records. More would crowd out the tables' indexes
// and filters, which every other look-up needs.
constexpr size_t kRecordsDivisor = 4;
// In the rest these go before the tables' blocks, up to this share. Values are in the page cache
// only.
constexpr double kMetadataShare = 0.9;
constexpr int kCacheShardBits = 4;

Error in_segment(const Error& error, const ValueLocation& location) {
  if (error.code != Code::kNotFound) return error;
  return Error(Code::kCorrupt, "the segment " + segment_name(location.at.segment) + " is missing");
}

}  // namespace

std::string_view table_name(Table table) noexcept {
  return kTableNames[static_cast<size_t>(table)];
}

IndexCache::IndexCache(size_t bytes, size_t write_bytes)
    : impl_(std::make_unique<Impl>(
          Impl{rocksdb::NewLRUCache(bytes - bytes / kRecordsDivisor, kCacheShardBits, false,
                                    kMetadataShare),
               std::make_shared<RecordCache>(bytes / kRecordsDivisor), write_bytes})) {
  link_fast_crc32c();
}
IndexCache::~IndexCache() = default;

uint64_t new_cache_space() {
  static std::atomic<uint64_t> next{0};
  return next.fetch_add(kFamilies);
}

void disable_perf_counters() {
  rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
}

Index::Index(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Index::~Index() = default;

Result<Index::Found> Index::Impl::look_up(Table which, std::string_view key, Tier tier) const {
  disable_perf_counters();
  const rocksdb::ReadOptions options;
  Found found;
  if (table(which) == nullptr) return found;
  rocksdb::Status got;
  if (overlay) {
    const std::unique_ptr<rocksdb::Iterator> both = iterator(which, options);
    both->Seek(key);
    if (both->status().ok() && (!both->Valid() || both->key() != key)) return found;
    got = both->status();
    if (got.ok()) found.value = both->value().ToString();
  } else if (tier == Tier::kMemory) {
    if (an_index_awaits_a_descriptor())
      return Found{.state = Found::State::kWouldBlock, .value = {}};
    const CachedReadsOnly cached;
    got = database->Get(options, table(which), key, &found.value);
  } else {
    got = database->Get(options, table(which), key, &found.value);
  }
  if (got.IsNotFound()) return found;
  found.state = got.ok() ? Found::State::kFound : Found::State::kWouldBlock;
  if (got.ok() || got.IsBusy()) return found;
  Error error = to_error(got, "reading the index");
  // No descriptor for a file of the index: a thread that may block waits for one.
  if (tier == Tier::kMemory && error.code == Code::kBusy) return found;
  return error;
}

Result<Index::Found> Index::Impl::look_up_cached(Table which, std::string_view key,
                                                 Tier tier) const {
  if (!records || tier == Tier::kDisk) return look_up(which, key, tier);
  if (!has_cached) has_cached = true;  // set before the lookup, so writes update the cache
  const RecordCache::Key name = cache_key(which, key);
  Found found{.state = Found::State::kFound, .value = {}};
  const std::optional<RecordCache::Miss> miss = records->find(name, found.value);
  if (!miss) return found;
  TRY_ASSIGN(found, look_up(which, key, tier));
  if (found.state == Found::State::kFound) records->fill(name, found.value, *miss);
  return found;
}

// A value can move at any time: once out of RocksDB, and out of a segment that is then removed. So
// if it is missing at its location, the lookup is repeated.
Result<std::optional<Index::Value>> Index::Impl::find(std::string_view key, Tier tier,
                                                      bool& blocked) const {
  Value value;
  for (bool asked_old = !may_be_old(key);;) {
    TRY_ASSIGN(Found found, look_up_cached(Table::kLocations, key, tier));
    if (found.state == Found::State::kAbsent) {
      if (std::exchange(asked_old, true)) return std::optional<Value>();
      TRY_ASSIGN(found, look_up(Table::kData, key, tier));
      if (found.state == Found::State::kAbsent) continue;
      value.bytes_ = std::move(found.value);
      blocked = found.state == Found::State::kWouldBlock;
      break;
    }
    blocked = found.state == Found::State::kWouldBlock;
    if (blocked) break;
    TRY_ASSIGN(const ValueLocation location, decode_location(found.value));
    const bool again = std::exchange(value.location_, location) == location;
    value.index_ = shared_from_this();
    if (tier == Tier::kMemory) {
      value.file_ = segments.opened(location.at.segment);
      blocked = value.file_ == nullptr;
      break;
    }
    auto file = with_descriptor([&] { return segments.open(location.at.segment); });
    if (file.ok()) {
      value.file_ = std::move(file).value();
      break;
    }
    if (again || file.error().code != Code::kNotFound) return in_segment(file.error(), location);
  }
  return blocked ? std::nullopt : std::optional(std::move(value));
}

Result<Index::Found> Index::Impl::get_value(std::string_view key, Tier tier) const {
  bool blocked = false;
  TRY_ASSIGN(const std::optional<Value> value, find(key, tier, blocked));
  Found found;
  if (value) {
    found.value.resize(value->size());
    const MutableBytes all = std::as_writable_bytes(std::span(found.value));
    TRY_ASSIGN(const bool read, value->read(0, all, tier));
    found.state = Found::State::kFound;
    blocked = !read;
  }
  if (blocked) found.state = Found::State::kWouldBlock;
  return found;
}

Result<Index::Found> Index::get(Table table, std::string_view key, Tier tier) const {
  const Use use(*impl_);
  TRY(use.status());
  if (table == Table::kRows) return impl_->look_up_cached(table, key, tier);
  return table == Table::kData ? impl_->get_value(key, tier) : impl_->look_up(table, key, tier);
}

Result<std::optional<Index::Value>> Index::find_value(std::string_view key, Tier tier) const {
  const Use use(*impl_);
  TRY(use.status());
  bool blocked = false;
  TRY_ASSIGN(std::optional<Value> value, impl_->find(key, tier, blocked));
  if (!value && !blocked) return Error(Code::kCorrupt, "a small blob is missing from the index");
  return value;
}

Index::Value::Rest Index::Value::read_from_memory(uint64_t offset, MutableBytes out) const {
  CHECK(offset <= size() && out.size() <= size() - offset, "the range lies inside the value");
  if (!file_) {
    std::ranges::copy(as_bytes(bytes_).subspan(offset, out.size()), out.begin());
    return {};
  }
  const SegmentPoint at{location_.at.segment, static_cast<uint32_t>(location_.at.offset + offset)};
  const size_t left = index_->writer ? index_->writer->read_end(at, out) : out.size();
  return {.file = file_, .offset = at.offset, .out = out.first(left)};
}

Result<bool> Index::Value::read(uint64_t offset, MutableBytes out, Tier tier) const {
  const Rest rest = read_from_memory(offset, out);
  if (rest.out.empty()) return true;
  std::optional<size_t> got;
  if (tier == Tier::kMemory) {
    TRY_ASSIGN(got, file_->read_cached(rest.offset, rest.out));
  } else {
    TRY_ASSIGN(got, file_->read_at(rest.offset, rest.out));
  }
  if (!got || *got == rest.out.size()) return got.has_value();
  return Error(Code::kCorrupt,
               "the segment " + segment_name(location_.at.segment) + " ends too early");
}

uint64_t Index::estimated_keys(Table table) const {
  const Use use(*impl_);
  if (!use.status().ok()) return 0;
  return impl_->number(impl_->table(table), rocksdb::DB::Properties::kEstimateNumKeys);
}

Status Index::close(Deadline deadline) {
  stop_reclaiming();
  impl_->closing.store(true);
  {
    UniqueLock lock(impl_->mutex);
    const bool idle =
        impl_->unused.wait_until(lock, deadline.when(), [this] { return impl_->uses.load() == 0; });
    if (!idle) return Error(Code::kBusy, "the index is still being read");
  }
  impl_->close_files();
  return {};
}

}  // namespace strata::drive
