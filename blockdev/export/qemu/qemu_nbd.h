// QemuNbd: a qemu-nbd child process that serves one disk, on a socket that has no name.
//
// It closes its image and exits when this object or this process ends, also by SIGKILL.
//
// Thread rule: any thread. Starting and destroying block.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::qemu {

class QemuNbd {
 public:
  struct Launch {
    std::string options;  // QEMU's block options, as JSON
    bool read_only = false;
    std::vector<int> held;  // descriptors that it keeps open, so that their locks outlast it
    std::string folder;     // where the socket is made if /tmp cannot be used
  };
  // Returns once it serves. kIo, with QEMU's words, if it cannot open the disk.
  [[nodiscard]] static Result<std::unique_ptr<QemuNbd>> start(const Launch& launch);
  ~QemuNbd();
  QemuNbd(const QemuNbd&) = delete;
  QemuNbd& operator=(const QemuNbd&) = delete;

  [[nodiscard]] pid_t pid() const noexcept { return pid_; }
  [[nodiscard]] uint64_t disk_bytes() const noexcept { return disk_bytes_; }
  [[nodiscard]] bool runs() const noexcept;
  // A new connection, on which commands may be sent at once. It does not wait for QEMU: the first
  // bytes to receive are handshake().
  [[nodiscard]] Result<UniqueFd> connect() const;
  [[nodiscard]] Bytes handshake() const noexcept { return handshake_; }

 private:
  QemuNbd() = default;
  [[nodiscard]] Result<UniqueFd> listen_in(const std::string& folder);
  [[nodiscard]] Status spawn(const Launch& launch, UniqueFd listener);
  [[nodiscard]] Result<Bytes> receive_handshake(size_t bytes);
  [[nodiscard]] Status negotiate();
  [[nodiscard]] std::string last_words() const;

  pid_t pid_ = 0;
  UniqueFd socket_file_;  // O_PATH
  UniqueFd anchor_;       // an idle connection: QEMU exits after its last one
  UniqueFd lifeline_;     // a pipe; when it closes, the kernel signals QEMU
  UniqueFd lifeline_end_;
  UniqueFd output_;
  ByteVector handshake_;
  uint64_t disk_bytes_ = 0;
  bool serves_ = false;
};

}  // namespace strata::qemu
