// AwsRouter: routes each request on the S3 port to its API. Beside S3 with IAM and STS there are
// EC2, EBS, SQS, SNS, KMS, MinIO's admin API, and the unsigned routes of MinIO and LocalStack:
//
//   GET /minio/health/live, /ready, /cluster, /cluster/read      as on the admin port
//   GET /minio/v2/metrics/cluster and related paths               if the options say so
//   those of localstack_status.h
#pragma once

#include <string>
#include <string_view>

#include "common/gateway/protocol.h"
#include "objstore/api/sqs_sns/service.h"
#include "objstore/object/object_store.h"
#include "strata/serve/disk_apis.h"
#include "strata/serve/localstack_status.h"

namespace strata::app {

// Thread rule: as gateway::Protocol.
class AwsRouter final : public gateway::Protocol {
 public:
  // All outlive this. admin: serves health and metrics.
  AwsRouter(gateway::Protocol& s3, const DiskApis& disks, queues::Service& queues,
            gateway::Protocol& kms, gateway::Protocol& admin, LocalStackStatus& localstack,
            gateway::Protocol& minio_admin, object::ObjectStore& objects, bool public_metrics)
      : s3_(s3),
        disks_(disks),
        queues_(queues),
        kms_(kms),
        admin_(admin),
        localstack_(localstack),
        minio_admin_(minio_admin),
        objects_(objects),
        public_metrics_(public_metrics) {}

  [[nodiscard]] async::Task<gateway::Protocol*> choose(const http::RequestHead& head) override;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  // Routes MinIO's special paths, unless a bucket of that name exists.
  [[nodiscard]] async::Task<gateway::Protocol*> choose_by_path(const http::RequestHead& head);
  // The same for LocalStack's.
  [[nodiscard]] async::Task<gateway::Protocol*> choose_localstack(const http::RequestHead& head);

  gateway::Protocol& s3_;
  const DiskApis& disks_;
  queues::Service& queues_;
  gateway::Protocol& kms_;
  gateway::Protocol& admin_;
  LocalStackStatus& localstack_;
  gateway::Protocol& minio_admin_;
  object::ObjectStore& objects_;
  const bool public_metrics_;
};

}  // namespace strata::app
