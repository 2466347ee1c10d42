// Implements RocksDB's file interfaces over io::FileSystem.
#include "objstore/store/local/drive/rocksdb_env.h"

#include <rocksdb/file_system.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "common/base/thread.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/reserve_file.h"
#include "objstore/store/local/drive/rocksdb_no_backoff.h"
#include "objstore/store/local/drive/rocksdb_options_file.h"
#include "objstore/store/local/drive/rocksdb_properties.h"

namespace strata::drive {

namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

Bytes bytes_of(const Slice& slice) {
  return as_bytes(std::string_view(slice.data(), slice.size()));
}

bool names_manifest(const std::string& path) {
  return path.find("/MANIFEST-") != std::string::npos;
}

// When a new manifest cannot be written, RocksDB before 9.6 may take it for the current one and
// remove the one that CURRENT names.
bool may_be_current(io::FileSystem& files, const std::string& manifest) {
  const auto current = current_manifest(files, io::parent_path(manifest));
  return !current.ok() || (*current && manifest.ends_with("/" + **current));
}

class SequentialFile final : public rocksdb::FSSequentialFile {
 public:
  // end: where the file seems to end.
  SequentialFile(std::unique_ptr<io::File> file, std::optional<uint64_t> end)
      : file_(std::move(file)), end_(end) {}
  IOStatus Read(size_t n, const IOOptions&, Slice* result, char* scratch,
                IODebugContext*) override {
    if (end_) n = std::min<uint64_t>(n, *end_ - std::min(offset_, *end_));
    const auto got =
        file_->read_at(offset_, MutableBytes(reinterpret_cast<std::byte*>(scratch), n));
    if (!got.ok()) return to_io_status(got.error());
    offset_ += *got;
    *result = Slice(scratch, *got);
    return IOStatus::OK();
  }
  IOStatus Skip(uint64_t n) override {
    offset_ += n;
    return IOStatus::OK();
  }

 private:
  std::unique_ptr<io::File> file_;
  const std::optional<uint64_t> end_;
  uint64_t offset_ = 0;
};

thread_local bool cached_reads_only = false;

class RandomFile final : public rocksdb::FSRandomAccessFile {
 public:
  explicit RandomFile(std::unique_ptr<io::File> file) : file_(std::move(file)) {}
  IOStatus Read(uint64_t offset, size_t n, const IOOptions&, Slice* result, char* scratch,
                IODebugContext*) const override {
    const MutableBytes out(reinterpret_cast<std::byte*>(scratch), n);
    if (cached_reads_only) {
      const auto cached = file_->read_cached(offset, out);
      if (!cached.ok()) return to_io_status(cached.error());
      if (!*cached) return IOStatus::Busy("a device would have to be asked");
      *result = Slice(scratch, **cached);
      return IOStatus::OK();
    }
    const auto got = file_->read_at(offset, out);
    if (!got.ok()) return to_io_status(got.error());
    *result = Slice(scratch, *got);
    return IOStatus::OK();
  }
  // With a larger alignment, a short read during a scan fails an assertion of Debian's RocksDB.
  [[nodiscard]] size_t GetRequiredBufferAlignment() const override { return 1; }

 private:
  std::unique_ptr<io::File> file_;
};

// before_record: only of the manifest, whose records are flushed one by one. RocksDB writes some of
// them together and flushes them together; a torn write of two may leave the second one only, which
// looks like damage (check_manifest). Behind each record it calls Flush.
//
// reserve: for when the disk is full; null: a write then fails.
class WritableFile final : public rocksdb::FSWritableFile {
 public:
  WritableFile(std::unique_ptr<io::File> file, uint64_t size, std::function<Status()> before_record,
               ReserveFile* reserve)
      : file_(std::move(file)),
        size_(size),
        before_record_(std::move(before_record)),
        reserve_(reserve) {}
  using rocksdb::FSWritableFile::Append;
  IOStatus Append(const Slice& data, const IOOptions&, IODebugContext*) override {
    const Status ready = before_record_ ? before_record_() : Status();
    if (!ready.ok()) return to_io_status(ready);
    flushed_ = false;
    const auto write = [&] { return file_->write_at(size_, bytes_of(data)); };
    const Status written =
        reserve_ == nullptr ? write() : reserve_->with_space(reserve_use(), data.size(), write);
    if (written.ok()) size_ += data.size();
    return to_io_status(written);
  }
  IOStatus Truncate(uint64_t size, const IOOptions&, IODebugContext*) override {
    flushed_ = false;
    const Status cut = file_->truncate(size);
    if (cut.ok()) size_ = size;
    return to_io_status(cut);
  }
  IOStatus Close(const IOOptions&, IODebugContext*) override {
    file_.reset();
    return IOStatus::OK();
  }
  IOStatus Flush(const IOOptions& options, IODebugContext* debug) override {
    return before_record_ ? Sync(options, debug) : IOStatus::OK();
  }
  IOStatus Sync(const IOOptions&, IODebugContext*) override {
    if (before_record_ && flushed_) return IOStatus::OK();
    const Status flushed = file_->sync_data();
    flushed_ = flushed.ok();
    return to_io_status(flushed);
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return Sync(options, debug);
  }
  [[nodiscard]] bool IsSyncThreadSafe() const override { return true; }
  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return size_; }

