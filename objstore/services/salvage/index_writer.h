// IndexWriter: bulk-loads a new index from one thread, and flushes it at the end.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "objstore/store/local/drive/index.h"

namespace strata::salvage {

class IndexWriter {
 public:
  // Makes the folder. `files` outlives this.
  [[nodiscard]] static Result<std::unique_ptr<IndexWriter>> create(io::FileSystem& files,
                                                                   const std::string& path);

  // kNoSpace before the disk is completely full: RocksDB would wait for space for ever.
  [[nodiscard]] Status put(drive::Table table, std::string_view key, std::string_view first,
                           std::string_view second = {});
  // Makes earlier puts visible through index(), and durable if `synced`.
  [[nodiscard]] Status write_out(bool synced);
  [[nodiscard]] drive::Index& index() noexcept { return *index_; }

 private:
  IndexWriter(io::FileSystem& files, std::string path);

  io::FileSystem& files_;
  const std::string path_;
  drive::IndexCache cache_;
  std::unique_ptr<drive::Index> index_;
  std::optional<drive::Batch> batch_;
};

}  // namespace strata::salvage
