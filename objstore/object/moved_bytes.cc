// Packs the extents of a version into few blobs: small ones would wait in memory for the commit.
#include "objstore/object/moved_bytes.h"

#include <span>

#include "objstore/object/body_ingest.h"
#include "objstore/object/body_stream.h"

namespace strata::object {
namespace {

void turn_parts_into_extents(ObjectRecord& record) {
  record.marks.extents = true;
  record.parts = 0;
  record.part_checksum.reset();
  std::erase_if(record.checksums, [](const StoredChecksum& one) { return one.composite; });
  std::erase_if(record.segments, [](const Segment& part) { return part.size_bytes == 0; });
}

Result<encryption::Choice> choice_like(const std::string& stored) {
  TRY_ASSIGN(encryption::Envelope envelope, encryption::decode_envelope(stored));
  encryption::Choice choice;
  choice.method = envelope.method;
  choice.key_name = std::move(envelope.key_name);
  choice.key_text = std::move(envelope.key_text);
  choice.context = std::move(envelope.context);
  choice.bucket_key = envelope.bucket_key;
  return choice;
}

// Takes as many segments from `rest` as one blob holds, and adds those with bytes to `pack`.
std::span<Segment> take_pack(std::span<Segment>& rest, ObjectRecord& pack) {
  size_t count = 0;
  for (; count < rest.size(); ++count) {
    const Segment& segment = rest[count];
    if (!segment.blob) continue;
    if (pack.size_bytes != 0 && pack.size_bytes + segment.size_bytes > kPartBytesMax) break;
    pack.segments.push_back(segment);
    pack.size_bytes += segment.size_bytes;
  }
  return std::exchange(rest, rest.subspan(count)).first(count);
}

void refer_to_pack(std::span<Segment> segments, const IngestedBody& pack) {
  uint64_t first = 0;
  for (Segment& segment : segments) {
    if (!segment.blob) continue;
    segment.blob = pack.blob;
    segment.blob_bytes = pack.size_bytes;
    segment.first = first;
    first += segment.size_bytes;
  }
}

}  // namespace

async::Task<Result<std::vector<std::shared_ptr<store::BlobWriter>>>> move_bytes(
    ObjectStore::Impl& impl, const TreeName& from, const TreeName& to,
    std::optional<encryption::Choice> choice, ObjectRecord& record) {
  std::string& envelope = record.extras.encryption;
  CO_TRY_ASSIGN(
      const std::optional<crypto::Secret> old_key,
      co_await impl.vault.unlock(envelope, encryption::kNoCustomerKey, from.bucket, from.path));
  if (old_key && !choice) {
    CO_TRY_ASSIGN(choice, choice_like(envelope));
  }
  record.upload_id.reset();
  if (record.parts != 0) turn_parts_into_extents(record);
  IngestOptions plan;
  plan.placement = rows::placement(to.bucket, to.path);
  plan.md5 = false;
  CO_TRY_ASSIGN(plan.sealing,
                co_await object_sealing(impl.vault, choice, to.bucket, to.path, envelope));
  if (plan.sealing && record.marks.extents) {
    plan.sealing->form = encryption::Form::kPart;
    plan.sealing->random = &impl.vault.random();
  }
  std::vector<std::shared_ptr<store::BlobWriter>> writers;
  for (std::span<Segment> rest = record.segments; !rest.empty();) {
    ObjectRecord pack;
    pack.marks.extents = record.marks.extents;
    const std::span<Segment> packed = take_pack(rest, pack);
    if (pack.size_bytes == 0) break;
    BodyStream bytes(impl.store, impl.store.pin(), rows::placement(from.bucket, from.path), pack,
                     Extent{0, pack.size_bytes}, old_key);
    plan.size_bytes = plan.bytes_max = pack.size_bytes;
    CO_TRY_ASSIGN(IngestedBody taken, co_await ingest_body(impl.store, impl.md5s, plan, bytes));
    refer_to_pack(packed, taken);
    writers.push_back(std::move(taken.writer));
  }
  co_return std::move(writers);
}

}  // namespace strata::object
