// Serves the control API's routes for the object server and the workers. All that these functions
// take by reference outlives the router.
#pragma once

#include <atomic>

#include "common/base/random.h"
#include "common/gateway/api.h"
#include "common/gateway/router.h"
#include "common/net/http/message.h"
#include "common/runtime/async/loop_threads.h"
#include "common/runtime/worker/scheduler.h"
#include "objstore/api/s3/call/new_bucket.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/object_store.h"
#include "objstore/services/iam/directory.h"
#include "objstore/store/inspector.h"
#include "objstore/store/local/members/replica_set.h"
#include "objstore/store/local/scrub/scrub.h"
#include "strata/base/drive_list.h"

namespace strata::app {

struct AccessDeps {
  iam::Directory& directory;
  object::ObjectStore& objects;
  async::LoopThreads& loops;
  const io::Clock& clock;
  RandomSource& random;
  std::string region;
};

// The number of an account: "-" is the server's own, else a name or a number. kNotFound.
[[nodiscard]] Result<std::string> account_id(const iam::Directory& directory,
                                             const std::string& name);

// The policy action that opens the control API to the console, on the resource "*". "Action": "*"
// does so too.
inline constexpr const char* kAdministerAction = "strata:Administer";

// Whether the key may administer the server: it must be a key of the account that the server's own
// keys belong to, whose policies allow kAdministerAction under the conditions of this request.
// False for a key that is unknown or switched off, or that has another secret by now. Does not
// block.
[[nodiscard]] bool may_administer(const AccessDeps& deps, const std::string& access_key,
                                  std::string_view secret, const http::RequestHead& head);

void add_account_routes(gateway::Router& router, const AccessDeps& deps);
void add_explain_access_route(gateway::Router& router, const AccessDeps& deps,
                              const gateway::OperationList& operations);
void add_bucket_routes(gateway::Router& router, const AccessDeps& deps, s3::NewBuckets new_buckets);
void add_key_routes(gateway::Router& router, encryption::KeyRing& keys);
void add_worker_routes(gateway::Router& router, worker::Scheduler& scheduler);
void add_scrub_routes(gateway::Router& router, worker::Scheduler& scheduler,
                      const store::local::Scrub& scrub);
void add_drive_routes(gateway::Router& router, store::local::ReplicaSet& store,
                      io::FileSystem& files, DriveList& list, bool temporary);

// Limits of one response of /v1/verify for a bucket: whichever is reached first ends it.
inline constexpr size_t kReceiptsMax = 100;
inline constexpr uint64_t kReceiptBytesMax = 256 * kMiB;
inline constexpr std::chrono::seconds kReceiptTime{2};

// One request at a time: kBusy for a second one. Ends early when stopping becomes true.
void add_verify_route(gateway::Router& router, store::Inspector& inspector,
                      const std::atomic<bool>& stopping, bool temporary);

}  // namespace strata::app
