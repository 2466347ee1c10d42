// ScriptSetup: finds a server's init scripts, and points their AWS clients at the server.
#pragma once

#include <memory>

#include "strata/base/temporary_folder.h"
#include "strata/init/init_scripts.h"
#include "strata/options/credentials.h"

namespace strata::app {

// Thread rule: the main thread.
class ScriptSetup {
 public:
  // Both outlive this.
  ScriptSetup(const ServeOptions& options, const Credentials& credentials)
      : options_(options), credentials_(credentials) {}

  // Call it before the first thread starts.
  [[nodiscard]] Status open();
  // s3: the address that was bound.
  void set_endpoint(const std::optional<HostPort>& s3);
  [[nodiscard]] InitScripts& scripts() noexcept { return scripts_; }

 private:
  [[nodiscard]] Status find_scripts();
  [[nodiscard]] Status write_awslocal();

  const ServeOptions& options_;
  const Credentials& credentials_;
  InitScripts scripts_;
  std::unique_ptr<TemporaryFolder> programs_;  // first on the scripts' PATH; null: none
};

}  // namespace strata::app
