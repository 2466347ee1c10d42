// Index: verifies the manifest, the table files and the log records that a start needs.
#include <algorithm>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

// A live index may remove a file while it is verified, so retry: real damage persists.
constexpr int kVerifyTries = 3;

template <typename Check>
auto until_it_passes(Check check) {
  auto outcome = check();
  for (int i = 1; i < kVerifyTries && !outcome.ok(); ++i) outcome = check();
  return outcome;
}

}  // namespace

Status Index::verify() const {
  const Use use(*impl_);
  TRY(use.status());
  const rocksdb::Status verified = impl_->database->VerifyFileChecksums(rocksdb::ReadOptions());
  if (!verified.ok()) return to_error(verified, "verifying the index");
  return {};
}

Result<std::vector<IndexFile>> Index::files() const {
  const Use use(*impl_);
  TRY(use.status());
  std::vector<rocksdb::ColumnFamilyMetaData> families;
  impl_->database->GetAllColumnFamilyMetaData(&families);
  std::vector<IndexFile> found;
  // Names begin with a slash in what this version of RocksDB gives out.
  const auto add = [&](uint64_t number, std::string name, uint64_t size, std::string checksum) {
    name.erase(0, name.find_first_not_of('/'));
    found.push_back({number, std::move(name), size, std::move(checksum)});
  };
  for (const rocksdb::ColumnFamilyMetaData& family : families) {
    for (const rocksdb::LevelMetaData& level : family.levels) {
      for (const rocksdb::SstFileMetaData& file : level.files) {
        add(file.file_number, file.relative_filename, file.size, file.file_checksum);
      }
    }
    for (const rocksdb::BlobMetaData& file : family.blob_files) {
      add(file.blob_file_number, file.blob_file_name, file.blob_file_size, file.checksum_value);
    }
  }
  std::ranges::sort(found, {}, &IndexFile::number);
  return found;
}

Status Index::verify_manifest() const {
  const Use use(*impl_);
  TRY(use.status());
  return until_it_passes([&]() -> Status {
    std::vector<std::string> names;
    uint64_t bytes = 0;
    const rocksdb::Status listed = impl_->database->GetLiveFiles(names, &bytes, false);
    if (!listed.ok()) return to_error(listed, "verifying the index");
    const auto manifest = std::ranges::find_if(
        names, [](const std::string& name) { return name.starts_with("/MANIFEST-"); });
    CHECK(manifest != names.end(), "an open index has a manifest");
    return verify_manifest_file(impl_->segments.files(), impl_->path, manifest->substr(1), bytes);
  });
}

Result<uint64_t> Index::verify_replay() const {
  const Use use(*impl_);
  TRY(use.status());
  return until_it_passes([&]() -> Result<uint64_t> {
    TRY_ASSIGN(const auto point, impl_->stored_point(rocksdb::kPersistedTier));
    ReplayRange range{.flushed = impl_->writer->flushed()};
    if (point) range.from = point->from;
    uint64_t bytes = 0;
    TRY(replay_segments(impl_->segments, range, [&](std::string_view operations, SegmentPoint) {
      bytes += kRecordHeaderBytes + operations.size();
      return Status();
    }));
    return bytes;
  });
}

}  // namespace strata::drive
