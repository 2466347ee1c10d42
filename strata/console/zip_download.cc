// Lists and reads objects through S3 while the client reads the archive.
#include "strata/console/zip_download.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/base/zip/zip_writer.h"
#include "strata/console/s3_target.h"

namespace strata::app {
namespace {

constexpr size_t kZipFormBytesMax = 8 * kMiB;
constexpr size_t kListingBytesMax = 4 * kMiB;
constexpr size_t kSendBytes = 64 * kKiB;        // smaller pieces are batched
constexpr size_t kUnreadBytesMax = 256 * kKiB;  // of the list of unreadable objects
constexpr std::string_view kUnreadName = "NOT IN THIS ARCHIVE.txt";

constexpr std::chrono::sys_seconds kNoTime{};

// A page of the keys below a prefix.
struct KeyPage {
  std::vector<std::string> keys;
  std::string next;  // the token of the next page; empty: this was the last
};

Result<KeyPage> read_key_page(const gateway::Response& response) {
  if (response.head.status != 200) return Error(Code::kNotFound, "the bucket cannot be listed");
  TRY_ASSIGN(const codec::XmlElement xml,
             codec::parse_xml(response.body, {.bytes_max = kListingBytesMax}));
  KeyPage page;
  for (const codec::XmlElement& one : xml.children) {
    if (one.name != "Contents") continue;
    const auto key = codec::uri_decode(one.child_text("Key"), true);
    if (!key) return Error(Code::kInternal, "a listing has a key that is not encoded well");
    page.keys.push_back(*key);
  }
  if (xml.child_text("IsTruncated") == "true") {
    page.next = xml.child_text("NextContinuationToken");
  }
  return page;
}

InternalCall list_call(const std::string& bucket, const std::string& prefix,
                       const std::string& token) {
  InternalCall call{.path = "/" + codec::uri_encode(bucket, true)};
  call.query =
      "encoding-type=url&list-type=2&max-keys=1000&prefix=" + codec::uri_encode(prefix, true);
  if (!token.empty()) call.query += "&continuation-token=" + codec::uri_encode(token, true);
  return call;
}

// A ZIP archive that is generated as it is read.
class ZipSource final : public async::ByteSource {
 public:
  ZipSource(const gateway::Request& request, const SignedCalls& calls, const sigv4::Keys& keys,
            ZipSpec spec)
      : request_(request), calls_(calls), keys_(keys), spec_(std::move(spec)) {
    page_.keys = std::move(spec_.keys);
  }

  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    piece_.clear();
    while (piece_.size() < kSendBytes && !finished_) {
      const Status stepped = co_await step();
      if (stepped.ok()) continue;
      log::warning("console.zip_failed",
                   {{"bucket", spec_.bucket}, {"error", stepped.error().message}});
      co_return stepped.error();
    }
    co_return as_bytes(piece_);
  }
  [[nodiscard]] bool ended() const noexcept override { return finished_; }

 private:
  [[nodiscard]] async::Task<Status> step() {
    if (object_) return read_object();
    if (next_key_ < page_.keys.size()) return open_object(page_.keys[next_key_++]);
    return turn_page();
  }

  [[nodiscard]] async::Task<Status> turn_page() {
    if (next_prefix_ == spec_.prefixes.size()) {
      if (unnamed_ > 0) unread_ += fmt::format("and {} more\r\n", unnamed_);
      if (!unread_.empty()) {
        piece_ += zip_.begin_file(kUnreadName, kNoTime);
        add(as_bytes(unread_));
        piece_ += zip_.end_file();
      }
      piece_ += zip_.finish();
      finished_ = true;
      co_return Status();
    }
    const InternalCall call = list_call(spec_.bucket, spec_.prefixes[next_prefix_], page_.next);
    CO_TRY_ASSIGN(const gateway::Response response, co_await calls_.send(request_, keys_, call));
    if (response.head.status == 403) {
      note_unread(spec_.prefixes[next_prefix_], "may not be listed");
      page_ = {};
    } else {
      CO_TRY_ASSIGN(page_, read_key_page(response));
    }
    next_key_ = 0;
    if (page_.next.empty()) ++next_prefix_;
    co_return Status();
  }

