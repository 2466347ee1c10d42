// Streams blobs between stores, staging those of multi-blob objects as temporary parts.
#include "objstore/services/migration/body_copy.h"

#include <utility>

#include "common/base/digest/checksum.h"
#include "common/runtime/async/byte_source.h"

namespace strata::migration {
namespace {

constexpr size_t kMd5Bytes = 16;
constexpr digest::ChecksumAlgorithm kCompared = digest::ChecksumAlgorithm::kCrc64Nvme;

// Reads the blob and returns its checksum. Also appends the data to `writer`, if not null.
async::Task<Result<std::string>> read_through(store::Store& store, const std::string& placement,
                                              store::BlobRef blob, store::BlobWriter* writer) {
  CO_TRY_ASSIGN(const std::unique_ptr<async::ByteSource> source,
                co_await store.read_blob(placement, blob, 0, blob.size_bytes));
  const std::unique_ptr<digest::Hasher> hasher = digest::make_hasher(kCompared);
  while (true) {
    CO_TRY_ASSIGN(const Bytes piece, co_await source->next());
    if (piece.empty()) break;
    hasher->update(piece);
    if (writer != nullptr) CO_TRY(co_await writer->append(piece));
  }
  co_return hasher->finish();
}

}  // namespace

async::Task<Result<CopiedBody>> copy_body(Stores stores, const std::string& placement,
                                          store::BlobRef blob) {
  CopiedBody copied;
  CO_TRY_ASSIGN(copied.writer, co_await stores.to.create_blob(placement, blob.size_bytes));
  CO_TRY_ASSIGN(copied.checksum,
                co_await read_through(stores.from, placement, blob, copied.writer.get()));
  CO_TRY_ASSIGN(copied.blob, co_await copied.writer->finish());
  co_return std::move(copied);
}

async::Task<Status> commit_with_body(Stores stores, store::Mutation mutation,
                                     const CopiedBody& body) {
  store::Mutation undo;
  undo.placement = mutation.placement;
  undo.deletes.push_back(mutation.puts.back().key);
  undo.drops.push_back(body.blob);
  mutation.adopts.push_back(body.writer);
  CO_TRY(co_await stores.to.commit(std::move(mutation)));
  const Result<std::string> checksum =
      co_await read_through(stores.to, undo.placement, body.blob, nullptr);
  if (checksum.ok() && *checksum == body.checksum) {
    stores.counts.bytes += body.blob.size_bytes;
    co_return Status();
  }
  CO_TRY(co_await stores.to.commit(std::move(undo)));
  CO_TRY(checksum);
  co_return Error(Code::kCorrupt, "what was copied reads back as something else");
}

async::Task<Status> copy_segments(Stores stores, const object::rows::RowName& name,
                                  object::ObjectRecord& record, BodyNames& names,
                                  store::Mutation& last) {
  for (object::Segment& segment : record.segments) {
    if (!segment.blob) continue;
    if (const auto known = names.find(segment.blob->id); known != names.end()) {
      segment.blob = known->second;
      continue;
    }
    CO_TRY_ASSIGN(const CopiedBody body, co_await copy_body(stores, last.placement, *segment.blob));
    object::PartRecord part;
    part.size_bytes = segment.whole_bytes();
    part.md5 = std::string(kMd5Bytes, '\0');
    part.blob = body.blob;
    part.sealed = !record.extras.encryption.empty();
    // Named after its blob, so that it never replaces the leftovers of an earlier attempt.
    const object::UploadId upload{to_string(Bytes(body.blob.id.bytes))};
    store::Mutation mutation;
    mutation.placement = last.placement;
    mutation.puts.push_back({object::rows::part(name.bucket, name.key, upload, 1), encode(part)});
    last.deletes.push_back(mutation.puts.back().key);
    CO_TRY(co_await commit_with_body(stores, std::move(mutation), body));
    names.emplace(segment.blob->id, body.blob);
    segment.blob = body.blob;
  }
  co_return Status();
}

}  // namespace strata::migration
