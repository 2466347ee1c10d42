// InitPlan: an `--init` document (TOML or JSON), parsed into S3 and IAM calls, users, volumes and
// uploads. docs/reference/init-file.md describes the document.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/result.h"

namespace strata::app {

inline constexpr size_t kInitBytesMax = size_t{1024} * 1024;
inline constexpr size_t kInitItemsMax = 1000;  // buckets, users, volumes, uploads: of each

struct InitCall {
  std::string what;  // for messages: "bucket photos, versioning"
  std::string method = "PUT";
  std::string target = "/";  // path, percent-encoded
  std::string query;         // percent-encoded
  std::string body;
  std::string service = "s3";
  std::vector<std::pair<std::string, std::string>> headers;
  std::string fine;  // the "already exists" error code, which is tolerated
  // The call is skipped unless a GET of the same setting contains this text; empty: never skipped.
  std::string only_if;
};

struct InitUser {
  std::string name;
  std::string access_key;  // both or neither
  std::string secret_key;
  std::string secret_key_file;                    // instead of secret_key; relative to the document
  std::vector<std::string> policies;              // managed policies, by name or ARN
  std::vector<std::string_view> inline_policies;  // the names of those that the plan puts
};

// What a bucket's entry names, to compare it with a bucket that exists.
struct InitBucket {
  std::string name;
  bool object_lock = false;
  std::vector<std::string_view> settings{};  // keys of the entry; "public" counts as "policy"
};

struct InitVolume {
  std::string name;
  uint64_t size_bytes = 0;
  bool in_cluster = false;
  uint32_t sector_bytes = 512;
};

// Every file below the folder becomes an object.
struct InitUpload {
  std::string bucket;
  std::string folder;
  std::string prefix;
  JSON_FIELDS(InitUpload, required(bucket), required(folder), prefix)
};

struct InitQueue {
  std::string name;
  std::map<std::string, std::string> attributes;  // SQS's
};

struct InitTopic {
  std::string name;
  std::vector<std::string> subscribers;  // names of queues, and URLs
  bool raw = false;
  JSON_FIELDS(InitTopic, required(name), subscribers, raw)
};

struct InitNotification {
  std::string kind;  // the key that names where it goes: "queue", "webhook" ...
  std::string name;
  std::vector<std::string> events;
  std::string prefix;
  std::string suffix;
};
struct InitNotifications {
  std::string bucket;
  std::vector<InitNotification> list;
};

// The members are in execution order.
struct InitPlan {
  std::vector<InitBucket> bucket_entries;
  std::vector<InitCall> buckets;
  std::vector<InitQueue> queues;
  std::vector<InitTopic> topics;
  std::vector<InitNotifications> notifications;
  std::vector<InitUser> users;
  std::vector<InitCall> user_policies;
  std::vector<InitVolume> volumes;
  std::vector<InitUpload> uploads;
};

// kInvalidArgument names the entry and the key that is wrong; nothing unknown is passed over.
[[nodiscard]] Result<InitPlan> read_init_document(std::string_view text, std::string_view name);

}  // namespace strata::app
