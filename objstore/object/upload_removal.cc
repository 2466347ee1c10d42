// Builds the mutations that delete an upload with its parts or uncommitted blocks.
#include "objstore/object/upload_removal.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "objstore/object/listing_walk.h"
#include "objstore/object/object_change.h"
#include "objstore/object/records/record_format.h"
#include "objstore/object/records/types.h"

namespace strata::object {

namespace {

constexpr size_t kUploadsAtOnce = 100;  // names held in memory

struct NamedUpload {
  std::string key;
  UploadId id;
};

async::Task<Result<std::vector<NamedUpload>>> some_uploads(store::Store& store,
                                                           const std::string& bucket) {
  std::vector<NamedUpload> found;
  ListingWalk walk(store, rows::uploads_prefix(bucket), "", "", "", kUploadsAtOnce);
  while (found.size() < kUploadsAtOnce) {
    CO_TRY_ASSIGN(std::optional<ListingWalk::Entry> entry, co_await walk.next());
    if (!entry) break;
    const std::optional<UploadId> id = rows::upload_id_of_tail(walk.tail(entry->row));
    if (!id) co_return Error(Code::kCorrupt, "a row among the uploads has no upload's name");
    found.push_back({std::move(entry->name), *id});
  }
  co_return std::move(found);
}

}  // namespace

async::Task<Result<store::Mutation>> upload_removal(store::Store& store, std::string bucket,
                                                    std::string key, UploadId id,
                                                    std::vector<store::Mutation::Seen> seen) {
  const bool of_blocks = id == UploadId::of_blocks();
  const bool shared = store.coordinator() != nullptr;
  const std::string mark = rows::upload_parts_mark(bucket, key, id);
  const store::ScanRequest request = rows::with_prefix(
      of_blocks ? rows::blocks_prefix(bucket, key) : rows::parts_prefix(bucket, key, id),
      store::kScanRowsMax, rows::placement(bucket, key));
  for (;;) {
    store::Mutation mutation;
    mutation.placement = request.placement;
    mutation.seen = seen;
    if (shared) {
      // Read the marker before the parts, so that a later part makes the commit fail.
      CO_TRY_ASSIGN(std::optional<store::Row> row, co_await store.get(request.placement, mark));
      mutation.seen.push_back({mark, std::move(row)});
    }
    CO_TRY_ASSIGN(std::vector<store::Row> parts, co_await store.scan(request));
    for (store::Row& row : parts) {
      CO_TRY_ASSIGN(const PartRecord part, decode_part(row.value));
      if (part.blob) mutation.drops.push_back(*part.blob);
      mutation.deletes.push_back(std::move(row.key));
    }
    if (!of_blocks || parts.size() < request.rows_max) {
      mutation.deletes.push_back(rows::upload(bucket, key, id));
      if (shared) mutation.deletes.push_back(mark);
      co_return std::move(mutation);
    }
    // There may be more blocks than one commit can remove. A concurrent commit_blocks() sees from
    // the marker that some are gone.
    if (shared) mutation.puts.push_back({mark, std::to_string(store.next_stamp().value())});
    CO_TRY(co_await commit_without_event(store, std::move(mutation)));
  }
}

async::Task<Status> discard_blocks(store::Store& store, std::string bucket, std::string key,
                                   store::Mutation& mutation) {
  const UploadId id = UploadId::of_blocks();
  std::string name = rows::upload(bucket, key, id);
  CO_TRY_ASSIGN(std::optional<store::Row> row, co_await store.get(mutation.placement, name));
  const bool begun = row.has_value();
  mutation.seen.push_back({std::move(name), std::move(row)});
  if (!begun) co_return Status();
  CO_TRY_ASSIGN(store::Mutation removal,
                co_await upload_removal(store, std::move(bucket), std::move(key), id,
                                        std::move(mutation.seen)));
  mutation.seen = std::move(removal.seen);
  std::ranges::move(removal.deletes, std::back_inserter(mutation.deletes));
  std::ranges::copy(removal.drops, std::back_inserter(mutation.drops));
  co_return Status();
}

async::Task<Status> remove_all_uploads(store::Store& store, std::string bucket) {
  for (;;) {
    CO_TRY_ASSIGN(std::vector<NamedUpload> uploads, co_await some_uploads(store, bucket));
    if (uploads.empty()) co_return Status();
    for (NamedUpload& upload : uploads) {
      std::vector<store::Mutation::Seen> nothing;
      CO_TRY_ASSIGN(store::Mutation mutation,
                    co_await upload_removal(store, bucket, std::move(upload.key), upload.id,
                                            std::move(nothing)));
      CO_TRY(co_await commit_without_event(store, std::move(mutation)));
    }
  }
}

}  // namespace strata::object