  [[nodiscard]] async::Task<Status> open_object(std::string_view key) {
    const InternalCall call{.path = fmt::format("/{}/{}", codec::uri_encode(spec_.bucket, true),
                                                codec::uri_encode(key, false))};
    CO_TRY_ASSIGN(gateway::Response response, co_await calls_.send(request_, keys_, call));
    if (const int status = response.head.status; status != 200) {
      const char* const why = status == 403   ? "may not be read"
                              : status == 404 ? "was not there any more"
                                              : "failed";
      note_unread(key, why);
      co_return Status();
    }
    if (key.starts_with(spec_.folder)) key.remove_prefix(spec_.folder.size());
    const auto modified = codec::parse_http_date(response.head.headers.get("last-modified"));
    piece_ +=
        zip_.begin_file(zip::zip_name(key),
                        modified ? std::chrono::floor<std::chrono::seconds>(*modified) : kNoTime);
    add(as_bytes(response.body));
    object_ = std::move(response);
    co_return Status();
  }

  [[nodiscard]] async::Task<Status> read_object() {
    Bytes read;
    if (object_->stream) {
      CO_TRY_ASSIGN(read, co_await object_->stream->next());
    }
    add(read);
    if (!read.empty()) co_return Status();
    object_.reset();
    piece_ += zip_.end_file();
    if (!zip_.is_full()) co_return Status();
    co_return Error(Code::kTooLarge, "the archive has more files than the server keeps track of");
  }

  void note_unread(std::string_view key, std::string_view why) {
    if (unread_.size() <= kUnreadBytesMax) {
      unread_ += fmt::format("{}: {}\r\n", key, why);
    } else {
      ++unnamed_;
    }
  }

  void add(Bytes content) {
    zip_.add(content);
    piece_ += as_text(content);
  }

  const gateway::Request& request_;
  const SignedCalls& calls_;
  const sigv4::Keys& keys_;
  ZipSpec spec_;
  KeyPage page_;  // first the keys that were named
  size_t next_key_ = 0;
  size_t next_prefix_ = 0;
  std::optional<gateway::Response> object_;  // that is being read
  zip::ZipWriter zip_;
  std::string piece_;
  std::string unread_;
  size_t unnamed_ = 0;  // unread, and beyond the limit of the list
  bool finished_ = false;
};

// "photos.zip" of the folder "2026/photos/", else of the bucket.
std::string archive_name(const ZipSpec& spec) {
  std::string_view folder = spec.folder;
  while (folder.ends_with('/')) folder.remove_suffix(1);
  folder = folder.substr(folder.rfind('/') + 1);
  return attachment_named(fmt::format("{}.zip", folder.empty() ? spec.bucket : folder));
}

}  // namespace

Result<ZipSpec> parse_zip_spec(std::string_view form) {
  ZipSpec spec;
  while (!form.empty()) {
    const std::string_view field = take_until(form, '&');
    const size_t equals = field.find('=');
    if (equals == std::string_view::npos) {
      return Error(Code::kInvalidArgument, "a field of the form has no value");
    }
    const std::string_view name = field.substr(0, equals);
    const auto once = codec::uri_decode(field.substr(equals + 1), true);
    auto value = once ? codec::uri_decode(*once) : std::nullopt;
    if (!value) return Error(Code::kInvalidArgument, "a field of the form is not encoded well");
    if (name == "bucket") spec.bucket = std::move(*value);
    if (name == "folder") spec.folder = std::move(*value);
    if (name == "prefix") spec.prefixes.push_back(std::move(*value));
    if (name == "key") spec.keys.push_back(std::move(*value));
  }
  if (spec.bucket.empty()) return Error(Code::kInvalidArgument, "the form names no bucket");
  if (spec.prefixes.empty() && spec.keys.empty()) {
    return Error(Code::kInvalidArgument, "the form names no key and no prefix");
  }
  return spec;
}

gateway::ResponseTask handle_zip(const gateway::Request& request, const SignedCalls& calls,
                                 const sigv4::Keys& keys) {
  CO_TRY_ASSIGN(const std::string form, co_await http::read_all(request.body, kZipFormBytesMax));
  CO_TRY_ASSIGN(ZipSpec spec, parse_zip_spec(form));
  gateway::Response response = gateway::text_response(200, "application/zip", {});
  response.head.headers.add("content-disposition", archive_name(spec));
  response.head.headers.add("cache-control", "no-store");
  response.stream = std::make_unique<ZipSource>(request, calls, keys, std::move(spec));
  co_return std::move(response);
}

}  // namespace strata::app
