// Describes the server and its drives in MinIO's terms, and counts the owner's objects.
#include "objstore/api/minio_admin/server_info.h"

#include "objstore/api/minio_admin/call.h"

namespace strata::minio_admin {
namespace {

// The store keeps no totals, and scripts poll this call.
constexpr uint64_t kCountedObjectsMax = 100'000;

struct Usage {
  uint64_t buckets = 0;
  uint64_t objects = 0;
  uint64_t bytes = 0;
};

// The references outlive the task.
async::Task<Status> count_bucket(const api::Service& objects, std::string bucket, Usage& usage) {
  object::ListRequest request;
  request.bucket = std::move(bucket);
  ++usage.buckets;
  for (bool more = true; more && usage.objects < kCountedObjectsMax;) {
    CO_TRY_ASSIGN(const object::ListPage page, co_await objects.store.list(request));
    usage.objects += page.objects.size();
    for (const object::ListedObject& one : page.objects) usage.bytes += one.size_bytes;
    request.after = page.next;
    more = page.truncated;
  }
  co_return Status();
}

Json describe_server(const ServerState& state, const std::string& endpoint) {
  Json drives = Json::array();
  for (const store::DriveStatus& drive : state.store.drives) {
    drives.push_back({{"endpoint", drive.path},
                      {"path", drive.path},
                      {"uuid", drive.id},
                      {"state", drive.in_service ? "ok" : "offline"},
                      {"totalspace", drive.capacity_bytes},
                      {"availspace", drive.available_bytes}});
  }
  return {{"state", "online"},
          {"endpoint", endpoint},
          {"uptime", state.uptime.count()},
          {"version", state.version},
          {"network", Json::object({{endpoint, "online"}})},
          {"drives", drives}};
}

std::string render_info(const ServerState& state, const std::string& endpoint,
                        const std::string& region, const Usage& usage) {
  const size_t online = state.store.drives_in_service();
  // mc shows drives only for this type of backend.
  const Json backend = {{"backendType", "Erasure"},
                        {"onlineDisks", online},
                        {"offlineDisks", state.store.drives.size() - online}};
  Json out = {{"mode", "online"}, {"region", region}, {"backend", backend}};
  out["servers"].push_back(describe_server(state, endpoint));
  out["buckets"]["count"] = usage.buckets;
  out["objects"]["count"] = usage.objects;
  out["usage"]["size"] = usage.bytes;
  if (usage.objects >= kCountedObjectsMax) out["objects"]["error"] = "counting stopped here";
  return codec::dump_json(out);
}

}  // namespace

async::Task<Result<std::string>> server_info(const api::Service& objects, ServerState state,
                                             std::string endpoint) {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
                co_await objects.store.list_buckets());
  Usage usage;
  for (const object::BucketInfo& bucket : buckets) {
    if (!bucket.owner.empty()) continue;
    const Status counted = co_await count_bucket(objects, bucket.name, usage);
    // The bucket may have been deleted meanwhile.
    if (!counted.ok() && counted.error().code != Code::kNotFound) co_return counted.error();
  }
  co_return render_info(state, endpoint, objects.region, usage);
}

}  // namespace strata::minio_admin
