// Stores the files of an uploaded tar archive as objects. A body is verified only at its end, so
// the archive is held in memory, and nothing is stored before all of it is checked and authorized.
#include "common/base/codec/gunzip.h"
#include "common/base/codec/media_type.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/take_memory.h"
#include "common/runtime/async/when_all.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/minio/extensions.h"
#include "objstore/api/s3/minio/s2_stream.h"
#include "objstore/api/s3/minio/tar_files.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {
namespace {

constexpr uint64_t kSnowballBytesMax = 512 * kMiB;
constexpr size_t kUnpackedAtOnce = 32;
constexpr std::string_view kPaxHeader = "minio.metadata.";

// Bytes that count toward the server's memory.
class HeldArchive {
 public:
  explicit HeldArchive(MemoryAccount* memory) : memory_(memory) {}

  [[nodiscard]] std::string_view text() const { return as_text(bytes_); }
  [[nodiscard]] uint64_t bytes_max() const {
    if (memory_ == nullptr) return kSnowballBytesMax;
    return std::min(kSnowballBytesMax, memory_->capacity() / async::kMemoryShareMax);
  }

  async::Task<Status> append(Bytes piece) {
    const uint64_t needed = bytes_.size() + piece.size();
    if (needed > bytes_max()) {
      co_return invalid_request("This server unpacks archives of up to " +
                                format_size(bytes_max()) + ". Send several smaller ones.");
    }
    if (needed > bytes_.capacity()) {
      const uint64_t capacity = std::min(bytes_max(), 2 * needed);
      CO_TRY_ASSIGN(MemoryLease more,
                    co_await async::take_memory(memory_, capacity - bytes_.capacity()));
      leases_.push_back(std::move(more));
      bytes_.reserve(capacity);
    }
    bytes_.insert(bytes_.end(), piece.begin(), piece.end());
    co_return Status();
  }

 private:
  MemoryAccount* const memory_;
  std::vector<MemoryLease> leases_;
  ByteVector bytes_;
};

async::Task<void> let_others_run() {
  const Deadline now = Deadline::after(Duration(1));
  co_await async::sleep_until(now);
}

// Returns `sent` if it is not compressed, or else the text of `into`.
async::Task<Result<std::string_view>> decompress_archive(std::string_view sent, HeldArchive& into) {
  if (is_s2_stream(sent)) {
    while (!sent.empty()) {
      CO_TRY_ASSIGN(const std::string piece, take_s2_data(sent));
      CO_TRY(co_await into.append(as_bytes(piece)));
      co_await let_others_run();
    }
    co_return into.text();
  }
  if (!sent.starts_with("\x1f\x8b")) co_return sent;
  codec::Gunzip gunzip;
  for (Bytes input = as_bytes(sent);;) {
    CO_TRY_ASSIGN(const Bytes piece, gunzip.next(input));
    if (piece.empty()) break;
    CO_TRY(co_await into.append(piece));
    co_await let_others_run();
  }
  if (!gunzip.complete()) co_return invalid_request("The gzip stream is cut short.");
  co_return into.text();
}

std::string_view snowball_option(const Call& call, std::string_view name) {
  return call.request.headers().get("x-amz-meta-minio-snowball-" + std::string(name));
}

// Empty if the file is left out. ".." stays: in a key it is only text.
std::string key_of_file(const Call& call, const TarFile& file) {
  if (file.is_folder && snowball_option(call, "ignore-dirs") == "true") return {};
  std::string key;
  for (const std::string_view path :
       {snowball_option(call, "prefix"), std::string_view(file.path)}) {
    for (const std::string_view part : split(path, '/')) {
      if (!part.empty() && part != ".") key.append(part).push_back('/');
    }
  }
  if (!key.empty() && !file.is_folder) key.pop_back();
  return key;
}

// Content headers and metadata describe the archive. All others hold for each of its files.
Result<http::Headers> headers_of_file(const Call& call, const TarFile& file) {
  http::Headers headers;
  headers.add("content-type", std::string(codec::media_type_of(file.path)));
  for (const auto& [name, value] : call.request.headers().all()) {
    if (!name.starts_with("content-") && !name.starts_with("x-amz-meta-")) headers.add(name, value);
  }
  for (const auto& [record, value] : file.pax) {
    if (record == "minio.versionId") return not_implemented(record);
    if (!record.starts_with(kPaxHeader)) continue;
    const std::string name = ascii_lower(record.substr(kPaxHeader.size()));
    if (!is_alphanumeric_or(name, "-_.") || has_control_character(value)) {
      return invalid_argument("A minio.metadata record of the archive is not a header.");
    }
    if (name.starts_with("x-amz-meta-") ||
        has_word("cache-control content-disposition content-encoding content-language content-type "
                 "expires x-amz-storage-class x-amz-tagging",
                 name)) {
      headers.set(name, std::string(value));
    } else {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kBody, record);
    }
  }
  return headers;
}

