// The tables of which GCS operations apply which conditions and protective settings.
#include "objstore/api/gcs/guarded_headers.h"

#include <algorithm>
#include <string>

#include <span>
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/form_upload/form_response.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/s3_twins.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::gcs {

namespace {

// Operations are named here without "storage.".
constexpr std::string_view kOnMetageneration =
    "|managedFolders.delete"
    "|objectAccessControls.insert|objectAccessControls.patch|objectAccessControls.update"
    "|objectAccessControls.delete|bucketAccessControls.insert|bucketAccessControls.patch"
    "|bucketAccessControls.update|bucketAccessControls.delete|defaultObjectAccessControls.insert"
    "|defaultObjectAccessControls.patch|defaultObjectAccessControls.update"
    "|defaultObjectAccessControls.delete|buckets.setIamPolicy|buckets.insert"
    "|buckets.patch|buckets.update|buckets.delete|buckets.lockRetentionPolicy"
    "|objects.insert|objects.patch|objects.update|objects.delete|objects.compose"
    "|objects.copy|objects.rewrite|objects.move|objects.restore|PUT Object|POST Object"
    "|DELETE Object|Complete a multipart upload|";
constexpr std::string_view kOnNumbers =
    kOnMetageneration.substr(kOnMetageneration.find("|objectAccessControls.insert"));
constexpr std::string_view kOnEntityTag = kOnNumbers.substr(kOnNumbers.find("|buckets.patch"));
constexpr std::string_view kOnObject = kOnNumbers.substr(kOnNumbers.find("|objects.insert"));
// Libraries repeat an upload's encryption settings in each of its requests.
constexpr std::string_view kEncrypting =
    "|objects.insert|objects.compose|objects.copy|objects.rewrite|objects.move|PUT Object"
    "|POST Object|Initiate a multipart upload|Upload a part|Complete a multipart upload"
    "|Abort a multipart upload|";
constexpr std::string_view kXmlUploads = kEncrypting.substr(kEncrypting.find("|PUT Object"));
constexpr std::string_view kCopies = "|objects.copy|objects.rewrite|objects.move|PUT Object|";
constexpr std::string_view kListsStated =
    "|objects.insert|objects.patch|objects.update|buckets.insert|buckets.patch|buckets.update"
    "|objects.compose|objects.copy|objects.rewrite|objects.move|";

// Headers and parameters that describe what is written.
constexpr api::GuardedHeader kGuardedSettings[] = {
    {"x-goog-copy-source", "|PUT Object|"},
    {"x-goog-copy-source-generation", "|PUT Object|"},
    {"x-goog-copy-source-if-", kCopies},
    {"x-goog-acl",
     "|PUT Bucket|PUT Object|POST Object|Initiate a multipart upload|Upload a part"
     "|Complete a multipart upload|Abort a multipart upload|"},
    {"x-goog-encryption-kms-key-name", kEncrypting},
    {"x-goog-content-length-range", "|objects.insert|PUT Object|POST Object|Upload a part|"},
    {"x-goog-object-lock-", kXmlUploads},
    {"x-goog-object-lock-legal-hold"},
    {"x-goog-bucket-object-lock-enabled", "|PUT Bucket|"},
    {"x-goog-bucket-retention-period", "|PUT Bucket|"},
    {"x-amz-bucket-object-lock-enabled"},
    {"x-amz-copy-source"},
    {"x-amz-copy-source-"},
    {"x-amz-grant-"},
    {"x-amz-object-lock-"},
    {"x-amz-object-ownership"},
    {"x-amz-server-side-encryption"},
    {"x-amz-server-side-encryption-"},
    {"x-amz-tagging"},
    {"ifSourceGenerationMatch", kCopies},
    {"ifSourceGenerationNotMatch", kCopies},
    {"ifSourceMetagenerationMatch", kCopies},
    {"ifSourceMetagenerationNotMatch", kCopies},
    {"kmsKeyName", kEncrypting},
    {"destinationKmsKeyName", kEncrypting},
    {"predefinedAcl", kListsStated},
    {"destinationPredefinedAcl", "|objects.compose|objects.copy|objects.rewrite|objects.move|"},
};

constexpr api::GuardedHeader kGuardedConditions[] = {
    {"x-goog-if-generation-", kOnNumbers},
    {"x-goog-if-metageneration-", kOnMetageneration},
    {"ifGenerationMatch", kOnNumbers},
    {"ifGenerationNotMatch", kOnNumbers},
    {"ifMetagenerationMatch", kOnMetageneration},
    {"ifMetagenerationNotMatch", kOnMetageneration},
    {"if-match", kOnEntityTag},
    {"if-none-match", kOnObject},
    {"if-unmodified-since", kOnObject},
    {"x-amz-expected-bucket-owner"},
    {"x-amz-if-"},
};

// The parameters that sign a URL are not converted to headers.
constexpr std::string_view kSigningParameters[] = {"algorithm", "credential",    "date",
                                                   "expires",   "signedheaders", "signature"};

bool stands_for_header(std::string_view name) {
  if (name.starts_with("if-")) return true;
  if (!name.starts_with("x-goog-") && !name.starts_with("x-amz-")) return false;
  return !is_one_of(name.substr(name.find('-', 2) + 1), kSigningParameters);
}

}  // namespace

Result<std::optional<http::RequestHead>> with_query_headers(const http::RequestHead& head,
                                                            const gateway::Parameters& query) {
  std::optional<http::RequestHead> out;
  for (const auto& [spelled, value] : query.all()) {
    if (spelled.find('-') == std::string::npos) continue;
    std::string name = ascii_lower(spelled);
    if (!stands_for_header(name)) continue;
    if (!form_upload::is_header_value(name) || !form_upload::is_header_value(value)) {
      return invalid("A parameter that stands for a header holds a control character.");
    }
    if (!out) out = head;
    const std::string* const sent = out->headers.find(name);
    if (sent != nullptr && *sent != value) return invalid(name + " has two different values.");
    out->headers.set(name, value);
  }
  return out;
}

Status check_applied(const OperationInfo& operation, const http::Headers& headers,
                     const gateway::Parameters& query) {
  // Clients may send the same headers with every request. A read loses nothing by ignoring them.
  if (operation.method == "GET" || operation.method == "HEAD") return {};
  std::string_view name = operation.name;
  if (name.starts_with("storage.")) name.remove_prefix(name.find('.') + 1);
  http::Headers parameters;
  for (const auto& [parameter, value] : query.all()) {
    if (std::ranges::count(kGuardedConditions, parameter, &api::GuardedHeader::name) > 0 ||
        std::ranges::count(kGuardedSettings, parameter, &api::GuardedHeader::name) > 0) {
      parameters.add(parameter, value);
    }
  }
  const auto ignored = [&](std::span<const api::GuardedHeader> guarded) {
    const std::string_view header = api::ignored_header(guarded, headers, name);
    return header.empty() ? api::ignored_header(guarded, parameters, name) : header;
  };
  std::string_view dropped = ignored(kGuardedConditions);
  if (dropped.empty() && operation.method != "DELETE") {
    dropped = ignored(kGuardedSettings);
    if (!is_routine_acl(headers.get("x-amz-acl"))) dropped = "x-amz-acl";
  }
  if (dropped.empty()) return {};
  return not_implemented(std::string(dropped) + " with " + std::string(operation.name));
}

}  // namespace strata::gcs
