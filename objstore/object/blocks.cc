// Block lists: stages named blocks and commits a list of them as an object.
#include "objstore/object/blocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/body_ingest.h"
#include "objstore/object/checksums.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/ignore_settings.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/parents.h"
#include "objstore/object/parts.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"
#include "objstore/object/upload_removal.h"

namespace strata::object {

namespace {

Error invalid_block(std::string_view why) {
  return Error(Code::kInvalidArgument, reason::kInvalidPart, std::string(why));
}

// The upload of a key's blocks names the generation that they extend, if any, in its Azure-only
// extra. So no other write has to look for blocks to discard.
std::optional<uint64_t> extended_by(const UploadRecord& upload) {
  return parse_u64(upload.extras.azure);
}

void set_extended(UploadRecord& upload, const ObjectRecord& version) {
  upload.extras.azure = std::to_string(version.stamp.value());
}

bool is_void(const std::optional<UploadRecord>& upload, const MaybeRecord& current) {
  const std::optional<uint64_t> extended = upload ? extended_by(*upload) : std::nullopt;
  return extended && (!is_object(current) || current->stamp.value() != *extended);
}

// A key's uncommitted blocks: their rows and their encryption.
struct UncommittedBlocks {
  std::optional<UploadRecord> begun;
  std::string encryption;
  std::map<std::string, PartRecord, std::less<>> blocks;
  std::vector<std::string> rows;
};

struct BlockOps {
  ObjectStore::Impl& impl;

  async::Task<Result<std::optional<UploadRecord>>> read_begun(std::string bucket, std::string key,
                                                              store::Mutation* change) {
    std::string row_key = rows::upload(bucket, key, UploadId::of_blocks());
    std::string placement = rows::placement(bucket, key);
    CO_TRY_ASSIGN(const std::optional<store::Row> row,
                  co_await impl.read_row(std::move(placement), std::move(row_key), change));
    if (!row) co_return std::optional<UploadRecord>();
    CO_TRY_ASSIGN(UploadRecord record, decode_upload(row->value));
    co_return std::optional<UploadRecord>(std::move(record));
  }

  async::Task<Status> discard_extension(const std::string& bucket, const std::string& key,
                                        uint64_t generation) {
    store::Mutation mutation;
    mutation.placement = rows::placement(bucket, key);
    const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                  co_await impl.buckets.lock_bucket(bucket, key));
    CO_TRY_ASSIGN(const std::optional<UploadRecord> begun,
                  co_await read_begun(bucket, key, &mutation));
    if (!begun || extended_by(*begun).value_or(generation) != generation) co_return Status();
    const UploadId id = UploadId::of_blocks();
    CO_TRY_ASSIGN(store::Mutation removal,
                  co_await upload_removal(impl.store, bucket, key, id, std::move(mutation.seen)));
    co_return co_await impl.buckets.commit(locked, std::move(removal), kNoChange);
  }

  // Like read_begun, but first discards blocks that are void.
  async::Task<Result<std::optional<UploadRecord>>> read_valid(const std::string& bucket,
                                                              const std::string& key) {
    CO_TRY_ASSIGN(std::optional<UploadRecord> begun, co_await read_begun(bucket, key, nullptr));
    if (!begun || !extended_by(*begun)) co_return std::move(begun);
    CO_TRY_ASSIGN(const MaybeRecord current, co_await impl.read_current(bucket, key));
    if (!is_void(begun, current)) co_return std::move(begun);
    CO_TRY(co_await discard_extension(bucket, key, *extended_by(*begun)));
    co_return co_await read_begun(bucket, key, nullptr);
  }

