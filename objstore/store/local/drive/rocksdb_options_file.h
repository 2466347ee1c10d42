// Keeps RocksDB's OPTIONS file off the disk.
//
// At each opening, and for each new column family, RocksDB writes its options to a file, parses it
// and renames it. Nothing reads the file later. It is larger than all else that a start writes, and
// takes most of the time of opening a small index. Version 7 does without the file if it is
// refused. Later versions may fail to open then, so they get one in memory.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/version.h>

#include <memory>
#include <string>

namespace strata::drive {

class WithoutOptionsFile final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  [[nodiscard]] const char* Name() const override { return "strata.WithoutOptionsFile"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    if (!is_options_file(path)) return target()->NewWritableFile(path, options, file, debug);
    if (ROCKSDB_MAJOR == 7) return rocksdb::IOStatus::NotSupported(path);
    return memory_->GetFileSystem()->NewWritableFile(path, options, file, debug);
  }
  rocksdb::IOStatus NewSequentialFile(const std::string& path, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                      rocksdb::IODebugContext* debug) override {
    return file_system_for(path).NewSequentialFile(path, options, file, debug);
  }
  rocksdb::IOStatus GetFileSize(const std::string& path, const rocksdb::IOOptions& options,
                                uint64_t* size, rocksdb::IODebugContext* debug) override {
    return file_system_for(path).GetFileSize(path, options, size, debug);
  }
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override {
    return file_system_for(from).RenameFile(from, to, options, debug);
  }

 private:
  [[nodiscard]] static bool is_options_file(const std::string& path) {
    return path.substr(path.rfind('/') + 1).starts_with("OPTIONS-");
  }
  // Those that an earlier release wrote are on the disk, and an opening asks for their size.
  [[nodiscard]] rocksdb::FileSystem& file_system_for(const std::string& path) const {
    const bool in_memory = is_options_file(path) && memory_->FileExists(path).ok();
    return in_memory ? *memory_->GetFileSystem() : *target();
  }

  const std::unique_ptr<rocksdb::Env> memory_{rocksdb::NewMemEnv(rocksdb::Env::Default())};
};

}  // namespace strata::drive
