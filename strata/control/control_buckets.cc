// Handles /v1/buckets: list, create, set access, empty and delete.
#include "strata/control/control_buckets.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/runtime/async/when_all.h"
#include "strata/control/public_bucket.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

// Keeps each request short; the client repeats it.
constexpr size_t kVersionsEmptiedMax = 1000;
constexpr size_t kRemovalsAtOnce = 32;

struct AccessName {
  std::string_view name;
  PublicAccess access;
};
constexpr std::array<AccessName, 4> kAccessNames = {{{"none", PublicAccess::kNone},
                                                     {"read", PublicAccess::kRead},
                                                     {"write", PublicAccess::kWrite},
                                                     {"upload", PublicAccess::kUpload}}};

Result<PublicAccess> read_access(const nlohmann::json& request) {
  TRY_ASSIGN(const std::string given, codec::json_string(request, "access"));
  for (const AccessName& row : kAccessNames) {
    if (row.name == given) return row.access;
  }
  return Error(Code::kInvalidArgument,
               fmt::format("'{}' is none of none, read, write, upload", given));
}

std::string access_text(const object::BucketInfo& bucket) {
  const std::optional<PublicAccess> access = public_access_of(bucket);
  for (const AccessName& row : kAccessNames) {
    if (row.access == access) return std::string(row.name);
  }
  return "custom";
}

Result<nlohmann::json> list_all(const BucketDeps& deps) {
  TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
             deps.loops.run(deps.objects.list_buckets()));
  nlohmann::json out = {{"buckets", nlohmann::json::array()}};
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.owner == kSystemAccount) continue;
    out["buckets"].push_back({{"name", bucket.name},
                              {"region", bucket.region},
                              {"created_ms", bucket.created.time_since_epoch().count()},
                              {"access", access_text(bucket)}});
  }
  return out;
}

ControlResponse respond_with(const Result<nlohmann::json>& result, int status = 200) {
  return result.ok() ? ControlResponse{status, codec::dump_json(*result)}
                     : control_error(result.error());
}

ControlResponse respond_with(const Status& status) {
  return status.ok() ? ControlResponse{200, "{}"} : control_error(status.error());
}

Result<nlohmann::json> make_new(const BucketDeps& deps, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  object::CreateBucketRequest create;
  TRY_ASSIGN(create.name, codec::json_string(request, "name"));
  create.region = deps.region;
  create.settings = s3::settings_of_new(deps.new_buckets);
  if (request.contains("access")) {
    TRY_ASSIGN(const PublicAccess access, read_access(request));
    open_to_public(create.settings, create.name, access);
  }
  TRY_ASSIGN(const bool if_absent, codec::json_flag(request, "if_absent"));
  const std::string name = create.name;
  const Status made = deps.loops.run(deps.objects.create_bucket(std::move(create)));
  // An existing bucket of another account is still an error.
  const bool there = !made.ok() && made.error().reason == object::reason::kBucketExists;
  if (!made.ok() && !(there && if_absent)) return made.error();
  return nlohmann::json{{"name", name}, {"made", made.ok()}};
}

Status change_access(const BucketDeps& deps, const std::string& bucket, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const PublicAccess access, read_access(request));
  return deps.loops.run(set_public_access(deps.objects, bucket, access));
}

// Refuses the snapshot bucket: snapshots are deleted by their own command.
Status require_users_own(const BucketDeps& deps, const std::string& bucket) {
  TRY_ASSIGN(const object::BucketInfo info, deps.loops.run(deps.objects.bucket(bucket)));
  if (info.owner != kSystemAccount) return {};
  return Error(Code::kPermissionDenied, "snapshots are kept in this bucket: it stays");
}

async::Task<Result<nlohmann::json>> empty_some(object::ObjectStore& objects, std::string bucket) {
  object::ListVersionsRequest list;
  list.bucket = bucket;
  list.versions_max = kVersionsEmptiedMax;
  CO_TRY_ASSIGN(const object::ListVersionsPage page,
                co_await objects.list_versions(std::move(list)));
  const size_t count = page.versions.size();
  for (size_t begin = 0; begin < count; begin += kRemovalsAtOnce) {
    const size_t end = std::min(begin + kRemovalsAtOnce, count);
    std::vector<async::Task<Result<object::Removal>>> tasks;
    for (size_t i = begin; i < end; ++i) {
      object::RemoveRequest remove;
      remove.bucket = bucket;
      remove.key = page.versions[i].info.key;
      remove.version_id = page.versions[i].info.version_id;
      tasks.push_back(objects.remove(std::move(remove)));
    }
    const std::vector<Result<object::Removal>> outcomes =
        co_await async::when_all(std::move(tasks));
    for (size_t i = begin; i < end; ++i) {
      if (outcomes[i - begin].ok()) continue;
      co_return outcomes[i - begin].error().with_context(page.versions[i].info.key);
    }
  }
  nlohmann::json done = {{"deleted", count}, {"more", page.truncated}};
  co_return std::move(done);
}

ControlResponse handle_bucket(const BucketDeps& deps, const std::string& method,
                              const std::string& rest, const std::string& body) {
  const size_t slash = rest.find('/');
  const std::string bucket = rest.substr(0, slash);
  const std::string what = slash == std::string::npos ? std::string() : rest.substr(slash + 1);
  if (method == "POST" && what == "access") return respond_with(change_access(deps, bucket, body));
  const bool empty = method == "POST" && what == "empty";
  if (!empty && (method != "DELETE" || !what.empty())) {
    return control_error(Error(Code::kUnsupported, "a bucket takes DELETE, or POST to /access"));
  }
  const Status may = require_users_own(deps, bucket);
  if (!may.ok()) return control_error(may.error());
  if (empty) return respond_with(deps.loops.run(empty_some(deps.objects, bucket)));
  return respond_with(deps.loops.run(deps.objects.delete_bucket(bucket)));
}

}  // namespace

ControlRoute buckets_route(BucketDeps deps) {
  return [deps = std::move(deps)](const std::string& method, const std::string& path,
                                  const std::string& body) {
    const std::string_view head = kBucketsPath;
    if (path.size() > head.size() + 1) {
      return handle_bucket(deps, method, path.substr(head.size() + 1), body);
    }
    if (method == "GET") return respond_with(list_all(deps));
    if (method == "POST") {
      const Result<nlohmann::json> made = make_new(deps, body);
      return respond_with(made, made.ok() && made->value("made", false) ? 201 : 200);
    }
    return control_error(Error(Code::kUnsupported, path + " takes GET and POST"));
  };
}

}  // namespace strata::app
