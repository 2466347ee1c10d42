// Renames the x-amz- headers that have a twin.
#include "objstore/api/gcs/xml/s3_twins.h"

#include <algorithm>
#include <utility>

#include "common/base/strings.h"

namespace strata::gcs {

namespace {

// Metadata and the storage class need no signature of S3's, so object_of_headers() reads them.
constexpr std::string_view kWithTwin[] = {
    "x-amz-acl",
    "x-amz-copy-source",
    "x-amz-copy-source-if-match",
    "x-amz-copy-source-if-modified-since",
    "x-amz-copy-source-if-none-match",
    "x-amz-copy-source-if-unmodified-since",
    "x-amz-metadata-directive",
    "x-amz-project-id",
};

// S3 names a source's version after its key, and Google in a header of its own.
void add_copy_source(http::Headers& headers, std::string_view source) {
  constexpr std::string_view kVersion = "?versionId=";
  const size_t version = source.find(kVersion);
  headers.add("x-goog-copy-source", std::string(source.substr(0, version)));
  if (version == std::string_view::npos) return;
  const std::string_view id = source.substr(version + kVersion.size());
  if (id != "null") headers.set("x-goog-copy-source-generation", std::string(id));
}

}  // namespace

std::string twin_of(std::string_view header) {
  return "x-goog" + std::string(header.substr(header.find('-', 2)));
}

bool is_of_signer(const Identity& identity, const gateway::Parameters& query,
                  std::string_view header) {
  if (identity.proof != Identity::Proof::kUrl) return true;
  if (!identity.as_for_s3) return false;
  for (std::string_view names = query.get("X-Amz-SignedHeaders"); !names.empty();) {
    if (take_until(names, ';') == header) return true;
  }
  return query.has(header);
}

std::optional<http::RequestHead> with_google_twins(const http::RequestHead& head,
                                                   const Identity& identity,
                                                   const gateway::Parameters& query) {
  const auto is_renamed = [&](const std::pair<std::string, std::string>& header) {
    const auto& [name, value] = header;
    if (!is_one_of(name, kWithTwin) || (name == "x-amz-acl" && is_routine_acl(value))) return false;
    return head.headers.find(twin_of(name)) == nullptr && is_of_signer(identity, query, name);
  };
  if (!identity.as_for_s3 || std::ranges::none_of(head.headers.all(), is_renamed)) return {};
  http::RequestHead renamed = head;
  renamed.headers.clear();
  for (const auto& header : head.headers.all()) {
    if (!is_renamed(header)) {
      renamed.headers.add(header.first, header.second);
    } else if (header.first == "x-amz-copy-source") {
      add_copy_source(renamed.headers, header.second);
    } else {
      renamed.headers.add(twin_of(header.first), header.second);
    }
  }
  return renamed;
}

bool is_routine_acl(std::string_view canned_acl) {
  return is_one_of(canned_acl, {"", "private", "bucket-owner-read", "bucket-owner-full-control"});
}

}  // namespace strata::gcs
