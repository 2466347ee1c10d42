// CertificateMonitor: reloads a listener's TLS context when its files change, so that certificates
// and keys can be replaced without a restart.
//
// Thread rule: made and destroyed on the owner's thread; current() from any.
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/mutex.h"
#include "common/net/tls/current_context.h"
#include "common/runtime/io/file_system.h"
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
  ~CertificateMonitor();
  CertificateMonitor(const CertificateMonitor&) = delete;
  CertificateMonitor& operator=(const CertificateMonitor&) = delete;

  [[nodiscard]] const tls::CurrentContext& current() const noexcept { return current_; }

  // Checks the files once, as the thread does. True if it loaded a new context.
  bool poll();

 private:
  CertificateMonitor(io::FileSystem& files, TlsFiles paths, std::vector<std::string> alpn,
                     std::shared_ptr<const tls::Context> first);
  void run(std::chrono::milliseconds period);

  io::FileSystem& files_;
  const TlsFiles paths_;
  const std::vector<std::string> alpn_;
  tls::CurrentContext current_;
  std::string seen_;  // the files' fingerprint when they were last read
  Mutex mutex_;
  std::condition_variable stopped_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace strata::app
