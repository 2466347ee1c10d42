// ConsoleApi: serves the web console's page and its API on the admin port.
//
//   GET  /, /console/NAME.HASH.EXT    the page and its files
//   GET  /console/info                what a browser may know before anybody has signed in
//        /console/session             sign_in.h
//   any  /console/s3?strata-path=...  S3, signed with the session's key (signed_calls.h)
//   POST /console/iam                 IAM and STS, the same way
//   POST /console/queues/...          SQS and SNS, the same way: queue_calls.h
//   POST /console/presign             {"url": "..."}: see presign.h
//   POST /console/zip                 many objects as one file: zip_download.h
// and for administrators:
//   any  /console/control/v1/...      the control API
//   GET  /console/requests?after=N    the last requests to the clouds' APIs
//        /console/compare...          the comparison: comparison_calls.h
//        /console/images, /console/volumes/NAME/image   volume_images.h
//
// All but the page and /console/info are for the page itself and for connections that are safe
// enough for a password (web_origin.h).
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/base/parse.h"
#include "common/gateway/journal.h"
#include "common/net/http/server.h"
#include "strata/console/comparison.h"
#include "strata/console/image_jobs.h"
#include "strata/console/sign_in.h"
#include "strata/console/signed_calls.h"
#include "strata/console/volume_images.h"

namespace strata::app {

// The console's dependencies; the referenced services outlive it.
struct ConsoleDeps {
  gateway::Protocol& others;  // serves all other paths, such as health and metrics
  gateway::Protocol& s3;      // and IAM and STS
  const ControlApi& control;
  const gateway::Journal& requests;
  const io::Clock& clock;
  RandomSource& random;  // safe from any thread and fit for secrets
  async::BlockingPool& pool;
  Comparison& comparison;
  ImageJobs& images;
  std::string data;  // the server's data folder
  AdminCheck administers;
  OpenVolume open_volume;
  async::LoopThreads& loops;
  std::shared_ptr<sessions::KeyValueStore> kv_store;  // of sessions and jobs
  std::string secret;                                 // sessions end when it changes
  gateway::Protocol& queues;  // SQS and SNS, by the service in the signature
  KeyStamp stamp_of;
};

struct ConsoleInfo {
  std::string version;
  std::string region;
  std::optional<HostPort> s3;  // absent: clients have no S3 port
  std::string s3_public_url;   // empty: none
  bool s3_tls = false;
  bool tls = false;       // browsers can reach this port under TLS
  bool insecure = false;  // passwords may come in the clear from anywhere
};

// Thread rule: as gateway::Protocol.
class ConsoleApi final : public gateway::Protocol {
 public:
  ConsoleApi(ConsoleDeps deps, ConsoleInfo info);

  [[nodiscard]] async::Task<gateway::Protocol*> choose(const http::RequestHead& head) override;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const ConsoleDeps deps_;
  const ConsoleInfo info_;
  sessions::JobList jobs_;
  const ImageDeps images_;
  const SignedCalls calls_;
  const SignedCalls queue_calls_;
  SignIn sign_in_;
};

}  // namespace strata::app
