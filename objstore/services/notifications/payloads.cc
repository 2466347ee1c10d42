// Builds the JSON event records of AWS and MinIO.
#include "objstore/services/notifications/payloads.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "objstore/services/notifications/event_names.h"
#include "objstore/services/notifications/minio_metadata.h"

namespace strata::notifications {
namespace {

using events::Event;
using events::EventKind;
using events::PayloadFormat;
// Members keep the order in which AWS and MinIO write them.
using Record = nlohmann::ordered_json;

constexpr const char* kS3Itself = "s3.amazonaws.com";
constexpr const char* kEtagOfNothing = "d41d8cd98f00b204e9800998ecf8427e";
constexpr object::EventKinds kMarkers = {EventKind::kDeleteMarker, EventKind::kExpireMarker};
constexpr object::EventKinds kRemovals = {EventKind::kDelete, EventKind::kExpire};
constexpr object::EventKinds kAnnotations = {EventKind::kTagsPut, EventKind::kTagsDelete,
                                             EventKind::kAclPut, EventKind::kRetention};
// With the annotations, these have version 2.3 of AWS's record.
constexpr object::EventKinds kOfLifecycle = {EventKind::kExpire, EventKind::kExpireMarker,
                                             EventKind::kTransition, EventKind::kRestoreExpired};

std::string record_text(const Record& record) {
  return record.dump(-1, ' ', false, Record::error_handler_t::replace);
}

std::string record_time(object::WallTime time) {
  return codec::format_iso8601(std::chrono::floor<std::chrono::milliseconds>(time));
}

// Form-encodes a key. AWS keeps '/' and '*' and encodes '~'; MinIO does the opposite.
std::string form_encoded(std::string_view key, PayloadFormat format) {
  const bool aws = format == PayloadFormat::kAws;
  std::string out;
  for (const char c : key) {
    if (c == ' ') {
      out += '+';
    } else if (aws && (c == '*' || c == '~')) {
      out += c == '*' ? "*" : "%7E";
    } else {
      codec::append_uri_encoded(out, std::string_view(&c, 1), !aws);
    }
  }
  return out;
}

// A change without a request gets an id derived from its position in the event order.
std::string request_id_of(const Event& event) {
  const std::string& id = event.cause.request_id;
  return id.empty() ? fmt::format("{:016X}", event.sequencer) : id;
}

std::string host_id_of(const Event& event) {
  return codec::to_base64(digest::sha256(as_bytes(request_id_of(event))));
}

std::string reported_region(const Event& event, const Origin& origin) {
  if (!origin.region.empty()) return origin.region;
  return event.region == "EU" ? "eu-west-1" : event.region;
}

Record entity_of(const Event& event, std::string_view rule, Record object, std::string_view owner) {
  if (event.versioned && event.object.version_id != "null") {
    object["versionId"] = event.object.version_id;
  }
  object["sequencer"] = fmt::format("{:018X}", event.sequencer);
  return {{"s3SchemaVersion", "1.0"},
          {"configurationId", rule},
          {"bucket",
           {{"name", event.bucket},
            {"ownerIdentity", {{"principalId", owner}}},
            {"arn", "arn:aws:s3:::" + event.bucket}}},
          {"object", std::move(object)}};
}

Record aws_object(const Event& event) {
  Record object = {{"key", form_encoded(event.object.key, PayloadFormat::kAws)}};
  if (kRemovals.has(event.kind)) return object;
  const bool marker = kMarkers.has(event.kind);
  if (!marker && !kAnnotations.has(event.kind)) object["size"] = event.object.size_bytes;
  object["eTag"] = marker ? kEtagOfNothing : event.object.etag;
  return object;
}

const char* retention_mode_text(const object::Retention& retention) {
  return retention.mode == object::RetentionMode::kCompliance ? "COMPLIANCE" : "GOVERNANCE";
}

void add_storage_data(const Event& event, Record& record) {
  const std::string& storage_class = event.object.attributes.storage_class;
  if (event.kind == EventKind::kTransition) {
    record["lifecycleEventData"]["transitionEventData"]["destinationStorageClass"] = storage_class;
  }
  const std::optional<object::Retention>& retention = event.object.extras.retention;
  if (event.kind == EventKind::kRetention && retention) {
    record["objectRetentionEventData"] = {{"mode", retention_mode_text(*retention)},
                                          {"retainUntilDate", record_time(retention->until)}};
  }
  const std::optional<object::Restore>& restore = event.object.extras.restore;
  if (event.kind == EventKind::kRestoreCompleted && restore) {
    record["glacierEventData"]["restoreEventData"] = {
        {"lifecycleRestorationExpiryTime", record_time(restore->until)},
        {"lifecycleRestoreStorageClass", storage_class}};
  }
}

Record aws_record(const Event& event, const std::string& rule, const Origin& origin) {
  const object::Cause& cause = event.cause;
  const bool by_itself = cause.request_id.empty();
  const std::string caller = cause.account.empty() ? "Anonymous" : "AWS:" + cause.principal;
  const bool newer = kAnnotations.has(event.kind) || kOfLifecycle.has(event.kind);
  std::string_view name = event_name(event.kind, PayloadFormat::kAws);
  if (!name.empty()) name.remove_prefix(std::string_view("s3:").size());
  Record record = {
      {"eventVersion", newer ? "2.3" : "2.1"},
      {"eventSource", "aws:s3"},
      {"awsRegion", reported_region(event, origin)},
      {"eventTime", record_time(event.time)},
      {"eventName", name},
      {"userIdentity", {{"principalId", by_itself ? kS3Itself : caller}}},
      {"requestParameters", {{"sourceIPAddress", by_itself ? kS3Itself : cause.address}}},
      {"responseElements",
       {{"x-amz-request-id", request_id_of(event)}, {"x-amz-id-2", host_id_of(event)}}},
      {"s3", entity_of(event, rule, aws_object(event), origin.canonical_id(event.bucket_owner))}};
  if (kAnnotations.has(event.kind)) record["s3"]["object"].erase("sequencer");
  add_storage_data(event, record);
  return record;
}

Record aws_test_message(const Event& event) {
  return {{"Service", "Amazon S3"},
          {"Event", "s3:TestEvent"},
          {"Time", record_time(event.time)},
          {"Bucket", event.bucket},
          {"RequestId", request_id_of(event)},
          {"HostId", host_id_of(event)}};
}

Record minio_object(const Event& event, const std::string& key) {
  const object::ObjectInfo& info = event.object;
  Record object = {{"key", key}};
  if (kRemovals.has(event.kind) || kMarkers.has(event.kind)) return object;
  if (key.empty()) return object;  // an event of the bucket
  const auto headers = minio_headers(info);
  object["size"] = info.size_bytes;
  object["eTag"] = info.etag;
  object["contentType"] = headers.front().second;
  for (const auto& [name, value] : headers) object["userMetadata"][name] = value;
  return object;
}

Record minio_record(const Event& event, const std::string& key, const Origin& origin) {
  const object::Cause& cause = event.cause;
  const std::string region = reported_region(event, origin);
  // MinIO names the caller as the owner of the bucket too.
  const std::string& caller = cause.login.empty() ? cause.principal : cause.login;
  return {{"eventVersion", "2.0"},
          {"eventSource", "minio:s3"},
          {"awsRegion", region},
          {"eventTime", record_time(event.time)},
          {"eventName", minio_event_name(event)},
          {"userIdentity", {{"principalId", caller}}},
          {"requestParameters",
           {{"principalId", caller}, {"region", region}, {"sourceIPAddress", cause.address}}},
          {"responseElements",
           {{"x-amz-id-2", host_id_of(event)},
            {"x-amz-request-id", request_id_of(event)},
            {"x-minio-origin-endpoint", cause.host}}},
          {"s3", entity_of(event, "Config", minio_object(event, key), caller)},
          {"source", {{"host", cause.address}, {"port", ""}, {"userAgent", cause.user_agent}}}};
}

}  // namespace

void add_s3_formats(events::Formats& formats, const Origin& origin) {
  formats.add(PayloadFormat::kAws, [origin](const Event& event, const events::Subscription& rule) {
    if (event.kind == EventKind::kTest) {
      return events::Payload{.body = record_text(aws_test_message(event))};
    }
    Record message;
    message["Records"].push_back(aws_record(event, rule.id, origin));
    return events::Payload{.body = record_text(message)};
  });
  formats.add(PayloadFormat::kMinio, [origin](const Event& event, const events::Subscription&) {
    Record message = {{"EventName", minio_event_name(event)},
                      {"Key", event.bucket + "/" + event.object.key}};
    message["Records"].push_back(
        minio_record(event, form_encoded(event.object.key, PayloadFormat::kMinio), origin));
    return events::Payload{.body = record_text(message)};
  });
}

std::string listen_line(const Event& event, const Origin& origin) {
  Record message;
  message["Records"].push_back(minio_record(event, event.object.key, origin));
  return record_text(message);
}

}  // namespace strata::notifications
