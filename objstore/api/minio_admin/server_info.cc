// Describes the server and its drives in MinIO's terms, and counts the owner's objects.
#include "objstore/api/minio_admin/call.h"
#include "objstore/api/minio_admin/server_calls.h"

namespace strata::minio_admin {
namespace {

// The store keeps no totals, and scripts poll `info`.
constexpr uint64_t kCountedObjectsMax = 100'000;

struct Usage {
  Json buckets = Json::object();  // by name
  uint64_t objects = 0;
  uint64_t bytes = 0;
};

// The references outlive the task.
async::Task<Status> count_bucket(const api::Service& objects, std::string bucket,
                                 uint64_t objects_max, Usage& usage) {
  object::ListRequest request;
  request.bucket = bucket;
  const uint64_t objects_before = usage.objects;
  const uint64_t bytes_before = usage.bytes;
  for (bool more = true; more && usage.objects < objects_max;) {
    CO_TRY_ASSIGN(const object::ListPage page, co_await objects.store.list(request));
    usage.objects += page.objects.size();
    for (const object::ListedObject& one : page.objects) usage.bytes += one.size_bytes;
    request.after = page.next;
    more = page.truncated;
  }
  usage.buckets[bucket]["objectsCount"] = usage.objects - objects_before;
  usage.buckets[bucket]["size"] = usage.bytes - bytes_before;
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

Json describe_info(const ServerState& state, const std::string& endpoint, const std::string& region,
                   const Usage& usage) {
  const size_t online = state.store.drives_in_service();
  // mc shows drives only for this type of backend.
  const Json backend = {{"backendType", "Erasure"},
                        {"onlineDisks", online},
                        {"offlineDisks", state.store.drives.size() - online}};
  Json out = {{"mode", "online"}, {"region", region}, {"backend", backend}};
  out["servers"].push_back(describe_server(state, endpoint));
  out["buckets"]["count"] = usage.buckets.size();
  out["objects"]["count"] = usage.objects;
  out["usage"]["size"] = usage.bytes;
  if (usage.objects >= kCountedObjectsMax) out["objects"]["error"] = "counting stopped here";
  return out;
}

async::Task<Result<Usage>> count_usage(const api::Service& objects, uint64_t objects_max) {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
                co_await objects.store.list_buckets());
  Usage usage;
  for (const object::BucketInfo& bucket : buckets) {
    if (!bucket.owner.empty()) continue;
    const Status counted = co_await count_bucket(objects, bucket.name, objects_max, usage);
    // The bucket may have been deleted meanwhile.
    if (!counted.ok() && counted.error().code != Code::kNotFound) co_return counted.error();
  }
  co_return std::move(usage);
}

}  // namespace

gateway::ResponseTask server_info(const ServerCall& call) {
  const ServerDeps& server = call.server;
  auto read_state = [&server] { return server.server_state(); };
  const ServerState state = co_await server.pool.run(read_state);
  CO_TRY_ASSIGN(const Usage usage, co_await count_usage(server.objects, kCountedObjectsMax));
  Json out = describe_info(state, call.endpoint, server.objects.region, usage);
  for (const std::string& id : server.webhooks.ids()) {
    out["sqsARN"].push_back("arn:minio:sqs::" + id + ":webhook");
  }
  co_return json_response(out);
}

gateway::ResponseTask data_usage(const ServerCall& call) {
  // Unlike `info`, this response cannot say that counting stopped.
  CO_TRY_ASSIGN(const Usage usage, co_await count_usage(call.server.objects, UINT64_MAX));
  Json out;
  out["lastUpdate"] =
      iam::iso_time(call.server.objects.clock.wall_now().time_since_epoch().count());
  out["objectsCount"] = usage.objects;
  out["objectsTotalSize"] = usage.bytes;
  out["bucketsCount"] = usage.buckets.size();
  out["bucketsUsageInfo"] = usage.buckets;
  co_return json_response(out);
}

}  // namespace strata::minio_admin
