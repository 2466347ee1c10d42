// Buffers the start of an upload to find its name, then replays it.
#include "objstore/api/gcs/upload_preview.h"

#include <utility>

#include "common/base/parse.h"
#include "common/net/http/multipart.h"
#include "common/net/http/server.h"
#include "objstore/api/gcs/call/gunzip_body.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/api/gcs/request/multipart_related.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {
namespace {

constexpr size_t kPreviewBytesMax = 64 * kKiB;

}  // namespace

async::Task<Result<std::string>> UploadPreview::read_json(const http::RequestHead& head,
                                                          bool multipart) {
  async::ByteSource* source = this;
  std::optional<GunzipBody> unpacked;
  if (ascii_iequals(head.headers.get("content-encoding"), "gzip"))
    source = &unpacked.emplace(*this);
  if (!multipart) co_return co_await http::read_all(*source, kPreviewBytesMax);
  CO_TRY_ASSIGN(const std::string boundary,
                http::boundary_of(head.headers.get("content-type"), "multipart/related"));
  RelatedBody related(*source, boundary);
  CO_TRY(co_await related.read_head());
  co_return std::string(related.json());
}

async::Task<std::string> UploadPreview::find_name(const http::RequestHead& head,
                                                  const gateway::Parameters& query) {
  const std::string_view type = query.get("uploadType");
  if (type != "multipart" && type != "resumable") co_return std::string();
  looking_ = true;
  const Result<std::string> text = co_await read_json(head, type == "multipart");
  looking_ = false;
  const Result<Json> document = parse_json_object(text.ok() ? *text : "{}");
  if (!document.ok()) co_return std::string();
  co_return text_in(*document, "name").substr(0, object::kKeyBytesMax);
}

async::Task<Result<Bytes>> UploadPreview::next() {
  if (looking_ && seen_.size() >= kPreviewBytesMax) co_return Error(Code::kTooLarge, "no name");
  if (!looking_ && !std::exchange(seen_given_, true) && !seen_.empty()) co_return as_bytes(seen_);
  if (end_) co_return *end_;
  Result<Bytes> piece = co_await body_.next();
  if (!piece.ok() || piece->empty()) {
    end_ = piece;
  } else if (looking_) {
    seen_ += as_text(*piece);
  }
  co_return piece;
}

}  // namespace strata::gcs
