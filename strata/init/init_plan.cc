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
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "strata/options/json_syntax.h"
#include "strata/options/options.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

using nlohmann::json;

constexpr codec::JsonLimits kInitJson{.bytes_max = kInitBytesMax,
                                      .depth_max = codec::kJsonDepthMax,
                                      .values_max = codec::kTomlValuesMax};

// The entries as the document has them.
struct NotificationEntry : InitNotification {
  std::optional<std::string> queue, topic, webhook, pubsub, event_grid;
  JSON_FIELDS(NotificationEntry, queue, topic, webhook, pubsub, event_grid, events, prefix, suffix)
};

struct BucketEntry {
  std::string name;
  std::optional<bool> versioning;
  bool object_lock = false;
  std::string open;
  json cors, lifecycle, policy, encryption, website;  // null: absent
  std::optional<std::map<std::string, json>> tags;
  std::optional<std::vector<NotificationEntry>> notifications;
  JSON_FIELDS(BucketEntry, required(name), versioning, object_lock, named("public", open), cors,
              lifecycle, policy, encryption, website, tags, notifications)
};

struct UserEntry {
  InitUser user;
  std::optional<std::string> secret_key;
  std::vector<std::string> buckets;
  json policy;
  JSON_FIELDS(UserEntry, required(user.name), required(user.access_key), secret_key,
              user.secret_key_file, user.policies, buckets, policy)
};

struct VolumeEntry {
  std::string name;
  std::string size;
  routes::VolumeLocation on{};
  uint32_t sector_size = volume::kDefaultSectorBytes;
  JSON_FIELDS(VolumeEntry, required(name), required(size), on, sector_size)
};

struct QueueEntry {
  std::string name;
  std::map<std::string, json> attributes;
  JSON_FIELDS(QueueEntry, required(name), attributes)
};

// The entries are read one by one, so that an error can name its entry.
struct InitDocument {
  std::vector<json> buckets, users, volumes, objects, queues, topics;
  JSON_FIELDS(InitDocument, buckets, users, volumes, objects, queues, topics)
};

Error bad_init(std::string text) {
  return {Code::kInvalidArgument, std::move(text)};
}

// JSON if it begins with a brace, else TOML.
Result<json> parse_document(std::string_view text, std::string_view name) {
  if (text.size() > kInitBytesMax) {
    return bad_init(fmt::format("{} is larger than {}", name, format_size(kInitBytesMax)));
  }
  if (trim_lines(text).starts_with('{')) {
    Result<json> document = codec::parse_json(text, kInitJson);
    if (document.ok()) return document;
    const std::string syntax = json_syntax_error(text, kInitJson);
    return bad_init(
        fmt::format("{}: {}", name, syntax.empty() ? document.error().message : syntax));
  }
  const auto parsed = codec::parse_toml(text);
  if (const auto* const fault = std::get_if<codec::TomlError>(&parsed)) {
    return bad_init(fmt::format("{}, line {}: {}", name, fault->line, fault->why));
  }
  std::ostringstream as_json;
  as_json << toml::json_formatter(std::get<toml::table>(parsed));
  return codec::parse_json(as_json.str(), 2 * kInitBytesMax);
}

