// Reads the two parts of a multipart/related body.
#include "objstore/api/gcs/request/multipart_related.h"

#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

using PartEvent = http::MultipartScanner::EventType;

async::Task<Status> RelatedBody::expect(PartEvent wanted) {
  CO_TRY_ASSIGN(const auto event, co_await parts_.next());
  if (event.type == wanted) co_return Status();
  co_return invalid("Malformed multipart body: it must have two parts.");
}

async::Task<Status> RelatedBody::read_head() {
  CO_TRY(co_await expect(PartEvent::kPart));
  Result<std::string> json = co_await parts_.read_part(kHeadBytesMax);
  if (!json.ok() && json.error().reason == http::kPartTooLongReason) {
    co_return invalid("Malformed multipart body: what comes before the data is too long.");
  }
  CO_TRY_ASSIGN(json_, std::move(json));
  CO_TRY(co_await expect(PartEvent::kPart));
  co_return Status();
}

async::Task<Result<Bytes>> RelatedBody::next() {
  CO_TRY_ASSIGN(const auto event, co_await parts_.next());
  if (event.type == PartEvent::kData) co_return event.data;
  CO_TRY(co_await expect(PartEvent::kEnd));
  CO_TRY(co_await parts_.read_end());
  co_return Bytes();
}

}  // namespace strata::gcs
