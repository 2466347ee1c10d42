// Resumable uploads after the first request: data, status queries, completion and cancellation.
//
// Data is stored as parts of a multipart upload as it arrives, so acknowledged bytes survive a
// power cut and are visible to all peers.
#include <algorithm>
#include <utility>

#include "common/base/parse.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/session_body.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/object/content_range.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/object/uploading.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/composed_objects.h"

namespace strata::gcs {

namespace {

constexpr uint64_t kFirstPartsBytes = 64 * kMiB;
constexpr uint32_t kPartsOfOneSize = 1000;

// Part sizes grow with the part count, so that the largest object fits within the part limit.
uint64_t part_limit(uint32_t parts) noexcept {
  return std::min(kFirstPartsBytes << (parts / kPartsOfOneSize), object::kPartBytesMax);
}

// Some of Google's libraries cannot handle a 308, and ask for a different status.
Response progress_response(const Call& call, uint64_t received) {
  const bool no_308 = ascii_iequals(call.head.headers.get("x-guploader-no-308"), "yes");
  Response response = empty_response(no_308 ? 200 : 308);
  if (no_308) response.head.headers.add("x-http-status-code-override", "308");
  if (received > 0) {
    response.head.headers.add("range", "bytes=0-" + std::to_string(received - 1));
  }
  return response;
}

Response finished_response(const Call& call, const UploadSession& session,
                           const object::ObjectInfo& info) {
  if (session.shows_acl) return json_response(object_json(info, object_context_of(call, true)));
  if (!session.xml) return object_response(call, info);
  Response response = empty_response(200);
  add_media_headers(info, response.head.headers);
  response.head.headers.set("content-type", "text/html; charset=UTF-8");
  response.head.headers.add("etag", "\"" + info.etag + "\"");
  return response;
}

// Handles one request that carries data or queries the status.
class Writer {
 public:
  // All outlive this.
  Writer(const Call& call, const UploadSession& session, const ContentRange& range)
      : call_(call), session_(session), range_(range), upload_(upload_of(call, session)) {}

  ResponseTask run() {
    CO_TRY(co_await upload_.refresh());
    if (range_.is_status_query() && !range_.total)
      co_return progress_response(call_, upload_.bytes());
    SessionBody body(call_.body, range_.first.value_or(upload_.bytes()));
    if (body.position() > upload_.bytes()) {
      co_return invalid("The upload continues at byte " + std::to_string(upload_.bytes()) +
                        ", not at " + std::to_string(body.position()) + ".");
    }
    CO_TRY(co_await store_parts(body));
    if (body.broken()) co_return *body.broken();
    if (upload_.parts() == 0 && is_complete()) CO_TRY(co_await store_part(body));  // an empty one
    if (!is_complete()) co_return progress_response(call_, upload_.bytes());
    Result<Response> done = co_await finish();
    co_return std::move(done);
  }

 private:
  [[nodiscard]] bool is_one_part() const {
    const std::optional<uint64_t> total = range_.total ? range_.total : session_.size_bytes;
    return total && *total <= kFirstPartsBytes && range_.ends_at(*total);
  }

  async::Task<Status> store_parts(SessionBody& body) {
    for (;;) {
      body.skip_to(upload_.bytes());
      CO_TRY_ASSIGN(const bool more, co_await body.more());
      if (!more) co_return Status();
      if (upload_.parts() == object::kPartNumberMax) {
        co_return Error(Code::kTooLarge, object::reason::kEntityTooLarge,
                        "The upload came in too many pieces: send larger ones.");
      }
      CO_TRY(co_await store_part(body));
    }
  }

  // On success, every byte read from `body` is stored.
  async::Task<Status> store_part(SessionBody& body) {
    body.begin_part(part_limit(upload_.parts()));
    object::ChecksumsAtEnd at_end = [this, &body]() -> Result<std::vector<object::StoredChecksum>> {
      TRY(session_.size_range.check(body.position(), false));
      return std::vector<object::StoredChecksum>();
    };
    const Status stored = co_await upload_.append(body, std::move(at_end), is_one_part());
    if (stored.ok() || stored.error().reason != object::kReasonOvertaken) co_return stored;
    // Bytes sent twice are stored once, even if the two requests are concurrent.
    CO_TRY(co_await upload_.refresh());
    co_return upload_.bytes() >= body.position() ? Status() : stored;
  }

