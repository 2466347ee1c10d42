// Derives a request's CallKind, bucket and key.
#include "common/gateway/faults/call_kind.h"

#include <algorithm>

#include "common/base/parse.h"

namespace strata::faults {
namespace {

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

CallKind kind_of_call(const CallInfo& call) {
  const http::RequestHead& head = call.request.head;
  const std::string_view name = call.operation;
  const auto has = [&head](std::string_view text) {
    return head.query.find(text) != std::string::npos;
  };
  if (name == "deleteobjects") return CallKind::kDelete;
  if (head.method == "HEAD") return CallKind::kHead;
  if (head.method == "GET") {
    if (name.find("list") != std::string_view::npos || name == "getservice") return CallKind::kList;
    const bool media = has("alt=media") || head.path.starts_with("/download/");
    if (is_among(name, {"getobject", "getblob", "website"}) || media) return CallKind::kRead;
    return call.key.empty() ? CallKind::kManage : CallKind::kHead;
  }
  if (name == "storage.objects.insert" || name == "postobject") {
    return has("upload_id=") ? CallKind::kPart : CallKind::kWrite;
  }
  if (call.key.empty()) return CallKind::kManage;
  if (head.method == "DELETE") return CallKind::kDelete;
  const bool part = is_among(name, {"uploadpart", "uploadpartcopy", "uploadapart", "putblock",
                                    "putblockfromurl", "pathupdate"});
  return part ? CallKind::kPart : CallKind::kWrite;
}

}  // namespace

std::string normalized_name(std::string_view operation) {
  std::string out = ascii_lower(operation);
  std::erase(out, ' ');
  return out;
}

CallInfo call_info_of(const gateway::Request& request) {
  const std::string_view resource = request.summary.resource;
  const size_t slash = std::min(resource.find('/'), resource.size());
  CallInfo call{request, normalized_name(request.summary.operation),
                std::string(resource.substr(0, slash)),
                std::string(resource.substr(std::min(slash + 1, resource.size())))};
  call.kind = kind_of_call(call);
  return call;
}

bool is_object_api(std::string_view api) noexcept {
  return api == "s3" || api == "gcs" || api == "azure" || api == "website";
}

}  // namespace strata::faults
