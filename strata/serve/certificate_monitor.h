// CertificateMonitor: reloads a listener's TLS context when its files change, so that certificates
// and keys can be replaced without a restart.
//
// Thread rule: made and destroyed on the owner's thread; current() from any.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "common/net/tls/current_context.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/worker/job_queue.h"
#include "strata/options/tls_files.h"

namespace strata::app {

class CertificateMonitor {
 public:
  // Reads the files now (an error names the file and what is wrong with it) and looks for changes
  // every `period` from then on. Files that do not fit together are logged and change nothing. The
  // filesystem outlives this.
  [[nodiscard]] static Result<std::unique_ptr<CertificateMonitor>> start(
      io::FileSystem& files, TlsFiles paths, std::vector<std::string> alpn,
      std::chrono::milliseconds period = std::chrono::seconds(2));

  [[nodiscard]] const tls::CurrentContext& current() const noexcept { return current_; }

  // Checks the files once, as the thread does. True if it loaded a new context.
  bool poll();

 private:
  CertificateMonitor(io::FileSystem& files, TlsFiles paths, std::vector<std::string> alpn,
                     std::shared_ptr<const tls::Context> first);

  io::FileSystem& files_;
  const TlsFiles paths_;
  const std::vector<std::string> alpn_;
  tls::CurrentContext current_;
  std::string seen_;  // the files' fingerprint when they were last read
  worker::JobQueue polls_{"certificates"};
};

}  // namespace strata::app
