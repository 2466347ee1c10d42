// DiskApis: owns the cloud APIs for volumes and snapshots: EC2 and EBS direct on the S3 port, and
// Compute Engine.
#pragma once

#include <memory>

#include "blockdev/api/ebs/ebs_protocol.h"
#include "blockdev/api/ec2/ec2_protocol.h"
#include "blockdev/api/gce/gce_protocol.h"
#include "strata/serve/object_server.h"

namespace strata::app {

// The keys outlive the result. data: the server's folder.
[[nodiscard]] cloud::ServerCallbacks server_callbacks(const bucket_config::KeyContext& keys,
                                                      const std::string& data);

// Thread rule: made before the S3 port serves, started and stopped with it, destroyed after.
class DiskApis {
 public:
  // The arguments outlive this.
  [[nodiscard]] static Result<std::unique_ptr<DiskApis>> open(const cloud::CloudDeps& deps,
                                                              ObjectServer& objects,
                                                              async::LoopThreads& loops,
                                                              async::BlockingPool& pool,
                                                              const std::string& region);

  void start() {
    tasks_->start();
    volumes_.start();
  }
  void stop() {
    tasks_->stop();
    volumes_.stop();
  }
  // For a reset: two steps before volumes and snapshots are removed, and one after.
  [[nodiscard]] Status detach_from_host() { return volumes_.detach_all_local(); }
  [[nodiscard]] Status end_tasks() {
    volumes_.cancel_deferred_work();
    return tasks_->clear();
  }
  void forget();
  // For saved states.
  [[nodiscard]] Status check_no_task_runs() const { return tasks_->check_idle(); }
  void pause_deferred_work() { volumes_.cancel_deferred_work(); }
  void resume_deferred_work() { volumes_.find_deferred_work(); }

  // As CloudImages::lock_if_unused, by the id in the repository. kConflict if an image uses it.
  [[nodiscard]] Result<std::unique_ptr<worker::PeerLock>> lock_if_unused(
      const std::string& snapshot_id);

  // The API for a request on the S3 port; null if it is neither EC2 nor EBS. Only the signature's
  // service can tell, since any path could be a bucket's. Callable on any loop.
  [[nodiscard]] gateway::Protocol* protocol_for(const http::RequestHead& /*head*/,
                                                std::string_view signed_service) const noexcept {
    if (signed_service == gateway::kEc2Api.name) return ec2_.get();
    return signed_service == gateway::kEbsApi.name ? ebs_.get() : nullptr;
  }
  // This outlives the result. memory: null for no limit.
  [[nodiscard]] std::unique_ptr<gateway::Protocol> compute_engine(
      gateway::Authenticate authenticate, MemoryAccount* memory);

 private:
  DiskApis(const cloud::CloudDeps& deps, async::BlockingPool& pool, std::string region)
      : pool_(pool),
        region_(std::move(region)),
        snapshots_(deps),
        volumes_(deps, snapshots_),
        images_(deps, snapshots_) {}

  async::BlockingPool& pool_;
  const std::string region_;
  cloud::CloudSnapshots snapshots_;
  cloud::CloudVolumes volumes_;
  cloud::CloudImages images_;
  std::unique_ptr<cloud::BucketFiles> files_;
  std::unique_ptr<cloud::ImageTasks> tasks_;
  std::unique_ptr<cloud::Ec2Protocol> ec2_;
  std::unique_ptr<cloud::EbsProtocol> ebs_;
  cloud::GceProtocol* gce_ = nullptr;  // null: not served
};

}  // namespace strata::app
