// fuzz-deps: objstore_api_gcs objstore_api_gcs_object objstore_api_shared common_net_http
// fuzz-deps: common_base
// What a request to Google's wire says in its line, its headers and its documents: refused or
// understood, within bounds.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/gateway/field_mask.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/call/upload_sessions.h"
#include "objstore/api/gcs/guarded_headers.h"
#include "objstore/api/gcs/object/content_range.h"
#include "objstore/api/gcs/object/glob.h"
#include "objstore/api/gcs/request/authenticator.h"
#include "objstore/api/gcs/request/signature.h"
#include "objstore/api/gcs/request/signed_url.h"
#include "objstore/api/gcs/request/version2_header.h"
#include "objstore/api/gcs/route.h"
#include "objstore/api/shared/local_program.h"

using namespace strata;
using namespace strata::gcs;

namespace {

// By which nothing has expired.
struct ClockAtEpoch final : io::Clock {
  [[nodiscard]] SteadyTime steady_now() const override { return {}; }
  [[nodiscard]] io::WallTime wall_now() const override { return {}; }
};

void fuzz_line(std::string_view text) {
  const auto target = parse_target(text);
  if (target.ok()) CHECK(target->segments.size() <= kSegmentsMax);
  const auto query = gateway::Parameters::parse(text);
  if (target.ok() && query.ok()) {
    const auto found = route("GET", *target, *query);
    if (found.ok()) CHECK(found->operation != nullptr);
  }
  http::RequestHead head;
  head.method = "PUT";
  head.path = "/bucket/key";
  head.query = text;
  head.headers.add("host", std::string(text));
  head.headers.add("content-range", std::string(text));
  head.headers.add("authorization", std::string(text));
  const auto range = parse_content_range(head);
  if (range.ok() && range->last) CHECK(range->first && *range->first <= *range->last);
  const ClockAtEpoch clock;
  const auto claim = find_signature(head, clock);
  if (claim.ok() && *claim) (void)check_signature(head, **claim, "secret").ok();
  (void)parse_signed_url(head, clock).ok();
  head.headers.add("date", "Thu, 01 Jan 1970 00:00:00 GMT");
  (void)parse_version2_header(head, clock).ok();
  head.client = "127.0.0.1";
  (void)api::why_not_local({}, head);
  if (query.ok()) (void)with_query_headers(head, *query).ok();
  (void)SizeRange().narrow(text).ok();
}

void fuzz_documents(std::string_view text) {
  const auto document = parse_json_object(text);
  if (!document.ok()) return;
  object::Attributes attributes;
  object::Extras extras;
  (void)apply_object_json(*document, UpdateMode::kWhole, attributes, extras).ok();
  object::BucketInfo bucket;
  object::BucketSettings settings;
  if (!apply_bucket_json(*document, BucketUpdateMode::kPatch, {}, settings).ok()) return;
  bucket.settings = std::make_shared<const object::BucketSettings>(std::move(settings));
  const std::string told = bucket_json(bucket, "http://localhost");
  CHECK(parse_json_object(told).ok(), "what was taken can be told");
  (void)gateway::select_fields(told, text.substr(0, 100)).ok();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  fuzz_line(text);
  fuzz_documents(text);
  (void)gateway::select_fields(R"({"a": {"b": [1, {"c": 2}]}})", text).ok();
  const size_t half = size / 2;
  const Result<Glob> glob = Glob::parse(text.substr(0, half));
  if (glob.ok()) (void)glob->matches(text.substr(half, 100));
  CHECK(!UploadSessions("secret").open(text, "bucket", "key").ok(), "nobody makes up a session");
  return 0;
}