 private:
  // RocksDB gives merges a lower I/O priority than flushes, but during a write stall both get user
  // priority.
  [[nodiscard]] ReserveFile::Use reserve_use() {
    const rocksdb::Env::IOPriority priority = GetIOPriority();
    const bool must = priority == rocksdb::Env::IO_HIGH || priority == rocksdb::Env::IO_TOTAL ||
                      (priority == rocksdb::Env::IO_USER && thread_flushes);
    return must ? ReserveFile::Use::kTable : ReserveFile::Use::kMerge;
  }

  std::unique_ptr<io::File> file_;
  uint64_t size_;
  const std::function<Status()> before_record_;  // or null
  ReserveFile* const reserve_;
  bool flushed_ = false;
};

class RandomRWFile final : public rocksdb::FSRandomRWFile {
 public:
  explicit RandomRWFile(std::unique_ptr<io::File> file) : file_(std::move(file)) {}
  IOStatus Write(uint64_t offset, const Slice& data, const IOOptions&, IODebugContext*) override {
    return to_io_status(file_->write_at(offset, bytes_of(data)));
  }
  IOStatus Read(uint64_t offset, size_t n, const IOOptions&, Slice* result, char* scratch,
                IODebugContext*) const override {
    const auto got = file_->read_at(offset, MutableBytes(reinterpret_cast<std::byte*>(scratch), n));
    if (!got.ok()) return to_io_status(got.error());
    *result = Slice(scratch, *got);
    return IOStatus::OK();
  }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Sync(const IOOptions&, IODebugContext*) override {
    return to_io_status(file_->sync_data());
  }
  IOStatus Close(const IOOptions&, IODebugContext*) override {
    file_.reset();
    return IOStatus::OK();
  }

 private:
  std::unique_ptr<io::File> file_;
};

class Directory final : public rocksdb::FSDirectory {
 public:
  Directory(io::FileSystem& files, std::string path) : files_(files), path_(std::move(path)) {}
  IOStatus Fsync(const IOOptions&, IODebugContext*) override {
    return to_io_status(with_descriptor([&] { return files_.sync_directory(path_); }));
  }

 private:
  io::FileSystem& files_;
  std::string path_;
};

class HeldLock final : public rocksdb::FileLock {
 public:
  explicit HeldLock(std::unique_ptr<io::FileLock> lock) : lock_(std::move(lock)) {}

 private:
  std::unique_ptr<io::FileLock> lock_;
};

std::atomic<int> open_indexes{0};
std::atomic<int> opens_awaiting_descriptor{0};

class FileSystemAdapter final : public rocksdb::FileSystem {
 public:
  FileSystemAdapter(io::FileSystem& files, ReserveFile* reserve,
                    std::function<Status()> before_manifest, TornRecord torn)
      : files_(files),
        reserve_(reserve),
        before_manifest_(std::move(before_manifest)),
        torn_(torn) {
    ++open_indexes;
  }
  ~FileSystemAdapter() override { --open_indexes; }
  FileSystemAdapter(const FileSystemAdapter&) = delete;
  FileSystemAdapter& operator=(const FileSystemAdapter&) = delete;
  [[nodiscard]] const char* Name() const override { return "strata"; }

