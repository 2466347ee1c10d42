// S3Backend: a RepositoryBackend on a bucket of any S3 endpoint.
//
// Thread rule: from any thread; calls block.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "blockdev/volume/snapshot/repository/backend.h"
#include "common/auth/sigv4/client.h"
#include "common/base/parse.h"
#include "common/runtime/io/clock.h"

namespace strata::s3_backend {

struct S3Endpoint {
  HostPort address;
  bool tls = false;
  std::string region = "us-east-1";
  std::string bucket;                                // must exist
  std::string prefix;                                // "" or "team/"
  sigv4::Keys keys;                                  // secret: never printed
  std::function<Result<sigv4::Keys>()> find_keys{};  // asked again when the keys are refused
};

// "s3://BUCKET[/PREFIX]?endpoint=http[s]://HOST[:PORT][&region=REGION]", without the keys.
[[nodiscard]] Result<S3Endpoint> parse_s3_endpoint(std::string_view url);

// The clock outlives it.
[[nodiscard]] std::unique_ptr<repository::RepositoryBackend> make_s3_backend(
    S3Endpoint endpoint, const io::Clock& clock);

}  // namespace strata::s3_backend
