// Validates an `--init` document, and translates its entries into requests.
#include "strata/init/init_plan.h"

#include <fmt/format.h>

#include <toml++/toml.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "common/base/codec/json.h"
#include "common/base/codec/json_as_xml.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/codec/toml_reader.h"
#include "common/base/parse.h"
#include "common/base/user_input.h"
#include "strata/control/control_volumes.h"
#include "strata/init/init_events.h"
#include "strata/init/init_fields.h"

namespace strata::app {
namespace {

using nlohmann::json;

constexpr codec::JsonLimits kInitJson{.bytes_max = kInitBytesMax,
                                      .depth_max = codec::kJsonDepthMax,
                                      .values_max = codec::kTomlValuesMax};

// The parser's own text is left out: it may quote a secret.
std::string json_syntax_error(std::string_view text, const Error& error) {
  const std::optional<size_t> fault = codec::find_json_error(text, kInitJson);
  if (!fault) return error.message;
  const std::string_view before = text.substr(0, *fault);
  return fmt::format("line {}: not valid JSON{}", std::ranges::count(before, '\n') + 1,
                     trim_lines(before).ends_with(',') ? " after a comma" : "");
}

// JSON if it begins with a brace, else TOML.
Result<json> parse_document(std::string_view text, std::string_view name) {
  if (text.size() > kInitBytesMax) {
    return bad_init(fmt::format("{} is larger than {}", name, format_size(kInitBytesMax)));
  }
  if (trim_lines(text).starts_with('{')) {
    Result<json> document = codec::parse_json(text, kInitJson);
    if (document.ok()) return document;
    return bad_init(fmt::format("{}: {}", name, json_syntax_error(text, document.error())));
  }
  const auto parsed = codec::parse_toml(text);
  if (const auto* const fault = std::get_if<codec::TomlError>(&parsed)) {
    return bad_init(fmt::format("{}, line {}: {}", name, fault->line, fault->why));
  }
  std::ostringstream as_json;
  as_json << toml::json_formatter(std::get<toml::table>(parsed));
  return codec::parse_json(as_json.str(), 2 * kInitBytesMax);
}

// A policy may be written as text, as it was copied, or as a table.
std::string policy_text(const json& policy) {
  return policy.is_string() ? policy.get<std::string>() : codec::dump_json(policy);
}

json public_read_policy(const std::string& bucket) {
  return {{"Version", "2012-10-17"},
          {"Statement",
           {{{"Effect", "Allow"},
             {"Principal", "*"},
             {"Action", "s3:GetObject"},
             {"Resource", fmt::format("arn:aws:s3:::{}/*", bucket)}}}}};
}

// A list of origins is short for the rule that a web application needs.
Result<std::string> cors_document(const json& cors) {
  if (cors.is_object()) return codec::aws_json_to_xml("CORSConfiguration", cors);
  if (!cors.is_array()) return bad_init("a list of origins, or AWS's CORSRules");
  const json rule = {{"AllowedOrigins", cors},
                     {"AllowedMethods", {"GET", "HEAD", "PUT", "POST", "DELETE"}},
                     {"AllowedHeaders", {"*"}},
                     {"ExposeHeaders", {"ETag", "x-amz-version-id"}},
                     {"MaxAgeSeconds", 3000}};
  return codec::aws_json_to_xml("CORSConfiguration",
                                {{"CORSRules", nlohmann::json::array({rule})}});
}

class BucketCalls {
 public:
  BucketCalls(InitPlan& plan, std::string bucket)
      : plan_(plan), bucket_(std::move(bucket)), what_("bucket " + bucket_) {}
  InitCall& add(const std::string& part, std::string method, std::string query, std::string body) {
    InitCall& call = plan_.buckets.emplace_back();
    call.what = part.empty() ? what_ : what_ + ", " + part;
    call.method = std::move(method);
    call.target = "/" + codec::uri_encode(bucket_, true);
    call.query = std::move(query);
    call.body = std::move(body);
    return call;
  }
  // A document of AWS's JSON under `key`, if the entry has one.
  Status document(const json& entry, const char* key, const char* root, const char* query) {
    const auto found = entry.find(key);
    if (found == entry.end()) return {};
    Result<std::string> xml = codec::aws_json_to_xml(root, *found);
    if (!xml.ok()) return xml.error().with_context(fmt::format("{}: '{}'", what_, key));
    add(key, "PUT", query, std::move(*xml));
    return {};
  }

