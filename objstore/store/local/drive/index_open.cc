// Opens a drive's index, for writing or read-only.
#include <rocksdb/version.h>

#include <algorithm>
#include <utility>

#include "common/base/descriptors.h"
#include "objstore/store/local/drive/index_format.h"
#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/log_check.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/record_format.h"
#include "objstore/store/local/drive/rocksdb_env.h"
#include "objstore/store/local/drive/startup_space.h"

namespace strata::drive {

namespace {

// An inspection has up to so many indexes open, and needs descriptors for other files too.
constexpr uint64_t kReadersMax = 4;

// What DB::Open fills in.
#if ROCKSDB_MAJOR >= 10
using OpenedDatabase = std::unique_ptr<rocksdb::DB>;
#else
using OpenedDatabase = rocksdb::DB*;
#endif
std::unique_ptr<rocksdb::DB> take_database(OpenedDatabase& opened) {
  return std::unique_ptr<rocksdb::DB>(std::exchange(opened, nullptr));
}

// Only a drive of format 1 has values in RocksDB, and no more are added. If the last one cannot be
// read, any key may be one of them.
std::optional<std::string> last_key_of(rocksdb::Iterator& values) {
  values.SeekToLast();
  if (values.Valid()) return values.key().ToString();
  if (values.status().ok()) return std::nullopt;
  return std::string(kLogKeyBytesMax, '\xff');
}

// A damaged `head` file is ignored, and reported in `damage`.
Result<std::optional<LogHead>> head_if_good(io::FileSystem& files, const std::string& path,
                                            std::vector<Error>& damage) {
  auto head = read_log_head(files, path);
  if (!head.ok()) head = read_log_head(files, path);
  if (head.ok() || (head.error().code != Code::kCorrupt && head.error().code != Code::kIo)) {
    return head;
  }
  damage.push_back(head.error());
  return std::optional<LogHead>();
}

TornRecord torn_record_with(const std::optional<LogHead>& head) {
  return head ? TornRecord::kHidden : TornRecord::kShown;
}

bool all_tables_fit(io::FileSystem& files, const std::string& path) {
  const auto names = files.list(path);
  const auto is_table = [](const std::string& name) { return name.ends_with(".sst"); };
  return names.ok() &&
         std::cmp_less(std::ranges::count_if(*names, is_table), descriptors_max() / kReadersMax);
}

}  // namespace

Status Index::Impl::open_tables_to_read(const std::shared_ptr<rocksdb::Cache>& cache,
                                        const std::optional<LogHead>& found, bool keep_open,
                                        bool lenient) {
  // Listed first: beside a server that upgrades the drive, the manifest is then at least as new.
  TRY_ASSIGN(const std::vector<uint32_t> segments_before, segments.numbers());
  // Some versions of RocksDB remove files when a database that was opened to read is closed.
  env =
      make_rocksdb_env(read_only_files, nullptr, [] { return Status(); }, torn_record_with(found));
  rocksdb::DBOptions options =
      database_options(env.get(), path, Scale{kFullSizeBytes}, merges, [](const Error&) {});
  options.create_if_missing = false;
  options.create_missing_column_families = false;
  options.paranoid_checks = !lenient;
  if (keep_open) options.max_open_files = -1;
  std::vector<std::string> there;
  rocksdb::Status opened = rocksdb::DB::ListColumnFamilies(options, path, &there);
  if (!opened.ok()) return to_error(opened, "opening the index in " + path);
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
  std::vector<size_t> numbers;
  for (size_t i = 0; i < kFamilies; ++i) {
    if (std::ranges::find(there, kTableNames[i]) == there.end()) continue;
    families.emplace_back(kTableNames[i], table_options(i, Scale{kFullSizeBytes}, cache));
    numbers.push_back(i);
  }
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  OpenedDatabase made = nullptr;
  TRY_ASSIGN(opened, with_threads(env, [&] {
               return rocksdb::DB::OpenForReadOnly(options, path, families, &handles, &made);
             }));
  if (!opened.ok()) return to_error(opened, "opening the index in " + path);
  database = take_database(made);
  CHECK(handles.size() == numbers.size());
  for (size_t i = 0; i < numbers.size(); ++i) tables[numbers[i]] = handles[i];
  // Replay cannot detect the loss of format 1 log data, which is in no segment. But the manifest
  // lists that data's tables before kLocations, and kLocations before any segment or head exists.
  if ((found || !segments_before.empty()) && !lenient && table(Table::kLocations) == nullptr) {
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 "the manifest in " + path + " has lost its end: it is older than the segments");
  }
  return {};
}