// A policy or an attribute may be written as text, as it was copied, or as a table.
std::string as_init_text(const json& value) {
  return value.is_string() ? value.get<std::string>() : codec::dump_json(value);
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
  // A browser's origin never ends with a slash.
  json origins = cors;
  for (json& origin : origins) {
    std::string* const text = origin.get_ptr<std::string*>();
    if (text != nullptr && text->ends_with('/')) text->pop_back();
  }
  const json rule = {{"AllowedOrigins", origins},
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
  // Sets the subresource `key` to a document of AWS's JSON, unless that is null.
  Status document(const std::string& key, const char* root, const json& value) {
    if (value.is_null()) return {};
    Result<std::string> xml = codec::aws_json_to_xml(root, value);
    if (!xml.ok()) return xml.error().with_context(fmt::format("'{}'", key));
    add(key, "PUT", key + "=", std::move(*xml));
    return {};
  }

 private:
  InitPlan& plan_;
  const std::string bucket_;
  const std::string what_;
};

Status plan_notification(InitNotifications& planned, const NotificationEntry& entry) {
  InitNotification& one = planned.list.emplace_back(entry);
  int targets = 0;
  for (const auto& [kind, name] : {std::pair{"queue", entry.queue},
                                   {"topic", entry.topic},
                                   {"webhook", entry.webhook},
                                   {"pubsub", entry.pubsub},
                                   {"event_grid", entry.event_grid}}) {
    if (!name) continue;
    ++targets;
    one.kind = kind;
    one.name = *name;
  }
  if (targets != 1) {
    return bad_init(
        "a notification needs exactly one of queue, topic, webhook, pubsub and event_grid");
  }
  if (entry.pubsub && !one.suffix.empty()) return bad_init("Google's notifications have no suffix");
  return {};
}

InitBucket named_in(const BucketEntry& entry) {
  InitBucket bucket{entry.name, entry.object_lock};
  for (const auto& [key, named] : {std::pair{"versioning", entry.versioning.has_value()},
                                   {"policy", !entry.policy.is_null() || !entry.open.empty()},
                                   {"cors", !entry.cors.is_null()},
                                   {"lifecycle", !entry.lifecycle.is_null()},
                                   {"website", !entry.website.is_null()},
                                   {"tags", entry.tags.has_value()}}) {
    if (named) bucket.settings.emplace_back(key);
  }
  return bucket;
}

Status plan_entry(InitPlan& plan, const BucketEntry& entry) {
  plan.bucket_entries.push_back(named_in(entry));
  BucketCalls calls(plan, entry.name);
  InitCall& made = calls.add("", "PUT", "", "");
  made.fine = "BucketAlreadyOwnedByYou";
  made.headers.emplace_back("x-strata-bucket-names", "any");
  if (entry.object_lock) made.headers.emplace_back("x-amz-bucket-object-lock-enabled", "true");
  const bool versioned = entry.versioning.value_or(false);
  if (entry.versioning.has_value() && (versioned || !entry.object_lock)) {
    TRY_ASSIGN(std::string xml,
               codec::aws_json_to_xml("VersioningConfiguration",
                                      {{"Status", versioned ? "Enabled" : "Suspended"}}));
    InitCall& call = calls.add("versioning", "PUT", "versioning=", std::move(xml));
    // Do not set "Suspended" on a bucket that was never versioned: the two states differ.
    if (!versioned) call.only_if = "Enabled";
  }
  if (!entry.cors.is_null()) {
    Result<std::string> xml = cors_document(entry.cors);
    if (!xml.ok()) return xml.error().with_context("'cors'");
    calls.add("cors", "PUT", "cors=", std::move(*xml));
  }
  TRY(calls.document("lifecycle", "LifecycleConfiguration", entry.lifecycle));
  TRY(calls.document("encryption", "ServerSideEncryptionConfiguration", entry.encryption));
  TRY(calls.document("website", "WebsiteConfiguration", entry.website));
  if (entry.tags) {
    json set = json::array();
    for (const auto& [key, value] : *entry.tags) set.push_back({{"Key", key}, {"Value", value}});
    TRY_ASSIGN(std::string xml, codec::aws_json_to_xml("Tagging", {{"TagSet", set}}));
    calls.add("tags", "PUT", "tagging=", std::move(xml));
  }
  if (!entry.open.empty()) {
    if (entry.open != "read") return bad_init("'public' can be \"read\"");
    calls.add("public", "DELETE", "publicAccessBlock=", "");
  }
  if (!entry.policy.is_null()) {
    calls.add("policy", "PUT", "policy=", as_init_text(entry.policy));
  } else if (!entry.open.empty()) {
    calls.add("public", "PUT", "policy=", codec::dump_json(public_read_policy(entry.name)));
  }
  if (!entry.notifications) return {};
  InitNotifications& planned = plan.notifications.emplace_back(InitNotifications{entry.name, {}});
  for (const NotificationEntry& one : *entry.notifications) TRY(plan_notification(planned, one));
  return {};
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

Status plan_entry(InitPlan& plan, const UserEntry& entry) {
  InitUser& user = plan.users.emplace_back(entry.user);
  if (!entry.secret_key && user.secret_key_file.empty()) {
    return bad_init("it needs the key 'secret_key'");
  }
  user.secret_key = entry.secret_key.value_or("");
  for (const std::string& bucket : entry.buckets) {
    if (!bucket.starts_with("arn:") && bucket.find("://") == std::string::npos) continue;
    return bad_init(fmt::format("'buckets' takes the name of a bucket alone, not '{}'", bucket));
  }
  const auto add_policy = [&](const char* name, const std::string& document) {
    user.inline_policies.emplace_back(name);
    InitCall& call = plan.user_policies.emplace_back();
    call.what = "user " + user.name + ", policy";
    call.method = "POST";
    call.service = "iam";
    call.headers.emplace_back("content-type", "application/x-www-form-urlencoded");
    call.body = fmt::format(
        "Action=PutUserPolicy&Version=2010-05-08&UserName={}&PolicyName={}&PolicyDocument={}",
        codec::uri_encode(user.name, true), name, codec::uri_encode(document, true));
  };
  if (!entry.buckets.empty()) add_policy("buckets", as_init_text(buckets_policy(entry.buckets)));
  if (!entry.policy.is_null()) add_policy("policy", as_init_text(entry.policy));
  return {};
}

Status plan_entry(InitPlan& plan, const VolumeEntry& entry) {
  TRY_ASSIGN(const uint64_t bytes, parse_size(entry.size));
  TRY(volume::check_sectors(entry.sector_size));
  plan.volumes.push_back(
      {entry.name, bytes, entry.on == routes::VolumeLocation::kCeph, entry.sector_size});
  return {};
}

Status plan_entry(InitPlan& plan, const QueueEntry& entry) {
  InitQueue& queue = plan.queues.emplace_back(InitQueue{entry.name, {}});
  for (const auto& [name, value] : entry.attributes) queue.attributes[name] = as_init_text(value);
  return {};
}

// An entry that is its own plan.
template <typename Entry>
Status plan_entry(std::vector<Entry>& planned, const Entry& entry) {
  planned.push_back(entry);
  return {};
}

// kind: "bucket" for the list "buckets".
template <typename Entry, typename Plan>
Status plan_each(Plan& plan, const std::string& kind, const std::vector<json>& list) {
  if (list.size() > kInitItemsMax) {
    return bad_init(fmt::format("'{}s' has more than {} entries", kind, kInitItemsMax));
  }
  for (const json& item : list) {
    const Result<std::string> name = codec::json_string(item, "name");
    const std::string what =
        name.ok() ? fmt::format("{} {}", kind, *name) : fmt::format("an entry of '{}s'", kind);
    if (!item.is_object()) {
      return bad_init(what + " must be a table of keys" +
                      (is_one_of(kind, {"bucket", "volume"})
                           ? "; a list of names belongs in the file of --config"
                           : ""));
    }
    const Result<Entry> entry = codec::read_json<Entry>(item, codec::UnknownMembers::kRefuse);
    const Status planned = entry.ok() ? plan_entry(plan, *entry) : Status(entry.error());
    if (!planned.ok()) return planned.error().with_context(what);
  }
  return {};
}

Status check_not_configuration(const json& tree, std::string_view name) {
  for (const auto& member : tree.items()) {
    if (is_one_of(member.key(), {"buckets", "volumes"}) || !find_option_by_key(member.key()))
      continue;
    return bad_init(
        fmt::format("{}: '{}' is an option of the server, so it belongs in the file of "
                    "--config, not in that of --init",
                    name, member.key()));
  }
  return {};
}

}  // namespace

Result<InitPlan> read_init_document(std::string_view text, std::string_view name) {
  TRY_ASSIGN(const json tree, parse_document(text, name));
  TRY(check_not_configuration(tree, name));
  const auto document = codec::read_json<InitDocument>(tree, codec::UnknownMembers::kRefuse);
  if (!document.ok()) return document.error().with_context(name);
  InitPlan plan;
  TRY(plan_each<BucketEntry>(plan, "bucket", document->buckets));
  TRY(plan_each<QueueEntry>(plan, "queue", document->queues));
  TRY(plan_each<InitTopic>(plan.topics, "topic", document->topics));
  TRY(plan_each<UserEntry>(plan, "user", document->users));
  TRY(plan_each<VolumeEntry>(plan, "volume", document->volumes));
  TRY(plan_each<InitUpload>(plan.uploads, "object", document->objects));
  return plan;
}

}  // namespace strata::app
