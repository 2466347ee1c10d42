// Appends parts to a resumable upload and maintains its offset and running MD5.
#include "objstore/object/resumable_upload.h"

#include <utility>

#include "common/base/codec/text.h"
#include "objstore/object/body_stream.h"
#include "objstore/object/completion.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/parts.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

namespace {

// As much as can be reread before a client times out.
constexpr uint64_t kReadAgainBytesMax = kGiB;

Error overtaken() {
  return {Code::kConflict, kReasonOvertaken, "another request has continued the upload"};
}

class BodyWithMd5 final : public async::ByteSource {
 public:
  // Both outlive this.
  BodyWithMd5(async::ByteSource& raw, digest::Md5& md5) : raw_(raw), md5_(md5) {}

  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    CO_TRY_ASSIGN(const Bytes piece, co_await raw_.next());
    md5_.update(piece);
    co_return piece;
  }

 private:
  async::ByteSource& raw_;
  digest::Md5& md5_;
};

struct UploadWithParts {
  UploadRecord record;
  std::vector<store::Row> rows;
};

// Reads the upload row last: if it still exists, no part was removed during the scan.
async::Task<Result<UploadWithParts>> read_with_parts(ObjectStore::Impl& impl,
                                                     const UploadName& name) {
  UploadWithParts found;
  const UploadId id = *UploadId::parse(name.upload_id);
  CO_TRY_ASSIGN(found.rows,
                co_await impl.read_part_rows(name.bucket, name.key, id, 0, kPartNumberMax));
  CO_TRY_ASSIGN(found.record, co_await impl.read_upload(name.bucket, name.key, name.upload_id));
  co_return std::move(found);
}

}  // namespace

struct ResumableUpload::Stored {
  UploadWithParts upload;
  std::vector<CompletePart> parts;
};

ResumableUpload ComposedObjects::resumable(UploadName name) {
  return {impl_, std::move(name)};
}

async::Task<Status> ResumableUpload::refresh() {
  md5_.reset();
  CO_TRY_ASSIGN(const UploadRecord upload,
                co_await impl_.read_upload(name_.bucket, name_.key, name_.upload_id));
  encrypted_ = !upload.extras.encryption.empty();
  std::optional<UploadProgress> progress = upload.progress;
  UploadProgress counted;
  if (!progress) {
    CO_TRY_ASSIGN(const UploadWithParts found, co_await read_with_parts(impl_, name_));
    progress = found.record.progress;
    for (const store::Row& row : found.rows) {
      CO_TRY_ASSIGN(const NumberedPart part, numbered_part(row));
      counted.parts = part.number;
      counted.bytes += part.record.size_bytes;
    }
  }
  recorded_ = progress.has_value();
  progress_ = progress.value_or(counted);
  co_return Status();
}

async::Task<Result<ResumableUpload::Stored>> ResumableUpload::read_stored() {
  Stored stored;
  CO_TRY_ASSIGN(stored.upload, co_await read_with_parts(impl_, name_));
  uint64_t stored_bytes = 0;
  for (const store::Row& row : stored.upload.rows) {
    CO_TRY_ASSIGN(const NumberedPart part, numbered_part(row));
    if (part.number > progress_.parts) break;
    stored.parts.push_back({part.number, codec::to_hex(std::string_view(part.record.md5)), {}});
    stored_bytes += part.record.size_bytes;
  }
  if (stored_bytes != progress_.bytes) co_return overtaken();
  co_return std::move(stored);
}

// The record holds the MD5 state of whole blocks only, since a partial block would expose plaintext
// of encrypted data. Clients send whole blocks, so there is usually nothing to reread.
async::Task<Status> ResumableUpload::catch_up_md5() {
  const Extent rest{progress_.md5.bytes, progress_.bytes - progress_.md5.bytes};
  if (md5_ || rest.length > kReadAgainBytesMax) co_return Status();
  auto hasher = std::make_unique<digest::Md5>(progress_.md5);
  if (rest.length > 0) {
    std::unique_ptr<store::ReadPin> pin = impl_.store.pin();
    CO_TRY_ASSIGN(const Stored stored, co_await read_stored());
    UploadRecord unchecked;
    CO_TRY_ASSIGN(const Assembly so_far,
                  assemble(unchecked, stored.parts, stored.upload.rows, true));
    CO_TRY_ASSIGN(std::optional<crypto::Secret> data_key,
                  co_await impl_.vault.unlock(stored.upload.record.extras.encryption,
                                              name_.customer_key, name_.bucket, name_.key));
    BodyStream body(impl_.store, std::move(pin), rows::placement(name_.bucket, name_.key),
                    so_far.record, rest, std::move(data_key));
    for (;;) {
      CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
      if (piece.empty()) break;
      hasher->update(piece);
    }
  }
  md5_ = std::move(hasher);
  co_return Status();
}