  // Returns the encryption of the key's staged blocks, or the requested one. The first block
  // records it before its data arrives, so that concurrent blocks are encrypted alike.
  async::Task<Result<std::string>> encryption_of(const PutBlockRequest& request) {
    CO_TRY_ASSIGN(const std::optional<UploadRecord> begun,
                  co_await read_valid(request.bucket, request.key));
    if (begun) co_return begun->extras.encryption;
    if (!request.encryption) co_return std::string();
    store::Mutation mutation;
    mutation.placement = rows::placement(request.bucket, request.key);
    const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                  co_await impl.buckets.lock_bucket(request.bucket, request.key));
    CO_TRY_ASSIGN(const std::optional<UploadRecord> other,
                  co_await read_begun(request.bucket, request.key, &mutation));
    if (other) co_return other->extras.encryption;
    CO_TRY_ASSIGN(const MaybeRecord current,
                  co_await impl.read_current(request.bucket, request.key, &mutation));
    UploadRecord record;
    record.started = impl.clock.wall_now();
    if (is_object(current) && current->marks.extents && !current->extras.encryption.empty()) {
      record.extras.encryption = current->extras.encryption;
    } else {
      CO_TRY_ASSIGN(encryption::Vault::Protection protection,
                    co_await impl.vault.protect(*request.encryption, request.bucket, request.key));
      record.extras.encryption = std::move(protection.envelope);
    }
    mutation.puts.push_back(
        {rows::upload(request.bucket, request.key, UploadId::of_blocks()), encode(record)});
    CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), kNoChange));
    co_return record.extras.encryption;
  }

  // Makes another server retry a change for which it has already read the key's blocks.
  void mark_changed(const std::string& bucket, const std::string& key, store::Mutation& mutation) {
    if (impl.store.coordinator() == nullptr) return;
    mutation.puts.push_back({rows::upload_parts_mark(bucket, key, UploadId::of_blocks()),
                             fmt::format("{:016x}", impl.random_u64())});
  }

  async::Task<Result<PartInfo>> store_block(const PutBlockRequest& request,
                                            const std::string& encryption, PartRecord& record,
                                            const std::shared_ptr<store::BlobWriter>& writer) {
    store::Mutation mutation;
    mutation.placement = rows::placement(request.bucket, request.key);
    const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                  co_await impl.buckets.lock_bucket(request.bucket, request.key));
    CO_TRY_ASSIGN(const MaybeRecord current,
                  co_await impl.read_current(request.bucket, request.key, &mutation));
    Extras nobodys;
    CO_TRY(check_replacement(request.conditions, current, request.key, nobodys));
    if (request.extends_current && !is_object(current)) co_return no_such_key(request.key);
    CO_TRY_ASSIGN(std::optional<UploadRecord> begun,
                  co_await read_begun(request.bucket, request.key, &mutation));
    if (begun && (begun->extras.encryption != encryption || is_void(begun, current))) {
      CO_TRY(co_await impl.check_seen(mutation));
      co_return Error(Code::kBusy, "the object was committed while the block came; send it again");
    }
    if (!begun || (request.extends_current && !extended_by(*begun))) {
      begun.emplace();
      begun->started = impl.clock.wall_now();
      if (request.extends_current) set_extended(*begun, *current);
      begun->extras.encryption = encryption;
      mutation.puts.push_back(
          {rows::upload(request.bucket, request.key, UploadId::of_blocks()), encode(*begun)});
    }
    std::string row_key = rows::block(request.bucket, request.key, request.name);
    std::string placement = mutation.placement;
    CO_TRY_ASSIGN(const std::optional<store::Row> before,
                  co_await impl.read_row(std::move(placement), row_key, &mutation));
    if (before) {
      CO_TRY_ASSIGN(const PartRecord replaced, decode_part(before->value));
      if (replaced.blob) mutation.drops.push_back(*replaced.blob);
    } else {
      CO_TRY(co_await check_name(request, mutation.placement));
    }
    record.modified = impl.clock.wall_now();
    mutation.puts.push_back({std::move(row_key), encode(record)});
    mark_changed(request.bucket, request.key, mutation);
    if (writer) mutation.adopts.push_back(writer);
    CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), kNoChange));
    co_return part_info(1, record);
  }

  // All block names of a key must have the same length.
  async::Task<Status> check_name(const PutBlockRequest& request, std::string placement) {
    store::ScanRequest scan = rows::with_prefix(rows::blocks_prefix(request.bucket, request.key), 1,
                                                std::move(placement));
    const size_t head = scan.from.size();
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await impl.store.scan(std::move(scan)));
    if (!found.empty() && found.front().key.size() - head != request.name.size()) {
      co_return invalid_block("the names of an object's blocks are of one length");
    }
    co_return Status();
  }

  async::Task<Result<UncommittedBlocks>> read_uncommitted(const std::string& bucket,
                                                          const std::string& key,
                                                          store::Mutation* change) {
    UncommittedBlocks uncommitted;
    CO_TRY_ASSIGN(const std::optional<UploadRecord> begun,
                  co_await read_begun(bucket, key, change));
    if (!begun) co_return std::move(uncommitted);
    uncommitted.begun = begun;
    uncommitted.encryption = begun->extras.encryption;
    if (change != nullptr && impl.store.coordinator() != nullptr) {
      std::string mark = rows::upload_parts_mark(bucket, key, UploadId::of_blocks());
      std::string placement = rows::placement(bucket, key);
      CO_TRY(co_await impl.read_row(std::move(placement), mark, change));
      uncommitted.rows.push_back(std::move(mark));
    }
    const std::string head = rows::blocks_prefix(bucket, key);
    store::ScanRequest scan =
        rows::with_prefix(head, store::kScanRowsMax, rows::placement(bucket, key));
    for (bool more = true; more;) {
      CO_TRY_ASSIGN(std::vector<store::Row> found, co_await impl.store.scan(scan));
      more = found.size() == store::kScanRowsMax;
      if (more) scan.from = found.back().key + '\0';
      for (store::Row& row : found) {
        CO_TRY_ASSIGN(PartRecord part, decode_part(row.value));
        uncommitted.blocks.emplace(row.key.substr(head.size()), std::move(part));
        uncommitted.rows.push_back(std::move(row.key));
      }
      if (uncommitted.blocks.size() > kUncommittedBlocksMax) {
        co_return Error(Code::kConflict, reason::kTooManyBlocks,
                        fmt::format("the object has more than {} blocks that are not committed",
                                    kUncommittedBlocksMax));
      }
    }
    co_return std::move(uncommitted);
  }

  async::Task<Result<ObjectInfo>> commit(const CommitBlocksRequest& request);
};