  [[nodiscard]] bool is_complete() const {
    if (range_.total) return upload_.bytes() == *range_.total;
    return !range_.is_status_query() && !range_.last;  // an open-ended range ends the upload
  }

  ResponseTask finish() {
    if (session_.size_bytes.value_or(upload_.bytes()) != upload_.bytes()) {
      co_return invalid("The upload has " + std::to_string(upload_.bytes()) +
                        " bytes, but X-Upload-Content-Length announced " +
                        std::to_string(*session_.size_bytes) + ".");
    }
    object::CompleteRequest complete;
    complete.cause = call_.cause;
    complete.conditions = session_.conditions;
    CO_TRY_ASSIGN(const std::string md5, co_await upload_.md5());
    CO_TRY(add_checksums(md5, complete));
    Result<object::ObjectInfo> done = co_await upload_.complete(std::move(complete));
    if (done.ok()) co_return finished_response(call_, session_, *done);
    Error error = std::move(done).error();
    // A checksum mismatch or a failed precondition also aborts the upload.
    if (error.reason == object::reason::kBadDigest || error.code == Code::kPreconditionFailed) {
      const Status aborted = co_await call_.service.store.abort_upload(
          session_.bucket, session_.object, session_.upload_id);
      (void)aborted;  // if the abort fails, the upload expires later
    }
    co_return std::move(error);
  }

  // Adds the computed MD5 and the checksums that the client declared for the whole object.
  Status add_checksums(const std::string& md5, object::CompleteRequest& complete) const {
    if (!md5.empty()) complete.known.push_back({digest::ChecksumAlgorithm::kMd5, md5, false, 0});
    ExpectedHashes stated{session_.crc32c, session_.md5, session_.size_range};
    TRY(add_expected_hashes(call_.head.headers, stated));
    TRY(stated.size.check(upload_.bytes(), true));
    if (!stated.crc32c.empty()) {
      complete.checksums.push_back({digest::ChecksumAlgorithm::kCrc32c, stated.crc32c, false, 0});
    }
    if (stated.md5.empty()) return {};
    if (md5.empty()) {
      return Error(Code::kConflict, code::kGone,
                   "An older release took the first pieces, so the MD5 cannot be checked. Begin "
                   "the upload again.");
    }
    complete.checksums.push_back({digest::ChecksumAlgorithm::kMd5, stated.md5, false, 0});
    return {};
  }

  const Call& call_;
  const UploadSession& session_;
  const ContentRange& range_;
  object::ResumableUpload upload_;
};

}  // namespace

object::ResumableUpload upload_of(const Call& call, const UploadSession& session) {
  return object::ComposedObjects(call.service.store)
      .resumable({session.bucket, session.object, session.upload_id, session.customer_key});
}

async::Task<Result<object::ObjectInfo>> outcome_of_failed(const Call& call,
                                                          const UploadSession& session,
                                                          Error error) {
  if (error.reason == object::kReasonOvertaken) {
    co_return Error(Code::kConflict, code::kUploadBroken, "Another request continues this upload.");
  }
  if (error.reason != object::reason::kNoSuchUpload) co_return std::move(error);
  Result<object::ObjectInfo> made =
      co_await call.service.store.find_by_upload(session.bucket, session.object, session.upload_id);
  co_return std::move(made);
}

ResponseTask continue_upload(const Call& call) {
  CO_TRY_ASSIGN(
      const UploadSession session,
      call.service.sessions.open(call.query.get("upload_id"), call.bucket_name, call.object_name));
  if (session.source_generation) co_return invalid("That is the token of a rewrite.");
  CO_TRY_ASSIGN(const ContentRange range, parse_content_range(call.head));
  Writer writer(call, session, range);
  Result<Response> written = co_await writer.run();
  if (written.ok()) co_return std::move(written);
  Error why = std::move(written).error();
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await outcome_of_failed(call, session, std::move(why)));
  co_return finished_response(call, session, info);
}

ResponseTask cancel_upload(const Call& call) {
  CO_TRY_ASSIGN(
      const UploadSession session,
      call.service.sessions.open(call.query.get("upload_id"), call.bucket_name, call.object_name));
  CO_TRY(
      co_await call.service.store.abort_upload(session.bucket, session.object, session.upload_id));
  constexpr int kClientClosedRequest = 499;
  co_return empty_response(kClientClosedRequest);
}

}  // namespace strata::gcs