UploadProgress ResumableUpload::with_part(uint64_t part_bytes) const {
  return {progress_.parts + 1, progress_.bytes + part_bytes,
          md5_ ? md5_->midstate() : progress_.md5};
}

Result<UploadProgress> ResumableUpload::grown(const std::optional<UploadProgress>& now,
                                              std::optional<uint64_t> replaced,
                                              uint64_t part_bytes) const {
  if (!now) {
    if (recorded_ || replaced) return overtaken();
    return with_part(part_bytes);
  }
  // Data from a broken connection may be committed while the client is resending it with more.
  const bool is_next = now->parts == progress_.parts && !replaced;
  const bool outgrows = now->parts == progress_.parts + 1 && replaced && *replaced < part_bytes;
  if ((is_next || outgrows) && now->bytes == progress_.bytes + replaced.value_or(0)) {
    return with_part(part_bytes);
  }
  return overtaken();
}

void ResumableUpload::count_part(uint64_t part_bytes) {
  progress_ = with_part(part_bytes);
  recorded_ = true;
}

async::Task<Status> ResumableUpload::append(async::ByteSource& body, ChecksumsAtEnd at_end,
                                            bool probably_all) {
  if (!probably_all || encrypted_ || progress_.parts > 0) CO_TRY(co_await catch_up_md5());
  std::optional<BodyWithMd5> hashed;
  async::ByteSource& source = md5_ ? hashed.emplace(body, *md5_) : body;
  UploadPartRequest request;
  request.bucket = name_.bucket;
  request.key = name_.key;
  request.upload_id = name_.upload_id;
  request.part_number = progress_.parts + 1;
  request.customer_key = name_.customer_key;
  request.checksums = std::move(at_end);
  ObjectStore::Impl::Growth growth = std::bind_front(&ResumableUpload::grown, this);
  const Result<PartInfo> part =
      co_await impl_.upload_part(std::move(request), source, std::move(growth));
  if (!part.ok()) {
    md5_.reset();
    co_return part.error();
  }
  count_part(part->size_bytes);
  co_return Status();
}

async::Task<Status> ResumableUpload::append_copy(CopyPartRequest request) {
  md5_.reset();
  request.bucket = name_.bucket;
  request.key = name_.key;
  request.upload_id = name_.upload_id;
  request.part_number = progress_.parts + 1;
  request.customer_key = name_.customer_key;
  ObjectStore::Impl::Growth growth = std::bind_front(&ResumableUpload::grown, this);
  CO_TRY_ASSIGN(const CopyPartResult copied,
                co_await impl_.copy_part(std::move(request), std::move(growth)));
  count_part(copied.part.size_bytes);
  co_return Status();
}

async::Task<Result<std::string>> ResumableUpload::md5() {
  if (!md5_ && progress_.parts == 1 && !encrypted_) {
    CO_TRY_ASSIGN(const Stored stored, co_await read_stored());
    if (!stored.parts.empty()) co_return codec::from_hex(stored.parts.front().etag).value_or("");
  }
  CO_TRY(co_await catch_up_md5());
  if (!md5_) co_return std::string();
  co_return std::exchange(md5_, nullptr)->finish();
}

async::Task<Result<ObjectInfo>> ResumableUpload::complete(CompleteRequest request) {
  CO_TRY_ASSIGN(Stored stored, co_await read_stored());
  request.bucket = name_.bucket;
  request.key = name_.key;
  request.upload_id = name_.upload_id;
  request.customer_key = name_.customer_key;
  request.parts = std::move(stored.parts);
  request.any_part_size = true;
  request.size_bytes = progress_.bytes;
  Result<ObjectInfo> done = co_await impl_.complete_upload(std::move(request));
  if (!done.ok() && done.error().reason == reason::kInvalidPart) co_return overtaken();
  co_return std::move(done);
}

}  // namespace strata::object