Segment extent_of(const std::string& name, const PartRecord& part) {
  Segment extent;
  extent.size_bytes = part.size_bytes;
  extent.blob = part.blob;
  extent.name = name;
  return extent;
}

// The ETag changes with the content, but is not its MD5: the data was never read in order.
std::string composed_etag(const ObjectRecord& record) {
  const std::unique_ptr<digest::Hasher> md5 = digest::make_md5();
  for (const Segment& extent : record.segments) {
    if (extent.blob) md5->update(Bytes(extent.blob->id.bytes));
  }
  return fmt::format("{}-{}", codec::to_hex(std::string_view(md5->finish())),
                     std::max<size_t>(record.segments.size(), 1));
}

// The requested blocks in order, chosen from the uncommitted and committed ones.
struct Choice {
  const CommitBlocksRequest& request;
  const UncommittedBlocks& uncommitted;
  const MaybeRecord& current;
  std::vector<const PartRecord*> used{};
  bool reuses = false;  // bytes of the current version

  // The current version, which may have been uploaded as a whole, as extents.
  Status begin_with_current(ObjectRecord& record) {
    if (!is_object(current)) return no_such_key(request.key);
    if (!current->marks.extents && !current->extras.encryption.empty()) {
      return Error(Code::kConflict, reason::kNotComposed,
                   "an encrypted object that was uploaded as a whole does not grow");
    }
    for (const Segment& segment : current->segments) {
      if (segment.size_bytes == 0) continue;
      Segment& extent = record.segments.emplace_back(segment);
      extent.part_number = 0;
      extent.checksum.clear();
    }
    record.size_bytes = current->size_bytes;
    reuses = !record.segments.empty();
    return {};
  }

  Status into(ObjectRecord& record) {
    if (request.append_to_current) TRY(begin_with_current(record));
    std::map<std::string_view, const Segment*> committed;
    if (is_object(current) && current->marks.extents) {
      for (const Segment& extent : current->segments) {
        if (!extent.name.empty()) committed.emplace(extent.name, &extent);
      }
    }
    record.segments.reserve(record.segments.size() + request.blocks.size());
    const bool usable = !is_void(uncommitted.begun, current);
    for (const BlockChoice& block : request.blocks) {
      const auto found = uncommitted.blocks.find(block.name);
      const auto older = committed.find(block.name);
      const bool is_new =
          usable && found != uncommitted.blocks.end() && block.source != BlockSource::kCommitted;
      const bool is_old = older != committed.end() && block.source != BlockSource::kUncommitted;
      if (!is_new && !is_old) return invalid_block("The specified block list is invalid.");
      if (is_new) {
        used.push_back(&found->second);
        record.segments.push_back(extent_of(block.name, found->second));
      } else {
        reuses = true;
        record.segments.push_back(*older->second);
      }
      record.size_bytes += record.segments.back().size_bytes;
      if (record.size_bytes > kObjectBytesMax) return entity_too_large(kObjectBytesMax);
    }
    return {};
  }
};