// Checks the file as a PutObject of its own, and then stores it unless this is a dry run.
async::Task<Status> put_file(const Call& whole, std::string key, TarFile file, bool dry_run) {
  CO_TRY(object::check_key(key));
  CO_TRY_ASSIGN(http::Headers headers, headers_of_file(whole, file));
  const VerifiedRequest request = whole.request.for_key(key, std::move(headers));
  async::MemorySource content(as_bytes(file.content));
  const Call call{whole.service, whole.operation, request,        content,
                  whole.bucket,  whole.rules,     whole.settings, whole.summary};
  CO_TRY(co_await authorize_action(call));
  object::PutRequest put;
  put.cause = whole.cause;
  put.bucket = request.bucket();
  put.key = std::move(key);
  put.size_bytes = file.content.size();
  CO_TRY_ASSIGN(put.attributes, parse_attributes(request.headers()));
  CO_TRY(object::check_attributes(put.attributes));  // a dry run does not reach the store
  CO_TRY_ASSIGN(put.extras, parse_extras(call));
  CO_TRY_ASSIGN(put.conditions, write_conditions(request.headers()));
  CO_TRY(co_await require_match(call, put.conditions, put.key));
  CO_TRY_ASSIGN(put.encryption, write_encryption(call));
  if (!dry_run) CO_TRY(co_await call.service.store.put(std::move(put), content));
  co_return Status();
}

// The next files, which can be stored side by side: of two with one key, the later must win.
Result<std::map<std::string, TarFile>> take_file_batch(const Call& call,
                                                       std::string_view& archive) {
  std::map<std::string, TarFile> batch;
  for (size_t taken = 0; taken < kUnpackedAtOnce && !archive.empty(); ++taken) {
    std::string_view rest = archive;
    Result<std::optional<TarFile>> file = take_tar_file(rest);
    if (!file.ok()) {
      return invalid_request("Snowball-Auto-Extract takes tar, plain or with gzip, S2 or Snappy: " +
                             file.error().message);
    }
    if (!*file) {
      rest = {};
    } else if ((*file)->is_special) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kBody, "tar.link-or-device");
    } else if (std::string key = key_of_file(call, **file); !key.empty()) {
      if (!batch.emplace(std::move(key), std::move(**file)).second) break;
    }
    archive = rest;
  }
  return batch;
}

// Whether the file is at fault. A failure of the server is never skipped.
bool is_refusal_of_file(const Error& error) {
  return to_api_error(error).status < 500;
}

async::Task<Status> put_files(const Call& call, std::string_view archive, bool dry_run) {
  const bool skips_refused = snowball_option(call, "ignore-errors") == "true";
  while (!archive.empty()) {
    CO_TRY_ASSIGN(auto batch, take_file_batch(call, archive));
    std::vector<async::Task<Status>> tasks;
    tasks.reserve(batch.size());
    for (auto& one : batch)
      tasks.push_back(put_file(call, one.first, std::move(one.second), dry_run));
    const std::vector<Status> outcomes = co_await async::when_all(std::move(tasks));
    for (const Status& outcome : outcomes) {
      if (!outcome.ok() && !(skips_refused && is_refusal_of_file(outcome.error())))
        co_return outcome;
    }
    co_await let_others_run();
  }
  co_return Status();
}

// No object gets the archive's own metadata.
void note_archive_metadata(const Call& call) {
  for (const auto& [name, value] : call.request.headers().all()) {
    if (name.starts_with("x-amz-meta-") && name.find("-snowball-") == std::string::npos) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, name);
    }
  }
}

}  // namespace

ResponseTask unpack_snowball(const Call& call) {
  note_archive_metadata(call);
  HeldArchive sent(call.service.memory);
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, sent.bytes_max()));
  UploadBody& body = *upload;
  const std::unique_ptr<digest::Hasher> md5 = digest::make_md5();
  while (true) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    if (piece.empty()) break;
    md5->update(piece);
    CO_TRY(co_await sent.append(piece));
  }
  HeldArchive plain(call.service.memory);
  CO_TRY_ASSIGN(const std::string_view archive, co_await decompress_archive(sent.text(), plain));
  CO_TRY(co_await put_files(call, archive, /*dry_run=*/true));
  CO_TRY(co_await put_files(call, archive, /*dry_run=*/false));
  Response response = empty_response(200);
  response.head.headers.add("etag", quoted_etag(codec::to_hex(md5->finish())));
  co_return std::move(response);
}

}  // namespace strata::s3
