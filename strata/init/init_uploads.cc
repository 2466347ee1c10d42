// Walks a folder and uploads its files, large ones in parts.
#include "strata/init/init_uploads.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "common/base/codec/media_type.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"

namespace strata::app {
namespace {

namespace fs = std::filesystem;

class Upload {
 public:
  Upload(const SendCall& send, const std::string& bucket, const std::string& key,
         const fs::path& file)
      : send_(send),
        target_(
            fmt::format("/{}/{}", codec::uri_encode(bucket, true), codec::uri_encode(key, false))),
        file_(file),
        in_(file, std::ios::binary) {}

  Status run(uint64_t size, bool replace) {
    if (!in_) return Error(Code::kIo, "cannot read " + file_.string());
    TRY_ASSIGN(const http::ClientResponse there, call("HEAD", "", ""));
    if (there.status == 200 && !replace) return {};
    if (size > kInitPartBytes) return in_parts(size);
    TRY_ASSIGN(std::string body, next(size));
    return succeeded(call("PUT", "", std::move(body)));
  }

 private:
  Result<http::ClientResponse> call(const char* method, std::string query, std::string body) {
    InitCall out;
    out.what = file_.string();
    out.method = method;
    out.target = target_;
    out.query = std::move(query);
    out.body = std::move(body);
    out.headers.emplace_back("content-type", codec::media_type_of(file_.string()));
    return send_(out);
  }
  Result<std::string> next(uint64_t bytes) {
    std::string out(static_cast<size_t>(bytes), '\0');
    in_.read(out.data(), static_cast<std::streamsize>(out.size()));
    if (static_cast<uint64_t>(in_.gcount()) == bytes) return out;
    return Error(Code::kIo, file_.string() + " became shorter while it was read");
  }
  [[nodiscard]] Status succeeded(const Result<http::ClientResponse>& response) const {
    if (!response.ok()) return response.error();
    if (response->status < 300) return {};
    return Error(code_of_refusal(response->status),
                 fmt::format("{} could not be stored: {}", file_.string(), response->body));
  }
  Status in_parts(uint64_t size);

  const SendCall& send_;
  const std::string target_;
  const fs::path& file_;
  std::ifstream in_;
};

Status Upload::in_parts(uint64_t size) {
  const Result<http::ClientResponse> begun = call("POST", "uploads=", "");
  TRY(succeeded(begun));
  TRY_ASSIGN(const codec::XmlElement response, codec::parse_xml(begun->body));
  const std::string id = codec::uri_encode(response.child_text("UploadId"), true);
  codec::XmlWriter list("CompleteMultipartUpload", "http://s3.amazonaws.com/doc/2006-03-01/");
  uint64_t number = 0;
  for (uint64_t at = 0; at < size; at += kInitPartBytes) {
    TRY_ASSIGN(std::string part, next(std::min(kInitPartBytes, size - at)));
    // This client does not see the ETag headers, so they are taken from the listing of parts.
    TRY(succeeded(
        call("PUT", fmt::format("partNumber={}&uploadId={}", ++number, id), std::move(part))));
  }
  std::string marker = "0";
  for (bool more = true; more;) {
    const auto page = call("GET", fmt::format("part-number-marker={}&uploadId={}", marker, id), "");
    TRY(succeeded(page));
    TRY_ASSIGN(const codec::XmlElement parts, codec::parse_xml(page->body));
    for (const codec::XmlElement& part : parts.children) {
      if (part.name != "Part") continue;
      list.open("Part");
      list.element("PartNumber", part.child_text("PartNumber"));
      list.element("ETag", part.child_text("ETag"));
      list.close();
    }
    marker = parts.child_text("NextPartNumberMarker");
    more = parts.child_text("IsTruncated") == "true";
  }
  return succeeded(call("POST", "uploadId=" + id, list.finish()));
}

}  // namespace

Result<std::vector<InitFile>> files_to_upload(const InitUpload& upload, const std::string& folder) {
  const fs::path root = fs::path(folder) / upload.folder;
  std::error_code error;
  std::vector<fs::path> files;
  for (fs::recursive_directory_iterator at(root, error), end; !error && at != end;
       at.increment(error)) {
    const bool is_file = at->is_regular_file(error);
    // A dangling link is skipped; any other entry that cannot be examined is an error.
    if (error && error != std::errc::no_such_file_or_directory) {
      return Error(Code::kIo, fmt::format("{}: {}", at->path().string(), error.message()));
    }
    if (!is_file) continue;
    if (files.size() == kInitFilesMax) {
      return Error(Code::kTooLarge,
                   fmt::format("{} has more than {} files", root.string(), kInitFilesMax));
    }
    files.push_back(at->path());
  }
  if (error) {
    return Error(Code::kNotFound,
                 fmt::format("cannot read {}: {}", root.string(), error.message()));
  }
  std::ranges::sort(files);
  std::vector<InitFile> found;
  for (const fs::path& file : files) {
    const std::string key = upload.prefix + file.lexically_relative(root).generic_string();
    const uint64_t size = fs::file_size(file, error);
    if (error) return Error(Code::kIo, fmt::format("{}: {}", file.string(), error.message()));
    found.push_back({file.string(), key, size});
  }
  return found;
}

Status upload_folder(const InitUpload& upload, const std::string& folder, bool replace,
                     const SendCall& send) {
  TRY_ASSIGN(const std::vector<InitFile> files, files_to_upload(upload, folder));
  for (const InitFile& file : files) {
    const fs::path path = file.path;
    TRY(Upload(send, upload.bucket, file.key, path).run(file.size_bytes, replace));
  }
  return {};
}

}  // namespace strata::app
