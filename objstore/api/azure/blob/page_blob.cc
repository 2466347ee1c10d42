// Put Page, from the body or from another blob, and Get Page Ranges.
#include <algorithm>
#include <utility>

#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/copy_source.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/ranges.h"

namespace strata::azure {

namespace {

using ChangeKind = object::ChangeBytesRequest::Kind;

constexpr uint64_t kPage = 512;
constexpr uint64_t kPagesAtOnceBytes = 4 * kMiB;
constexpr size_t kRangesMax = 10'000;

// Parses the range of a write, which must be page-aligned at both ends.
Result<object::Extent> page_range(const http::Headers& headers) {
  const std::string* const text = range_header(headers);
  if (text == nullptr) return missing_header("range");
  const std::optional<object::ByteRange> range = object::parse_range(*text);
  if (!range || !range->first || !range->last || *range->first % kPage != 0 ||
      (*range->last + 1) % kPage != 0) {
    return refuse(code::kInvalidPageRange);
  }
  return object::Extent{*range->first, *range->last + 1 - *range->first};
}

// Parses the range of Get Page Ranges and widens it to whole pages. It may be open-ended. nullopt:
// the whole blob.
Result<std::optional<object::ByteRange>> pages_touched(const http::Headers& headers) {
  const std::string* const text = range_header(headers);
  if (text == nullptr) return std::optional<object::ByteRange>();
  std::optional<object::ByteRange> range = object::parse_range(*text);
  if (!range || !range->first) return refuse(code::kInvalidPageRange);
  *range->first -= *range->first % kPage;
  if (range->last) *range->last |= kPage - 1;
  return range;
}

struct SequenceRule {
  const char* field;
  bool (*holds)(uint64_t current, uint64_t stated);
};
constexpr SequenceRule kSequenceRules[] = {
    {"x-ms-if-sequence-number-le", [](uint64_t a, uint64_t b) { return a <= b; }},
    {"x-ms-if-sequence-number-lt", [](uint64_t a, uint64_t b) { return a < b; }},
    {"x-ms-if-sequence-number-eq", [](uint64_t a, uint64_t b) { return a == b; }},
};

Status check_sequence(const http::Headers& headers, const BlobState& state) {
  for (const SequenceRule& rule : kSequenceRules) {
    TRY_ASSIGN(const std::optional<uint64_t> number, long_header(headers, rule.field));
    if (number && !rule.holds(state.sequence, *number)) return refuse(code::kSequenceCondition);
  }
  return {};
}

ResponseTask change_pages(const Call& call, object::Extent pages, TransferBody* body) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  StateEdit edit = [&](const object::ObjectInfo* before, BlobState& state) -> Status {
    if (state.type != BlobType::kPage) return refuse(code::kInvalidBlobType);
    TRY(check_sequence(call.headers(), state));
    if (pages.length > before->size_bytes || pages.first > before->size_bytes - pages.length) {
      return refuse(code::kInvalidPageRange);
    }
    state.changed.reset();
    return {};
  };
  auto change = call.to_blob<object::ChangeBytesRequest>();
  change.kind = body == nullptr ? ChangeKind::kClear : ChangeKind::kWrite;
  change.first = pages.first;
  change.size_bytes = pages.length;
  change.body_bytes = pages.length;
  change.conditions =
      conditions_of_change(std::move(conditions), call.now(), Change::kOfVersion, std::move(edit));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.change_bytes(std::move(change), body));
  CO_TRY_ASSIGN(const BlobState state, state_of(info));
  CO_TRY_ASSIGN(Response response, changed_response(201, info));
  if (body != nullptr) body->add_headers(response.head.headers);
  response.head.headers.add("x-ms-blob-sequence-number", std::to_string(state.sequence));
  co_return std::move(response);
}

