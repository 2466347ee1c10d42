// MinioVariables: applies the supported MINIO_* environment variables, and lists those without
// effect.
//
// They have lower precedence than a STRATA_* variable, a key of the configuration file or an
// option.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"
#include "strata/options/options.h"

namespace strata::app {

class MinioVariables {
 public:
  using Environment = std::map<std::string, std::string, std::less<>>;

  // environment: the variables whose names begin with MINIO_. Reads the files that
  // MINIO_CONFIG_ENV_FILE and the names of credentials with _FILE name; a relative name of these is
  // one of /run/secrets. The error of a file that cannot be read names its variable.
  [[nodiscard]] static Result<MinioVariables> read(io::FileSystem& files, Environment environment);

  // Null if it is not set, or empty.
  [[nodiscard]] const char* find(std::string_view name) const;
  // Sets the options that the variables correspond to.
  void read_into(OptionValues& values) const;
  // MINIO_PROMETHEUS_AUTH_TYPE=public.
  [[nodiscard]] bool public_metrics() const;
  [[nodiscard]] notifications::MinioWebhooks webhooks() const {
    return notifications::minio_webhooks(variables_);
  }
  // The variables that are set, not "off", and without effect. as_server: for `strata server`,
  // which uses some more.
  [[nodiscard]] std::vector<std::string> unused(bool as_server) const;

 private:
  Environment variables_;
};

// The MINIO_* variables of this process.
[[nodiscard]] MinioVariables::Environment minio_environment();

}  // namespace strata::app