  IOStatus NewSequentialFile(const std::string& path, const FileOptions&,
                             std::unique_ptr<rocksdb::FSSequentialFile>* result,
                             IODebugContext*) override {
    auto file = open_with_retry(path, {});
    if (!file.ok()) return to_io_status(file.error());
    Result<std::optional<uint64_t>> end = std::optional<uint64_t>();
    if (torn_ == TornRecord::kHidden && names_manifest(path)) end = torn_manifest_end(**file);
    if (!end.ok()) return to_io_status(end.error());
    *result = std::make_unique<SequentialFile>(std::move(file).value(), *end);
    return IOStatus::OK();
  }
  IOStatus NewRandomAccessFile(const std::string& path, const FileOptions&,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                               IODebugContext*) override {
    auto file = open_with_retry(path, {});
    const Result<uint64_t> size = file.ok() ? (*file)->size() : file.error();
    if (!size.ok()) return to_io_status(size.error());
    *result = std::make_unique<RandomFile>(std::move(file).value());
    return path.ends_with(".sst") ? check_properties(**result, path, *size) : IOStatus::OK();
  }
  IOStatus NewRandomRWFile(const std::string& path, const FileOptions&,
                           std::unique_ptr<rocksdb::FSRandomRWFile>* result,
                           IODebugContext*) override {
    return open_as<RandomRWFile>(path, io::OpenOptions{.write = true}, result);
  }
  IOStatus NewWritableFile(const std::string& path, const FileOptions&,
                           std::unique_ptr<rocksdb::FSWritableFile>* result,
                           IODebugContext*) override {
    return open_writable(path, io::OpenOptions{.write = true, .create = true, .truncate = true},
                         result);
  }
  IOStatus ReopenWritableFile(const std::string& path, const FileOptions&,
                              std::unique_ptr<rocksdb::FSWritableFile>* result,
                              IODebugContext*) override {
    return open_writable(path, io::OpenOptions{.write = true, .create = true}, result);
  }
  IOStatus NewDirectory(const std::string& path, const IOOptions&,
                        std::unique_ptr<rocksdb::FSDirectory>* result, IODebugContext*) override {
    *result = std::make_unique<Directory>(files_, path);
    return IOStatus::OK();
  }
  IOStatus FileExists(const std::string& path, const IOOptions&, IODebugContext*) override {
    const auto info = files_.info(path);
    if (info.ok()) return IOStatus::OK();
    return info.error().code == Code::kNotFound ? IOStatus::NotFound() : to_io_status(info.error());
  }
  IOStatus GetChildren(const std::string& path, const IOOptions&, std::vector<std::string>* names,
                       IODebugContext*) override {
    auto listed = with_descriptor([&] { return files_.list(path); });
    if (!listed.ok()) return to_io_status(listed.error());
    *names = std::move(listed).value();
    return IOStatus::OK();
  }
  IOStatus DeleteFile(const std::string& path, const IOOptions&, IODebugContext*) override {
    if (names_manifest(path) && may_be_current(files_, path)) return IOStatus::OK();
    const Status removed = files_.remove_file(path);
    if (reserve_ != nullptr) reserve_->refill();
    return to_io_status(removed);
  }
  IOStatus Truncate(const std::string& path, size_t size, const IOOptions&,
                    IODebugContext*) override {
    auto file = open_with_retry(path, io::OpenOptions{.write = true});
    return file.ok() ? to_io_status((*file)->truncate(size)) : to_io_status(file.error());
  }
  IOStatus CreateDir(const std::string& path, const IOOptions&, IODebugContext*) override {
    return to_io_status(files_.create_directory(path));
  }
  IOStatus CreateDirIfMissing(const std::string& path, const IOOptions&, IODebugContext*) override {
    const Status made = files_.create_directory(path);
    if (!made.ok() && made.error().code == Code::kAlreadyExists) return IOStatus::OK();
    return to_io_status(made);
  }
  IOStatus DeleteDir(const std::string& path, const IOOptions&, IODebugContext*) override {
    return to_io_status(files_.remove_directory(path));
  }
  IOStatus GetFileSize(const std::string& path, const IOOptions&, uint64_t* size,
                       IODebugContext*) override {
    const auto info = files_.info(path);
    if (!info.ok()) return to_io_status(info.error());
    *size = info->size_bytes;
    return IOStatus::OK();
  }
  IOStatus GetFileModificationTime(const std::string& path, const IOOptions&, uint64_t* time,
                                   IODebugContext*) override {
    const auto info = files_.info(path);
    if (!info.ok()) return to_io_status(info.error());
    *time = static_cast<uint64_t>(info->modified_ms / 1000);
    return IOStatus::OK();
  }
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions&,
                      IODebugContext*) override {
    return to_io_status(with_space([&] { return files_.rename(from, to); }));
  }
  IOStatus LinkFile(const std::string& from, const std::string& to, const IOOptions&,
                    IODebugContext*) override {
    return to_io_status(files_.link(from, to));
  }
  IOStatus LockFile(const std::string& path, const IOOptions&, rocksdb::FileLock** lock,
                    IODebugContext*) override {
    auto held = files_.lock(path);
    if (!held.ok()) return to_io_status(held.error());
    *lock = std::make_unique<HeldLock>(std::move(held).value()).release();
    return IOStatus::OK();
  }
  IOStatus UnlockFile(rocksdb::FileLock* lock, const IOOptions&, IODebugContext*) override {
    const std::unique_ptr<HeldLock> released(static_cast<HeldLock*>(lock));
    return IOStatus::OK();
  }
  IOStatus GetTestDirectory(const IOOptions&, std::string*, IODebugContext*) override {
    return IOStatus::NotSupported("there is no test directory");
  }
  // RocksDB's info log is forwarded to Strata's log: see index_options.cc.
  IOStatus NewLogger(const std::string&, const IOOptions&, std::shared_ptr<rocksdb::Logger>* result,
                     IODebugContext*) override {
    result->reset();
    return IOStatus::NotSupported("logs go elsewhere");
  }
  IOStatus GetAbsolutePath(const std::string& path, const IOOptions&, std::string* out,
                           IODebugContext*) override {
    *out = path;
    return IOStatus::OK();
  }
  IOStatus GetFreeSpace(const std::string& path, const IOOptions&, uint64_t* free_bytes,
                        IODebugContext*) override {
    const auto space = files_.space(io::parent_path(path));
    if (!space.ok()) return to_io_status(space.error());
    *free_bytes = space->available_bytes;
    return IOStatus::OK();
  }
  IOStatus IsDirectory(const std::string& path, const IOOptions&, bool* is_directory,
                       IODebugContext*) override {
    const auto info = files_.info(path);
    if (!info.ok()) return to_io_status(info.error());
    *is_directory = info->is_directory;
    return IOStatus::OK();
  }

 private:
  // Waits for a free descriptor if the thread may block: RocksDB does not retry, and a failed
  // background write is fatal to the index.
  Result<std::unique_ptr<io::File>> open_with_retry(const std::string& path,
                                                    io::OpenOptions options) {
    const auto open = [&] { return files_.open(path, options); };
    auto file = open();
    if (file.ok() || file.error().code != Code::kBusy || cached_reads_only) return file;
    ++opens_awaiting_descriptor;
    file = with_descriptor(open);
    --opens_awaiting_descriptor;
    return file;
  }
  template <typename Wrapper, typename Base>
  IOStatus open_as(const std::string& path, io::OpenOptions options,
                   std::unique_ptr<Base>* result) {
    auto file = open_with_retry(path, options);
    if (!file.ok()) return to_io_status(file.error());
    *result = std::make_unique<Wrapper>(std::move(file).value());
    return IOStatus::OK();
  }
  // For changes of a folder, which may need a block more.
  template <typename Change>
  Status with_space(Change change) {
    if (reserve_ == nullptr) return change();
    return reserve_->with_space(ReserveFile::Use::kTable, kSegmentBlockBytes, change);
  }
  Status make_file(const std::string& path, io::OpenOptions options,
                   std::unique_ptr<io::File>& file) {
    return with_space([&]() -> Status {
      TRY_ASSIGN(file, open_with_retry(path, options));
      return {};
    });
  }
  IOStatus open_writable(const std::string& path, io::OpenOptions options,
                         std::unique_ptr<rocksdb::FSWritableFile>* result) {
    std::unique_ptr<io::File> file;
    const Status opened = make_file(path, options, file);
    if (!opened.ok()) return to_io_status(opened);
    const auto size = file->size();
    if (!size.ok()) return to_io_status(size.error());
    *result = std::make_unique<WritableFile>(
        std::move(file), *size, names_manifest(path) ? before_manifest_ : nullptr, reserve_);
    return IOStatus::OK();
  }

  io::FileSystem& files_;
  ReserveFile* const reserve_;  // or null
  const std::function<Status()> before_manifest_;
  const TornRecord torn_;
};

}  // namespace

