// Routes by signed service and path, and emulates MinIO's status routes.
#include "strata/serve/aws_router.h"

#include <fmt/format.h>

#include <algorithm>

#include <array>
#include <utility>
#include "common/base/codec/text.h"
#include "objstore/api/kms/kms_protocol.h"
#include "objstore/api/minio_admin/admin_protocol.h"
#include "objstore/api/s3/s3_protocol.h"
#include "strata/control/control_api.h"

namespace strata::app {
namespace {

constexpr std::string_view kMinioBucket = "minio";
constexpr std::string_view kMinioHealth = "/minio/health/";
constexpr std::string_view kMinioMetrics = "/minio/v2/metrics/";
constexpr std::string_view kMinioAdminPaths = "/minio/admin/";
constexpr std::string_view kMinioKmsPaths = "/minio/kms/";

// A part of an admin call's name, and the replacement. The first that fits counts.
constexpr auto kReplacements = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"add-user",
     "`strata user create NAME --access-key NAME --secret-key SECRET --policy readwrite`, or the "
     "key `users` in STRATA_INIT"},
    {"remove-user", "`strata user delete NAME`"},
    {"policy/attach", "`strata user attach NAME --policy POLICY`"},
    {"user-or-group-policy", "`strata user attach NAME --policy POLICY`"},
    {"policy/detach", "`aws iam detach-user-policy` with this port as --endpoint-url"},
    {"polic",
     "`aws iam create-policy` and its relatives, with this port as --endpoint-url, or STRATA_INIT"},
    {"service-account", "`aws iam create-access-key` with this port as --endpoint-url"},
    {"access-key", "`aws iam create-access-key` with this port as --endpoint-url"},
    {"group", "`aws iam create-group` and its relatives, with this port as --endpoint-url"},
    {"user", "`strata user list`"},
    {"kms", "`strata key`"},
    {"config", "the options of `strata serve`"},
    {"port-", "an init file (STRATA_INIT) to set another server up alike"},  // import and export
    {"/info", "`strata status`"},
    {"heal", "`strata scrub start`"},
    {"trace", "`strata trace`"},
});

// The message of the 501 for an admin call that is not served.
std::string minio_admin_refusal(std::string_view path) {
  std::string_view instead = "`strata --help` to find the command";
  for (const auto& [part, replacement] : kReplacements) {
    if (path.find(part) == std::string_view::npos) continue;
    instead = replacement;
    break;
  }
  constexpr size_t kNameBytesMax = 100;
  return fmt::format(
      "This is Strata, which does not serve MinIO's call {}, nor any unsigned one. Use {}",
      codec::uri_encode(path.substr(0, kNameBytesMax), false), instead);
}

bool is_get_or_head(const http::RequestHead& request) {
  return request.method == "GET" || request.method == "HEAD";
}

bool is_signed(const http::RequestHead& request) {
  return request.headers.find("authorization") != nullptr ||
         request.query.find("Signature=") != std::string::npos;
}

// Refuses MinIO's admin calls.
class CompatibilityHandler final : public ControlApiHandler {
 public:
  explicit CompatibilityHandler(gateway::Request& request)
      : ControlApiHandler(request, gateway::kS3Api) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "MinioAdmin";
    request_.is_public = true;
    co_return Status();
  }
  gateway::ResponseTask run() override {
    const std::string message = minio_admin_refusal(request_.head.path);
    request_.summary.error = "NotImplemented";
    request_.summary.reason = message;  // for some calls, mc discards the body of an error
    co_return gateway::text_response(
        501, "application/json",
        fmt::format(R"({{"Code":"NotImplemented","Message":"{}"}})", message));
  }
};

}  // namespace

async::Task<gateway::Protocol*> AwsRouter::choose(const http::RequestHead& head) {
  // Not a coroutine, to keep the common S3 path cheap.
  if (head.path.starts_with("/minio/")) return choose_by_path(head);
  if (localstack_.serves(head) && (head.path.starts_with(kLocalStackPaths) || !is_signed(head))) {
    return choose_localstack(head);
  }
  if (kms::KmsProtocol::serves(head)) return kms_.choose(head);
  const std::string_view service = s3::named_service(head);
  gateway::Protocol* other = disks_.protocol_for(head, service);
  if (other == nullptr) other = queues_.protocol_for(head, service);
  localstack_.record_use(service.empty() && other == nullptr ? "s3" : service);
  return (other != nullptr ? *other : s3_).choose(head);
}

async::Task<gateway::Protocol*> AwsRouter::choose_localstack(const http::RequestHead& head) {
  if (head.path.starts_with("/health")) {
    std::string bucket = "health";
    const Result<object::BucketInfo> there = co_await objects_.bucket(std::move(bucket));
    if (there.ok()) co_return &s3_;
  }
  co_return &localstack_;
}

async::Task<gateway::Protocol*> AwsRouter::choose_by_path(const http::RequestHead& head) {
  const std::string_view path = head.path;
  if (path.starts_with(kMinioAdminPaths) || path.starts_with(kMinioKmsPaths)) {
    std::string bucket(kMinioBucket);
    const Result<object::BucketInfo> there = co_await objects_.bucket(std::move(bucket));
    if (!there.ok() && there.error().code == Code::kNotFound) {
      if (minio_admin::AdminProtocol::matches_request(head)) co_return &minio_admin_;
      co_return this;
    }
  }
  const bool for_admin =
      path.starts_with(kMinioHealth) || (public_metrics_ && path.starts_with(kMinioMetrics));
  if (for_admin && is_get_or_head(head) && !is_signed(head)) {
    object::VersionName name{
        std::string(kMinioBucket), std::string(path.substr(kMinioBucket.size() + 2)), {}};
    const Result<object::ObjectInfo> there = co_await objects_.describe(std::move(name));
    if (!there.ok()) co_return &admin_;
  }
  co_return &s3_;
}

std::unique_ptr<gateway::Handler> AwsRouter::begin(gateway::Request& request) {
  // A request that the HTTP layer rejected has no path, and gets an S3 error.
  if (request.head.path.empty()) return s3_.begin(request);
  return std::make_unique<CompatibilityHandler>(request);
}

}  // namespace strata::app