 private:
  InitPlan& plan_;
  const std::string bucket_;
  const std::string what_;
};

Status add_public_access(BucketCalls& calls, const json& entry, const std::string& what,
                         const std::string& name) {
  TRY_ASSIGN(const std::string open, text_key(what, entry, "public"));
  if (open.empty()) return {};
  if (open != "read") return bad_init(fmt::format("{}: 'public' can be \"read\"", what));
  calls.add("public", "DELETE", "publicAccessBlock=", "");
  if (!entry.contains("policy")) {
    calls.add("public", "PUT", "policy=", codec::dump_json(public_read_policy(name)));
  }
  return {};
}

Status plan_bucket(InitPlan& plan, const json& entry) {
  TRY(check_keys("a bucket", entry,
                 {"name", "versioning", "object_lock", "public", "cors", "lifecycle", "policy",
                  "encryption", "website", "tags", "notifications"}));
  TRY_ASSIGN(const std::string name, text_key("a bucket", entry, "name", true));
  const std::string what = "bucket " + name;
  BucketCalls calls(plan, name);
  TRY_ASSIGN(const bool locked, switch_key(what, entry, "object_lock"));
  InitCall& made = calls.add("", "PUT", "", "");
  made.fine = "BucketAlreadyOwnedByYou";
  if (locked) made.headers.emplace_back("x-amz-bucket-object-lock-enabled", "true");
  TRY_ASSIGN(const bool versioned, switch_key(what, entry, "versioning"));
  if (entry.contains("versioning") && (versioned || !locked)) {
    TRY_ASSIGN(std::string xml,
               codec::aws_json_to_xml("VersioningConfiguration",
                                      {{"Status", versioned ? "Enabled" : "Suspended"}}));
    InitCall& call = calls.add("versioning", "PUT", "versioning=", std::move(xml));
    // Do not set "Suspended" on a bucket that was never versioned: the two states differ.
    if (!versioned) call.only_if = "Enabled";
  }
  if (const auto cors = entry.find("cors"); cors != entry.end()) {
    Result<std::string> xml = cors_document(*cors);
    if (!xml.ok()) return xml.error().with_context(what + ": 'cors'");
    calls.add("cors", "PUT", "cors=", std::move(*xml));
  }
  TRY(calls.document(entry, "lifecycle", "LifecycleConfiguration", "lifecycle="));
  TRY(calls.document(entry, "encryption", "ServerSideEncryptionConfiguration", "encryption="));
  TRY(calls.document(entry, "website", "WebsiteConfiguration", "website="));
  if (const auto tags = entry.find("tags"); tags != entry.end()) {
    if (!tags->is_object()) return bad_init(what + ": 'tags' must be a table of keys and values");
    json set = json::array();
    for (const auto& [key, value] : tags->items()) set.push_back({{"Key", key}, {"Value", value}});
    TRY_ASSIGN(std::string xml, codec::aws_json_to_xml("Tagging", {{"TagSet", set}}));
    calls.add("tags", "PUT", "tagging=", std::move(xml));
  }
  TRY(add_public_access(calls, entry, what, name));
  if (const auto policy = entry.find("policy"); policy != entry.end()) {
    calls.add("policy", "PUT", "policy=", policy_text(*policy));
  }
  const auto notifications = entry.find("notifications");
  return notifications == entry.end() ? Status() : plan_notifications(plan, name, *notifications);
}

json buckets_policy(const std::vector<std::string>& buckets) {
  json resources = json::array();
  for (const std::string& bucket : buckets) {
    resources.push_back("arn:aws:s3:::" + bucket);
    resources.push_back("arn:aws:s3:::" + bucket + "/*");
  }
  return {{"Version", "2012-10-17"},
          {"Statement", {{{"Effect", "Allow"}, {"Action", "s3:*"}, {"Resource", resources}}}}};
}

Status plan_user(InitPlan& plan, const json& entry) {
  TRY(check_keys(
      "a user", entry,
      {"name", "access_key", "secret_key", "secret_key_file", "policies", "buckets", "policy"}));
  InitUser user;
  TRY_ASSIGN(user.name, text_key("a user", entry, "name", true));
  const std::string what = "user " + user.name;
  TRY_ASSIGN(user.access_key, text_key(what, entry, "access_key", true));
  TRY_ASSIGN(user.secret_key_file, text_key(what, entry, "secret_key_file"));
  TRY_ASSIGN(user.secret_key, text_key(what, entry, "secret_key", user.secret_key_file.empty()));
  TRY_ASSIGN(user.policies, texts_key(what, entry, "policies"));
  TRY_ASSIGN(const std::vector<std::string> buckets, texts_key(what, entry, "buckets"));
  const auto add_policy = [&](const char* name, const std::string& document) {
    InitCall& call = plan.user_policies.emplace_back();
    call.what = what + ", policy";
    call.method = "POST";
    call.service = "iam";
    call.headers.emplace_back("content-type", "application/x-www-form-urlencoded");
    call.body = fmt::format(
        "Action=PutUserPolicy&Version=2010-05-08&UserName={}&PolicyName={}&PolicyDocument={}",
        codec::uri_encode(user.name, true), name, codec::uri_encode(document, true));
  };
  if (!buckets.empty()) add_policy("buckets", codec::dump_json(buckets_policy(buckets)));
  if (const auto policy = entry.find("policy"); policy != entry.end()) {
    add_policy("policy", policy_text(*policy));
  }
  plan.users.push_back(std::move(user));
  return {};
}

Status plan_volume(InitPlan& plan, const json& entry) {
  TRY(check_keys("a volume", entry, {"name", "size", "on"}));
  InitVolume volume;
  TRY_ASSIGN(volume.name, text_key("a volume", entry, "name", true));
  TRY_ASSIGN(const std::string size, text_key("volume " + volume.name, entry, "size", true));
  Result<uint64_t> bytes = parse_size(size);
  if (!bytes.ok()) return bytes.error().with_context("volume " + volume.name);
  volume.size_bytes = *bytes;
  const Result<bool> in_cluster = wants_ceph(entry);
  if (!in_cluster.ok()) return in_cluster.error().with_context("volume " + volume.name);
  volume.in_cluster = *in_cluster;
  plan.volumes.push_back(std::move(volume));
  return {};
}

Status plan_upload(InitPlan& plan, const json& entry) {
  TRY(check_keys("an entry of 'objects'", entry, {"bucket", "folder", "prefix"}));
  InitUpload upload;
  TRY_ASSIGN(upload.bucket, text_key("an entry of 'objects'", entry, "bucket", true));
  TRY_ASSIGN(upload.folder, text_key("an entry of 'objects'", entry, "folder", true));
  TRY_ASSIGN(upload.prefix, text_key("an entry of 'objects'", entry, "prefix"));
  plan.uploads.push_back(std::move(upload));
  return {};
}

Status add_each(InitPlan& plan, const json& document, const char* key,
                Status (*add)(InitPlan&, const json&)) {
  const auto list = document.find(key);
  if (list == document.end()) return {};
  if (!list->is_array()) return bad_init(fmt::format("'{}' must be a list of tables", key));
  if (list->size() > kInitItemsMax) {
    return bad_init(fmt::format("'{}' has more than {} entries", key, kInitItemsMax));
  }
  for (const json& entry : *list) TRY(add(plan, entry));
  return {};
}

}  // namespace

Result<InitPlan> read_init_document(std::string_view text, std::string_view name) {
  TRY_ASSIGN(const json document, parse_document(text, name));
  TRY(check_keys(std::string(name), document,
                 {"buckets", "users", "volumes", "objects", "queues", "topics"}));
  InitPlan plan;
  TRY(add_each(plan, document, "buckets", plan_bucket));
  TRY(add_each(plan, document, "queues", plan_queue));
  TRY(add_each(plan, document, "topics", plan_topic));
  TRY(add_each(plan, document, "users", plan_user));
  TRY(add_each(plan, document, "volumes", plan_volume));
  TRY(add_each(plan, document, "objects", plan_upload));
  return plan;
}

}  // namespace strata::app
