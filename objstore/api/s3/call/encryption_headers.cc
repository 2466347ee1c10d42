// Parses and emits the SSE-S3, SSE-KMS and SSE-C headers.
#include "objstore/api/s3/call/encryption_headers.h"

#include <string>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"

namespace strata::s3 {
namespace {

using encryption::Choice;
using encryption::CustomerKey;
using encryption::Method;

constexpr std::string_view kEncryptionPrefix = "x-amz-server-side-encryption";
constexpr std::string_view kKeyId = "x-amz-server-side-encryption-aws-kms-key-id";
constexpr std::string_view kContext = "x-amz-server-side-encryption-context";
constexpr std::string_view kBucketKey = "x-amz-server-side-encryption-bucket-key-enabled";
constexpr std::string_view kAes256 = "AES256";
constexpr std::string_view kKms = "aws:kms";
constexpr std::string_view kDsse = "aws:kms:dsse";

struct CustomerHeaders {
  std::string_view algorithm;
  std::string_view key;
  std::string_view key_md5;
};
constexpr CustomerHeaders kKeyOfObject = {"x-amz-server-side-encryption-customer-algorithm",
                                          "x-amz-server-side-encryption-customer-key",
                                          "x-amz-server-side-encryption-customer-key-md5"};
constexpr CustomerHeaders kKeyOfCopySource = {
    "x-amz-copy-source-server-side-encryption-customer-algorithm",
    "x-amz-copy-source-server-side-encryption-customer-key",
    "x-amz-copy-source-server-side-encryption-customer-key-md5"};

Error missing_sse_header(std::string_view what) {
  return invalid_argument(
      "Requests specifying Server Side Encryption with Customer provided keys must provide " +
      std::string(what));
}

// Base64 of a JSON object, as sent. Its text is authenticated but not interpreted.
Result<std::string> parse_context(const http::Headers& headers) {
  const std::string* const sent = headers.find(kContext);
  if (sent == nullptr) return std::string();
  const std::optional<std::string> json = codec::from_base64(*sent);
  const std::string_view text = json ? trim(*json) : std::string_view();
  if (sent->size() > encryption::kContextBytesMax || !text.starts_with('{') ||
      !text.ends_with('}') || !codec::is_utf8(text)) {
    return invalid_argument(
        "The header '" + std::string(kContext) +
        "' shall be Base64-encoded UTF-8 string holding JSON which represents a "
        "string-string map");
  }
  return *sent;
}

Result<std::optional<bool>> parse_bucket_key(const http::Headers& headers) {
  const std::string* const sent = headers.find(kBucketKey);
  if (sent == nullptr) return std::optional<bool>();
  if (ascii_iequals(*sent, "true")) return std::optional<bool>(true);
  if (ascii_iequals(*sent, "false")) return std::optional<bool>(false);
  return invalid_argument("The value of " + std::string(kBucketKey) + " is invalid.");
}

// The encryption that the headers request; nullopt if they request none.
Result<std::optional<Choice>> stated_choice(Service& service, const http::Headers& headers) {
  const std::string* const method = headers.find(kEncryptionPrefix);
  const std::string* const key_id = headers.find(kKeyId);
  if (method == nullptr) {
    if (key_id != nullptr || headers.find(kContext) != nullptr) {
      return invalid_argument(std::string(kEncryptionPrefix) +
                              " is required with a key id or context.");
    }
    return std::optional<Choice>();
  }
  if (*method == kDsse) return not_implemented(kDsse);
  if (*method == kAes256) {
    if (service.keys == nullptr) return not_implemented("encryption without a key file");
    if (key_id != nullptr || headers.find(kContext) != nullptr) {
      return invalid_argument("The header fields of aws:kms are incompatible with AES256.");
    }
    return std::optional<Choice>(Choice{});
  }
  if (*method != kKms) {
    return invalid_argument("The encryption method specified is not supported")
        .with(error_value::kHeader, "x-amz-server-side-encryption");
  }
  TRY_ASSIGN(Choice choice,
             bucket_config::kms_choice(service.key_context(),
                                       key_id == nullptr ? std::string_view() : *key_id));
  TRY_ASSIGN(choice.context, parse_context(headers));
  return std::optional<Choice>(std::move(choice));
}

Status compare_customer_key(const VerifiedRequest& request, std::string_view stored) {
  TRY_ASSIGN(const std::optional<CustomerKey> sent, customer_key(request.headers()));
  if (!sent) return {};
  encryption::Envelope envelope;
  if (!stored.empty()) {
    TRY_ASSIGN(envelope, encryption::decode_envelope(stored));
  }
  if (envelope.method == Method::kCustomer &&
      encryption::open_data_key(envelope, sent->secret, request.bucket(), request.key()).ok()) {
    return {};
  }
  return invalid_request(
      "The provided encryption parameters did not match the ones used originally.");
}

// A key has several names: its id, an alias, and their ARNs.
bool is_same_kms_key(const Service& service, std::string_view one, std::string_view other) {
  const Result<Choice> first = bucket_config::kms_choice(service.key_context(), one);
  const Result<Choice> second = bucket_config::kms_choice(service.key_context(), other);
  return first.ok() && second.ok() && first->key_name == second->key_name;
}

}  // namespace

bool carries_customer_key(const http::Headers& headers) noexcept {
  return headers.find(kKeyOfObject.key) != nullptr || headers.find(kKeyOfCopySource.key) != nullptr;
}

Result<std::optional<CustomerKey>> customer_key(const http::Headers& headers, KeyOf which) {
  const CustomerHeaders& names = which == KeyOf::kCopySource ? kKeyOfCopySource : kKeyOfObject;
  const std::string* const algorithm = headers.find(names.algorithm);
  const std::string* const key = headers.find(names.key);
  const std::string* const md5 = headers.find(names.key_md5);
  if (algorithm == nullptr && key == nullptr && md5 == nullptr) {
    return std::optional<CustomerKey>();
  }
  if (algorithm == nullptr) {
    return missing_sse_header("a valid encryption algorithm.")
        .with(error_value::kArgument, "x-amz-server-side-encryption");
  }
  if (key == nullptr) {
    return missing_sse_header("an appropriate secret key.")
        .with(error_value::kArgument, "x-amz-server-side-encryption");
  }
  if (*algorithm != kAes256) {
    return Error(Code::kInvalidArgument, code::kInvalidEncryptionAlgorithm,
                 "The Encryption request you specified is not valid. Supported value: AES256.")
        .with(error_value::kArgument, "x-amz-server-side-encryption")
        .with(error_value::kValue, *algorithm);
  }
  if (md5 == nullptr) return missing_sse_header("the client calculated MD5 of the secret key.");
  std::optional<std::string> raw = codec::from_base64(*key);
  if (raw && raw->size() != crypto::kKeyBytes && which == KeyOf::kRead) {
    return Error(Code::kPermissionDenied, encryption::kWrongKeyReason,
                 "the encryption key is not the one that the object was stored with");
  }
  if (!raw || raw->size() != crypto::kKeyBytes) {
    return invalid_argument("The secret key was invalid for the specified algorithm.")
        .with(error_value::kArgument, "x-amz-server-side-encryption");
  }
  const std::string actual = codec::to_base64(digest::md5(as_bytes(*raw)));
  CustomerKey customer{crypto::Secret(as_bytes(*raw)), *md5};
  crypto::wipe(std::as_writable_bytes(std::span(*raw)));
  if (!digest::equal_constant_time(actual, *md5)) {
    return invalid_argument(
               "The calculated MD5 hash of the key did not match the hash that was provided.")
        .with(error_value::kArgument, "x-amz-server-side-encryption");
  }
  return std::optional<CustomerKey>(std::move(customer));
}

Result<std::optional<Choice>> write_encryption(const Call& call) {
  const http::Headers& headers = call.request.headers();
  Result<std::optional<CustomerKey>> stated = customer_key(headers);
  if ((!stated.ok() || stated->has_value()) &&
      (headers.find(kEncryptionPrefix) != nullptr || headers.find(kKeyId) != nullptr)) {
    return invalid_argument(
               "Server Side Encryption with Customer provided key is incompatible with the "
               "encryption method specified")
        .with(error_value::kHeader, "x-amz-server-side-encryption");
  }
  if (!stated.ok()) return std::move(stated).error();
  if (std::optional<CustomerKey>& customer = *stated) {
    TRY(check_not_blocked(call));
    if (headers.find(kContext) != nullptr) note_ignored_header(call, kContext);
    Choice choice;
    choice.method = Method::kCustomer;
    choice.customer = std::move(customer);
    return bucket_config::permitted_choice(call.settings, std::move(choice));
  }
  TRY_ASSIGN(std::optional<Choice> choice, stated_choice(call.service, headers));
  TRY_ASSIGN(const std::optional<bool> bucket_key, parse_bucket_key(headers));
  if (!choice) {
    TRY_ASSIGN(choice, bucket_config::default_choice(call.service.key_context(), call.settings));
  }
  if (choice && choice->method == Method::kKms) {
    choice->bucket_key =
        bucket_key.value_or(call.settings.encryption && call.settings.encryption->bucket_key);
  }
  return bucket_config::permitted_choice(call.settings, std::move(choice));
}

Status check_not_blocked(const Call& call) {
  const VerifiedRequest& request = call.request;
  const bool blocked =
      call.settings.encryption && call.settings.encryption->blocks_customer_keys.value_or(false);
  if (!blocked || request.headers().find(kKeyOfObject.key) == nullptr) return {};
  return Error(Code::kPermissionDenied, code::kAccessDenied,
               "User: " + request.caller().principal->arn +
                   " is not authorized to perform: s3:PutObject on resource: \"" +
                   bucket_arn(request.bucket()) + "/" + request.key() +
                   "\" because this bucket has blocked upload requests that specify Server Side "
                   "Encryption with Customer provided keys (SSE-C). Please specify a different "
                   "server-side encryption type.");
}

Status check_key_of_upload(const Call& call, const object::UploadInfo& upload) {
  const Status fits = compare_customer_key(call.request, upload.extras.encryption);
  return fits.ok() ? fits : refuse_if_strict(call, kKeyOfObject.key, fits.error());
}

bool is_repeated_encryption(std::string_view header) noexcept {
  return header == kEncryptionPrefix || header == kKeyId || header == kContext;
}

void note_other_encryption(const Call& call, const object::UploadInfo& upload) {
  http::Headers of_upload;
  add_encryption_headers(of_upload, upload.extras, true);
  for (const auto& [name, sent] : call.request.headers().all()) {
    const std::string_view kept = of_upload.get(name);
    if (!is_repeated_encryption(name) || sent == kept) continue;
    if (name == kKeyId && !kept.empty() && is_same_kms_key(call.service, sent, kept)) continue;
    note_ignored_header(call, name);
  }
}

Status check_read_encryption(const http::Headers& headers) {
  for (const std::string_view name : {kEncryptionPrefix, kKeyId, kContext, kBucketKey}) {
    if (headers.find(name) != nullptr) {
      return invalid_argument(std::string(name) + " header is not supported for this operation.");
    }
  }
  return {};
}

void add_encryption_headers(http::Headers& headers, const object::Extras& extras, bool written) {
  if (extras.encryption.empty()) return;
  const Result<encryption::Envelope> envelope = encryption::decode_envelope(extras.encryption);
  if (!envelope.ok()) return;
  switch (envelope->method) {
    case Method::kS3:
      headers.add(std::string(kEncryptionPrefix), std::string(kAes256));
      return;
    case Method::kKms:
      headers.add(std::string(kEncryptionPrefix), std::string(kKms));
      headers.add(std::string(kKeyId), envelope->key_text);
      if (envelope->bucket_key) headers.add(std::string(kBucketKey), "true");
      if (written && !envelope->context.empty()) {
        headers.add(std::string(kContext), envelope->context);
      }
      return;
    case Method::kCustomer:
      headers.add(std::string(kKeyOfObject.algorithm), std::string(kAes256));
      headers.add(std::string(kKeyOfObject.key_md5), envelope->customer_md5);
      return;
  }
}

}  // namespace strata::s3