Result<std::unique_ptr<Index>> Index::open(io::FileSystem& files, const std::string& path,
                                           IndexCache& cache,
                                           std::function<void(const Error&)> failed,
                                           ReserveFile* reserve) {
  TRY(io::create_directories(files, path));
  TRY(check_table_versions(files, path));
  TRY_ASSIGN(const std::optional<TornEnd> torn, check_logs(files, path));
  TRY(check_manifest(files, path));
  if (torn) TRY(cut_off(files, *torn));
  auto impl = std::make_shared<Impl>(files, path, open_segments_max());
  TRY_ASSIGN(const std::optional<LogHead> head, head_if_good(files, path, impl->damage_at_open));
  TRY_ASSIGN(const std::vector<uint32_t> segments, impl->segments.numbers());
  // RocksDB takes a cut manifest for an older state, and removes the newer tables as it opens.
  if (head || !segments.empty()) {
    Impl trial(files, path, 1);
    TRY(trial.open_tables_to_read(cache.impl_->cache, head, false, false));
    TRY(trial.check_replay_is_possible(head));
  }
  impl->reserve = reserve;
  impl->failed = failed;
  impl->records = cache.impl_->records;
  const auto space = files.space(path);
  const Scale scale{space.ok() ? space->capacity_bytes : kFullSizeBytes, cache.impl_->write_bytes};
  SegmentWriter& writer = impl->writer.emplace(impl->segments, scale(kSegmentBytes), reserve);
  // No table may become part of the index before the records that it was made from are durable.
  impl->env = make_rocksdb_env(
      files, reserve, [&writer] { return writer.flush(); }, torn_record_with(head));
  rocksdb::DBOptions options =
      database_options(impl->env.get(), path, scale, impl->merges, std::move(failed));
  if (reserve != nullptr) {
    TRY_ASSIGN(const bool scarce, free_space_to_open(files, path, *reserve));
    // What the logs of format 1 hold stays in memory and in them, instead of being written out at
    // once.
    options.avoid_flush_during_recovery = scarce;
  }
  std::vector<rocksdb::ColumnFamilyDescriptor> tables;
  tables.reserve(kFamilies);
  for (size_t i = 0; i < kFamilies; ++i) {
    tables.emplace_back(kTableNames[i], table_options(i, scale, cache.impl_->cache));
  }
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  OpenedDatabase database = nullptr;
  TRY_ASSIGN(const rocksdb::Status opened, with_threads(impl->env, [&] {
               return rocksdb::DB::Open(options, path, tables, &handles, &database);
             }));
  if (!opened.ok()) return to_error(opened, "opening the index in " + path);
  impl->database = take_database(database);
  CHECK(handles.size() == kFamilies);
  std::copy(handles.begin(), handles.end(), impl->tables.begin());
  TRY(limit_open_tables(*impl->database, options));
  impl->last_old_key = last_key_of(*impl->iterator(Table::kData, rocksdb::ReadOptions()));
  TRY(impl->replay(head));
  // The index works without it, and the next opening tries again.
  if (reserve == nullptr || !reserve->is_scarce()) (void)reserve_space_to_open(files, path);
  return std::unique_ptr<Index>(new Index(std::move(impl)));
}

Result<std::unique_ptr<Index>> Index::open_to_read(io::FileSystem& files, const std::string& path,
                                                   IndexCache& cache) {
  TRY(check_table_versions(files, path));
  auto impl = std::make_shared<Impl>(files, path, open_segments_max());
  TRY_ASSIGN(const std::optional<LogHead> head, head_if_good(files, path, impl->damage_at_open));
  // All tables at once if they fit: one that is open stays readable when a server merges it away.
  TRY(impl->open_tables_to_read(cache.impl_->cache, head, all_tables_fit(files, path), false));
  impl->last_old_key = last_key_of(*impl->iterator(Table::kData, rocksdb::ReadOptions()));
  if (impl->table(Table::kLocations) != nullptr) TRY(impl->replay_into_overlay(head));
  return std::unique_ptr<Index>(new Index(std::move(impl)));
}

Result<Index::Outline> Index::outline(io::FileSystem& files, const std::string& path) {
  const IndexCache cache(kMiB);
  const Index index(std::make_shared<Impl>(files, path, 1));
  TRY_ASSIGN(const std::optional<LogHead> head,
             head_if_good(files, path, index.impl_->damage_at_open));
  TRY(index.impl_->open_tables_to_read(cache.impl_->cache, head, false, true));
  Outline outline;
  TRY_ASSIGN(outline.files, index.files());
  const auto point = index.impl_->stored_point(rocksdb::kReadAllTier);
  if (point.ok()) outline.replay_from = point->value_or(ReplayPoint()).from;
  return outline;
}

const std::vector<Error>& Index::damage_at_open() const noexcept {
  return impl_->damage_at_open;
}

}  // namespace strata::drive