// Builds one response of Get Page Ranges. The continuation marker is the next range's offset.
class PageList {
 public:
  PageList(uint64_t from, size_t most) : from_(from), most_(most) {}
  void add(std::string_view name, object::Extent run) {
    const uint64_t end = run.first + run.length;
    if (end <= from_) return;
    if (count_++ == most_) next_ = run.first;
    if (count_ > most_) return;
    xml_.open(name).element("Start", std::max(run.first, from_)).element("End", end - 1).close();
  }
  [[nodiscard]] std::string finish(bool in_pages) {
    if (in_pages) xml_.element("NextMarker", next_ ? std::to_string(*next_) : std::string());
    return xml_.finish();
  }

 private:
  codec::XmlWriter xml_{"PageList", ""};
  const uint64_t from_;
  const size_t most_;
  size_t count_ = 0;
  std::optional<uint64_t> next_;
};

}  // namespace

ResponseTask put_page(const Call& call) {
  CO_TRY_ASSIGN(const object::Extent pages, page_range(call.headers()));
  const std::string_view write = call.headers().get("x-ms-page-write");
  if (ascii_iequals(write, "clear")) {
    if (call.head.content_length.value_or(0) != 0) co_return bad_header("content-length");
    Result<Response> cleared = co_await change_pages(call, pages, nullptr);
    co_return std::move(cleared);
  }
  if (!ascii_iequals(write, "update")) co_return bad_header("x-ms-page-write");
  CO_TRY_ASSIGN(ExpectedBody stated, expected_body(call.head));
  if (stated.bytes != pages.length) co_return refuse(code::kInvalidPageRange);
  if (pages.length > kPagesAtOnceBytes) co_return Error(Code::kTooLarge, "pages");
  TransferBody body(call.body, std::move(stated));
  Result<Response> response = co_await change_pages(call, pages, &body);
  co_return std::move(response);
}

ResponseTask put_page_from_url(const Call& call) {
  CO_TRY_ASSIGN(const object::Extent pages, page_range(call.headers()));
  if (pages.length > kPagesAtOnceBytes) co_return Error(Code::kTooLarge, "pages");
  CO_TRY_ASSIGN(SourceBytes source, co_await open_source(call));
  if (source.open.length != pages.length) co_return refuse(code::kInvalidPageRange);
  TransferBody body(*source.open.body, std::move(source.stated));
  Result<Response> response = co_await change_pages(call, pages, &body);
  co_return std::move(response);
}

ResponseTask get_page_ranges(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  CO_TRY_ASSIGN(std::optional<std::string> since, previous_snapshot(call));
  if (since) {
    const object::VersionName older{name.bucket, name.key, since};
    CO_TRY(co_await require(call, "s3:GetObject", older));
  }
  CO_TRY_ASSIGN(const std::optional<object::ByteRange> range, pages_touched(call.headers()));
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxresults"));
  if (wanted == 0) co_return refuse(code::kOutOfRangeQuery);
  CO_TRY_ASSIGN(const std::optional<uint64_t> marker, call.query.number("marker"));
  CO_TRY_ASSIGN(const object::ComposedObjects::Written written,
                co_await call.service.composed.written(std::move(name), range, std::move(since)));
  CO_TRY_ASSIGN(const BlobState state, state_of(written.info));
  if (state.type != BlobType::kPage) co_return refuse(code::kInvalidBlobType);
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  CO_TRY(check_read(conditions, written.info, state, call.now()));
  // A client that names no size may know no markers, so it gets all ranges. The limit on an
  // object's extents bounds them.
  PageList list(marker.value_or(0), wanted ? std::min<size_t>(*wanted, kRangesMax) : SIZE_MAX);
  for (const object::Extent& run : written.runs) list.add("PageRange", run);
  for (const object::ChangedRun& change : written.changes) {
    list.add(change.cleared ? "ClearRange" : "PageRange", change.run);
  }
  Response response = xml_response(list.finish(wanted.has_value() || marker.has_value()));
  add_version_headers(written.info, state, response.head.headers);
  response.head.headers.add("x-ms-blob-content-length", std::to_string(written.info.size_bytes));
  co_return std::move(response);
}

}  // namespace strata::azure