// A version that only grows is not deleted, so soft delete keeps no shorter one.
BucketInfo bucket_for_commit(const CommitBlocksRequest& request, BucketInfo bucket) {
  if (request.append_to_current && versioning_of(bucket) == Versioning::kNever) {
    ignore_settings(bucket, {BucketSetting::kSoftDelete});
  }
  return bucket;
}

async::Task<Result<ObjectInfo>> BlockOps::commit(const CommitBlocksRequest& request) {
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(request.bucket, request.key));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await impl.read_current(request.bucket, request.key, &mutation));
  CO_TRY_ASSIGN(UncommittedBlocks uncommitted,
                co_await read_uncommitted(request.bucket, request.key, &mutation));
  ObjectRecord record;
  record.marks.extents = true;
  record.attributes = request.attributes;
  record.extras = request.extras;
  CO_TRY(check_replacement(request.conditions, current, request.key, record.extras));
  Choice choice{request, uncommitted, current};
  const Status chosen = choice.into(record);
  if (!chosen.ok()) {
    CO_TRY(co_await impl.check_seen(mutation));
    co_return chosen.error();
  }
  record.extras.encryption = uncommitted.encryption;
  if (choice.reuses) {
    if (impl.needs_restore(request.bucket, *current)) co_return offline_error(current->attributes);
    if (!choice.used.empty() && current->extras.encryption != uncommitted.encryption) {
      co_return Error(Code::kConflict, "old and new blocks are encrypted in different ways");
    }
    record.extras.encryption = current->extras.encryption;
    record.marks.shares_blobs = true;
  }
  record.etag = composed_etag(record);
  record.checksums = request.checksums;
  CO_TRY(apply_lock(locked.info, impl.clock.wall_now(), record.extras));
  if (const Hierarchy* const rules = request.conditions.hierarchy.get()) {
    CO_TRY(co_await check_hierarchy(impl, *rules, request.bucket, request.key, current, record));
  }
  std::sort(choice.used.begin(), choice.used.end());
  choice.used.erase(std::unique(choice.used.begin(), choice.used.end()), choice.used.end());
  const bool keeps = request.keeps_unlisted && !is_void(uncommitted.begun, current) &&
                     choice.used.size() < uncommitted.blocks.size();
  std::vector<std::string> spent_rows;
  for (const auto& [name, part] : uncommitted.blocks) {
    const bool used = std::binary_search(choice.used.begin(), choice.used.end(), &part);
    if (keeps && used) spent_rows.push_back(rows::block(request.bucket, request.key, name));
    if (!keeps && !used && part.blob) mutation.drops.push_back(*part.blob);
  }
  const BucketInfo bucket = bucket_for_commit(request, locked.info);
  CO_TRY(co_await impl.make_current(bucket, request.key, current, record, mutation));
  if (keeps) {
    if (extended_by(*uncommitted.begun)) {
      set_extended(*uncommitted.begun, record);
      mutation.puts.push_back({rows::upload(request.bucket, request.key, UploadId::of_blocks()),
                               encode(*uncommitted.begun)});
    }
    mark_changed(request.bucket, request.key, mutation);
  } else if (uncommitted.begun) {
    spent_rows = std::move(uncommitted.rows);
    spent_rows.push_back(rows::upload(request.bucket, request.key, UploadId::of_blocks()));
  }
  mutation.deletes.insert(mutation.deletes.end(), std::make_move_iterator(spent_rows.begin()),
                          std::make_move_iterator(spent_rows.end()));
  const Change made{{EventKind::kComplete, request.cause}, request.key, &record, &current};
  CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), made));
  co_return record.take_info(request.key);
}

}  // namespace

async::Task<Status> carry_extension(ObjectStore::Impl& impl, const std::string& bucket,
                                    const std::string& key, const ObjectRecord& current,
                                    const ObjectRecord& next, store::Mutation& mutation) {
  BlockOps ops{impl};
  CO_TRY_ASSIGN(std::optional<UploadRecord> begun, co_await ops.read_begun(bucket, key, &mutation));
  if (!begun || extended_by(*begun) != current.stamp.value()) co_return Status();
  set_extended(*begun, next);
  mutation.puts.push_back({rows::upload(bucket, key, UploadId::of_blocks()), encode(*begun)});
  co_return Status();
}

ComposedObjects::ComposedObjects(ObjectStore& store) : impl_(*store.impl_) {}

