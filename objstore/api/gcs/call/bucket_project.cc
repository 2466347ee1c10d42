// Stores a new bucket's project, and compares it with that of a listing.
#include "objstore/api/gcs/call/bucket_project.h"

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"
#include "objstore/api/gcs/call/bucket_resource.h"

namespace strata::gcs {
namespace {

constexpr const char* kProjectName = "project";  // in the query and in the stored settings
constexpr std::string_view kProjectIdHeader = "x-goog-project-id";
constexpr size_t kProjectIdBytesMax = 100;

// Empty for a project's number, which may stand for any id, and for what cannot be an id, such as
// the "<none>" of Python's anonymous client.
std::string_view project_id_of(const Call& call) {
  const std::string_view id = call.query.has(kProjectName)
                                  ? call.query.get(kProjectName)
                                  : call.head.headers.get(kProjectIdHeader);
  const bool is_id = id.size() <= kProjectIdBytesMax && codec::is_utf8(id) &&
                     !id.starts_with('<') && !std::ranges::all_of(id, is_digit);
  return is_id ? id : std::string_view();
}

}  // namespace

void keep_project(const Call& call, object::BucketSettings& settings) {
  const std::string_view id = project_id_of(call);
  if (id.empty()) return;
  Json own = google_settings(settings);
  own[kProjectName] = id;
  set_google_settings(settings, own);
}

void note_other_project(const Call& call, const object::BucketInfo& listed) {
  const std::string_view id = project_id_of(call);
  if (id.empty()) return;
  const std::string kept = text_in(google_settings(*listed.settings), kProjectName);
  if (kept.empty() || kept == id) return;
  if (call.query.has(kProjectName)) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, kProjectName);
  } else {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, kProjectIdHeader);
  }
}

}  // namespace strata::gcs
