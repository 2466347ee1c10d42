// Writes an index as format 1 has it: with RocksDB's write-ahead log, and small blobs in value
// files.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>

#include <memory>
#include <string>
#include <vector>

#include "objstore/store/local/drive/identity.h"
#include "objstore/store/local/drive/index_format.h"
#include "objstore/store/local/drive/index_options.h"
#include "objstore/store/local/drive/log_check.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::tests {

class Format1Index {
 public:
  Format1Index(io::FileSystem& files, const std::string& path)
      : env_(drive::make_rocksdb_env(files, nullptr, [] { return Status(); })) {
    rocksdb::DBOptions options;
    drive::pin_format(options);
    options.atomic_flush = false;
    options.env = env_.get();
    options.create_if_missing = options.create_missing_column_families = true;
    options.info_log = std::make_shared<Silent>();
    rocksdb::ColumnFamilyOptions family;
    drive::pin_format(family);
    rocksdb::BlockBasedTableOptions blocks;
    blocks.format_version = 5;  // the default of RocksDB 7.8, which wrote format 1
    family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(blocks));
    family.enable_blob_files = true;
    family.min_blob_size = 512;
    family.blob_file_size = 256 * kKiB;
    std::vector<rocksdb::ColumnFamilyDescriptor> families;
    for (size_t i = 0; i < drive::kTables; ++i) {
      families.emplace_back(drive::kTableNames[i], family);
      families.back().options.enable_blob_files =
          static_cast<drive::Table>(i) == drive::Table::kData;
    }
    const auto open = [&] {
#if ROCKSDB_MAJOR >= 10
      return rocksdb::DB::Open(options, path, families, &tables_, &database_);
#else
      rocksdb::DB* opened = nullptr;
      rocksdb::Status status = rocksdb::DB::Open(options, path, families, &tables_, &opened);
      database_.reset(opened);
      return status;
#endif
    };
    CHECK(drive::with_threads(env_, open).value().ok());
  }
  ~Format1Index() {
    for (auto* table : tables_) CHECK(database_->DestroyColumnFamilyHandle(table).ok());
  }
  Format1Index(const Format1Index&) = delete;
  Format1Index& operator=(const Format1Index&) = delete;

  void put(drive::Table table, std::string_view key, std::string_view value, bool synced = true) {
    rocksdb::WriteBatch batch;
    CHECK(batch.Put(tables_[static_cast<size_t>(table)], key, value).ok());
    CHECK(batch.PutLogData(flushed_ ? drive::kAllBeforeFlushed : "strataN").ok());
    rocksdb::WriteOptions options;
    options.sync = flushed_ = synced;
    CHECK(database_->Write(options, &batch).ok());
  }
  // As a server does when it stops.
  void seal() {
    rocksdb::WriteBatch nothing;
    CHECK(nothing.PutLogData(drive::kAllBeforeFlushed).ok());
    rocksdb::WriteOptions options;
    options.sync = true;
    CHECK(database_->Write(options, &nothing).ok());
  }
  // What was put so far is then in tables and value files.
  void write_out() { CHECK(database_->Flush(rocksdb::FlushOptions(), tables_).ok()); }

 private:
  struct Silent final : rocksdb::Logger {
    using rocksdb::Logger::Logv;
    void Logv(const char*, va_list) override {}
  };
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> database_;
  std::vector<rocksdb::ColumnFamilyHandle*> tables_;
  bool flushed_ = true;
};

// Makes a drive of format 1 of a closed drive whose small blobs have one checksum each. The last
// `logged` records of each table are in the write-ahead log only.
inline void rewrite_as_format1(io::FileSystem& files, const std::string& path, size_t logged,
                               bool sealed = false) {
  using Records = std::vector<std::pair<std::string, std::string>>;
  const std::string folder = path + "/index";
  std::vector<Records> tables(drive::kTables);
  {
    drive::IndexCache cache(kMiB);
    const auto index = drive::Index::open_to_read(files, folder, cache).value();
    for (size_t i = 0; i < drive::kTables; ++i) {
      drive::Cursor cursor = index->cursor(static_cast<drive::Table>(i));
      for (cursor.seek(""); cursor.valid(); cursor.next()) {
        tables[i].emplace_back(cursor.key(), cursor.value());
      }
    }
  }
  const std::vector<std::string> names = files.list(folder).value();
  for (const std::string& name : names) CHECK(files.remove_file(io::join_path(folder, name)).ok());
  Format1Index old(files, folder);
  for (const bool late : {false, true}) {
    for (size_t i = 0; i < drive::kTables; ++i) {
      for (size_t at = 0; at < tables[i].size(); ++at) {
        if ((at + logged >= tables[i].size()) != late) continue;
        old.put(static_cast<drive::Table>(i), tables[i][at].first, tables[i][at].second);
      }
    }
    if (!late) old.write_out();
  }
  if (sealed) old.seal();
  drive::Identity identity = drive::read_identity(files, path).value();
  identity.format = 1;
  CHECK(drive::write_identity(files, path, identity).ok());
  CHECK(files.sync_directory(folder).ok());
}

}  // namespace strata::tests