async::Task<Result<PartInfo>> ComposedObjects::put_block(PutBlockRequest request,
                                                         async::ByteSource& body) {
  CO_TRY(check_names(request.bucket, request.key));
  if (request.name.empty() || request.name.size() > kBlockNameBytesMax) {
    co_return invalid_block(fmt::format("a block's name has 1 to {} bytes", kBlockNameBytesMax));
  }
  CO_TRY(co_await impl_.buckets.find(request.bucket));
  CO_TRY(co_await impl_.check_conditions_early(request.bucket, request.key, request.conditions));
  BlockOps ops{impl_};
  const auto agree = [&] { return ops.encryption_of(request); };
  CO_TRY_ASSIGN(const std::string encryption, co_await records::retry_on_race(agree));
  IngestOptions plan;
  plan.placement = rows::placement(request.bucket, request.key);
  plan.size_bytes = request.size_bytes;
  plan.bytes_max = kPartBytesMax;
  CO_TRY_ASSIGN(const std::optional<crypto::Secret> data_key,
                co_await impl_.vault.unlock(encryption, encryption::kNoCustomerKey, request.bucket,
                                            request.key));
  if (data_key) {
    plan.sealing = Sealing{*data_key, encryption::Form::kPart, &impl_.vault.random(), true};
  }
  CO_TRY_ASSIGN(IngestedBody taken,
                co_await ingest_body(impl_.store, impl_.md5s, std::move(plan), body));
  if (!taken.blob) co_return invalid_block("a block is not empty");
  PartRecord record;
  record.size_bytes = taken.size_bytes;
  record.md5 = std::move(taken.md5);
  record.blob = taken.blob;
  record.sealed = data_key.has_value();
  const std::shared_ptr<store::BlobWriter> writer = std::move(taken.writer);
  const auto attempt = [&] { return ops.store_block(request, encryption, record, writer); };
  Result<PartInfo> stored = co_await records::retry_on_race(attempt);
  co_return std::move(stored);
}

async::Task<Result<ObjectInfo>> ComposedObjects::commit_blocks(CommitBlocksRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  CO_TRY(check_attributes(request.attributes));
  CO_TRY(check_extras(request.extras));
  CO_TRY(check_checksums(request.checksums));
  if (request.blocks.size() > kExtentsMax) {
    co_return Error(Code::kInvalidArgument, reason::kTooManyBlocks,
                    fmt::format("an object has at most {} blocks", kExtentsMax));
  }
  BlockOps ops{impl_};
  const auto attempt = [&] { return ops.commit(request); };
  Result<ObjectInfo> done =
      co_await retry_with_parents(impl_, request.bucket, request.key, request.conditions, attempt);
  co_return std::move(done);
}

async::Task<Status> ComposedObjects::discard_extension(std::string bucket, std::string key,
                                                       uint64_t generation) {
  CO_TRY(check_names(bucket, key));
  BlockOps ops{impl_};
  const auto attempt = [&] { return ops.discard_extension(bucket, key, generation); };
  co_return co_await records::retry_on_race(attempt);
}

async::Task<Result<BlockLists>> ComposedObjects::list_blocks(VersionName name) {
  BlockOps ops{impl_};
  BlockLists lists;
  std::optional<UploadRecord> begun;
  CO_TRY(check_names(name.bucket, name.key));
  if (!name.version_id) {
    CO_TRY_ASSIGN(const UncommittedBlocks uncommitted,
                  co_await ops.read_uncommitted(name.bucket, name.key, nullptr));
    begun = uncommitted.begun;
    lists.uncommitted.reserve(uncommitted.blocks.size());
    for (const auto& [block, part] : uncommitted.blocks) {
      lists.uncommitted.push_back({block, part.size_bytes});
    }
  }
  Result<MaybeRecord> found = co_await impl_.named_version(name.bucket, name.key, name.version_id);
  const bool there = found.ok() && is_object(*found);
  if (!there) {
    if (!found.ok() && found.error().reason != reason::kNoSuchKey) co_return found.error();
    if (lists.uncommitted.empty() || is_void(begun, MaybeRecord())) co_return no_such_key(name.key);
    co_return std::move(lists);
  }
  if (is_void(begun, *found)) lists.uncommitted.clear();
  ObjectRecord& record = **found;
  for (const Segment& extent : record.segments) {
    if (!extent.name.empty()) lists.committed.push_back({extent.name, extent.size_bytes});
  }
  lists.object = record.take_info(name.key);
  co_return std::move(lists);
}

}  // namespace strata::object
