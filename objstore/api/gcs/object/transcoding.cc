// Decides when to decompress an object, and streams the result.
#include "objstore/api/gcs/object/transcoding.h"

#include <memory>
#include <utility>

#include "common/base/parse.h"
#include "objstore/api/gcs/call/gunzip_body.h"
#include "objstore/api/gcs/object/named_version.h"

namespace strata::gcs {

namespace {

class DecompressedBody final : public async::ByteSource {
 public:
  explicit DecompressedBody(std::unique_ptr<async::ByteSource> packed)
      : packed_(std::move(packed)), text_(*packed_) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override { return text_.next(); }

 private:
  std::unique_ptr<async::ByteSource> packed_;
  GunzipBody text_;
};

}  // namespace

bool must_decompress(const http::Headers& request, const object::ObjectInfo& info) {
  if (!ascii_iequals(info.attributes.content_encoding, "gzip") || info.size_bytes == 0) {
    return false;
  }
  if (ascii_lower(info.attributes.cache_control).find("no-transform") != std::string::npos) {
    return false;
  }
  return ascii_lower(request.get("accept-encoding")).find("gzip") == std::string::npos;
}

async::Task<Result<object::OpenObject>> open_object(const Call& call, object::GetRequest get) {
  object::ObjectStore& store = call.service.store;
  if (call.head.method == "HEAD") {
    Result<object::OpenObject> head = co_await store.head(std::move(get));
    co_return std::move(head);
  }
  object::GetRequest whole = get;
  whole.range.reset();
  Result<object::OpenObject> open = co_await store.get(std::move(get));
  if (open.ok() && open->partial && must_decompress(call.head.headers, open->info)) {
    open = co_await store.get(std::move(whole));
  }
  co_return std::move(open);
}

Response decompressed_response(object::OpenObject open) {
  Response response = empty_response(200);
  object::ObjectInfo reported = open.info;
  reported.attributes.content_encoding.clear();
  add_media_headers(reported, response.head.headers);
  response.head.headers.set("x-goog-stored-content-encoding", "gzip");
  response.head.headers.set("accept-ranges", "none");
  response.head.headers.add("warning", "214 UploadServer gunzipped");
  if (open.body) {
    response.stream = std::make_unique<DecompressedBody>(std::move(open.body));
  } else {
    response.length = 0;
  }
  return response;
}

}  // namespace strata::gcs
