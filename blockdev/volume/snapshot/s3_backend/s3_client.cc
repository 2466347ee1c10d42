// S3Client: request signing, error documents and the retry policy.
#include "blockdev/volume/snapshot/s3_backend/s3_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "common/base/backoff.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/random.h"

namespace strata::s3_backend {
namespace {

constexpr uint64_t kS3AttemptsDefault = 10;
constexpr Backoff kS3Pauses(std::chrono::milliseconds(100), std::chrono::seconds(2));
constexpr http_client::Timeouts kS3Timeouts{.connect = std::chrono::seconds(10),
                                            .total = std::chrono::seconds(600),
                                            .stall = std::chrono::seconds(20)};
// No attempt begins later than this after the first.
constexpr std::chrono::seconds kRetryTimeMax{30};
// Less than a chunk, so that a volume's bytes are never taken for an error document.
constexpr size_t kErrorDocumentBytesMax = 64 * kKiB;

uint64_t s3_attempts_max() {
  const char* const text = std::getenv("AWS_MAX_ATTEMPTS");
  return parse_u64(text == nullptr ? "" : text).value_or(kS3AttemptsDefault);
}

bool is_temporary(const S3Client::Call& call, const Result<S3Client::Reply>& reply) {
  if (!reply.ok()) return reply.error().code == Code::kIo || reply.error().code == Code::kTimeout;
  switch (reply->status) {
    case 200:
      return !reply->code.empty();
    case 400:
      return reply->code == "RequestTimeout" || reply->code == "IncompleteBody";
    case 404:  // without an error document it is a proxy's
      return reply->code.empty() && call.method != "HEAD";
    case 408:
    case 409:  // another write of the same key is in flight
    case 429:
      return true;
    case 501:
    case 507:
      return false;
    default:
      return reply->status >= 500;
  }
}

}  // namespace

S3Client::S3Client(S3Endpoint endpoint, const io::Clock& clock)
    : endpoint_(std::move(endpoint)),
      clock_(clock),
      attempts_max_(s3_attempts_max()),
      keys_(endpoint_.keys) {}

std::string S3Client::name() const {
  return fmt::format("s3://{}/{} at {}", endpoint_.bucket, endpoint_.prefix,
                     endpoint_.address.to_string());
}

sigv4::Keys S3Client::keys() {
  const MutexLock lock(mutex_);
  return keys_;
}

bool S3Client::reload_keys(const sigv4::Keys& refused) {
  if (!endpoint_.find_keys) return false;
  const Result<sigv4::Keys> found = endpoint_.find_keys();
  if (!found.ok()) return false;
  const MutexLock lock(mutex_);
  keys_ = *found;
  return keys_.access_key != refused.access_key || keys_.secret != refused.secret ||
         keys_.session_token != refused.session_token;
}

Result<S3Client::Reply> S3Client::call(const Call& call) {
  const SteadyTime last = std::chrono::steady_clock::now() + kRetryTimeMax;
  Backoff pauses = kS3Pauses;
  for (uint64_t attempts = 1;; ++attempts) {
    const sigv4::Keys used = keys();
    Result<Reply> reply = attempt(call, used);
    const bool denied = reply.ok() && (reply->status == 400 || reply->status == 403);
    if (!is_temporary(call, reply) && !(denied && reload_keys(used))) return reply;
    if (attempts >= attempts_max_ || std::chrono::steady_clock::now() > last) return reply;
    const Duration pause = pauses.next();
    const Duration jitter(SystemRandom().below(static_cast<uint64_t>(pause.count() / 2)));
    if (!http_.pause(pause - jitter)) return reply;
  }
}

Result<S3Client::Reply> S3Client::attempt(const Call& call, const sigv4::Keys& keys) {
  sigv4::ClientRequest request;
  request.method = call.method;
  request.path = "/" + codec::uri_encode(endpoint_.bucket, true);
  if (!call.key.empty()) request.path += "/" + codec::uri_encode(prefix() + call.key, false);
  request.query = call.query;
  std::string host = endpoint_.address.to_string();
  if (endpoint_.address.port == (endpoint_.tls ? 443 : 80)) host.resize(host.rfind(':'));
  request.headers = {{"host", host}};
  if (call.if_absent) request.headers.emplace_back("if-none-match", "*");
  const auto now = std::chrono::floor<std::chrono::seconds>(clock_.wall_now());
  TRY(sigv4::sign_request(request, keys, endpoint_.region, now,
                          codec::to_hex(digest::sha256(call.body))));
  const std::string target = call.query.empty() ? request.path : request.path + "?" + call.query;
  auto response =
      http_.send({.url = (endpoint_.tls ? "https://" : "http://") + host + target,
                  .headers = std::move(request.headers),
                  .method = call.method,
                  .borrowed_body = call.body,
                  .reply_bytes_max = std::max(call.response_bytes_max, kErrorDocumentBytesMax),
                  .timeouts = kS3Timeouts});
  if (!response.ok()) return response.error().with_context(name());
  Reply reply{std::move(response).value()};
  const auto xml = codec::parse_xml(reply.body, {.bytes_max = kErrorDocumentBytesMax});
  if (xml.ok() && xml->name == "Error") {
    reply.code = xml->child_text("Code").empty() ? "Error" : xml->child_text("Code");
    reply.message = xml->child_text("Message");
  }
  return reply;
}

}  // namespace strata::s3_backend
