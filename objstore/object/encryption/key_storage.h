// KeyStorage: the interface through which a KeyRing is persisted, and KeyFile, which implements it.
//
// Thread rule: by one thread at a time; may block.
#pragma once

#include <string>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::encryption {

class KeyStorage {
 public:
  virtual ~KeyStorage() = default;
  // kNotFound if nothing was written yet.
  [[nodiscard]] virtual Result<ByteVector> read() = 0;
  // Durable when it succeeds. kConflict: since the last read another process has written.
  [[nodiscard]] virtual Status write(Bytes text) = 0;
  // The storage's name, for error messages.
  [[nodiscard]] virtual std::string name() const = 0;
};

// Processes may share the file: a write compares and replaces it while it holds PATH.lock.
class KeyFile final : public KeyStorage {
 public:
  KeyFile(io::FileSystem& files, std::string path) : files_(files), path_(std::move(path)) {}
  [[nodiscard]] Result<ByteVector> read() override;
  [[nodiscard]] Status write(Bytes text) override;
  [[nodiscard]] std::string name() const override { return path_; }

 private:
  io::FileSystem& files_;
  const std::string path_;
  std::string seen_;  // SHA-256 of what was read last; empty: there was no file
};

}  // namespace strata::encryption