Result<rocksdb::Status> with_threads(std::unique_ptr<rocksdb::Env>& env,
                                     const std::function<rocksdb::Status()>& open) {
  // An exception would leak a half-open database. So first test that a thread can be created, then
  // start the background threads that all indexes share.
  TRY_ASSIGN(std::thread trial, start_thread("an index", [] {}));
  trial.join();
  try {
    // One flush thread and one merge thread per index, the most that it uses at once. A hung or
    // full disk then blocks only its own drive's jobs.
    env->IncBackgroundThreadsIfNeeded(open_indexes, rocksdb::Env::Priority::LOW);
    env->IncBackgroundThreadsIfNeeded(open_indexes, rocksdb::Env::Priority::HIGH);
    return open();
  } catch (const std::system_error& refusal) {
    [[maybe_unused]] const rocksdb::Env* const used_yet = env.release();
    return thread_refused("an index", refusal);
  }
}

bool an_index_awaits_a_descriptor() noexcept {
  return opens_awaiting_descriptor > 0;
}

CachedReadsOnly::CachedReadsOnly() noexcept {
  cached_reads_only = true;
}
CachedReadsOnly::~CachedReadsOnly() {
  cached_reads_only = false;
}

std::unique_ptr<rocksdb::Env> make_rocksdb_env(io::FileSystem& files, ReserveFile* reserve,
                                               std::function<Status()> before_manifest,
                                               TornRecord torn) {
  auto env = rocksdb::NewCompositeEnv(std::make_shared<WithoutOptionsFile>(
      std::make_shared<FileSystemAdapter>(files, reserve, std::move(before_manifest), torn)));
  return std::make_unique<NoBackoffEnv>(std::move(env));
}

}  // namespace strata::drive
