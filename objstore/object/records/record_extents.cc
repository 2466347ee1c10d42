// The binary encoding of extents, with prefix compression of block names.
#include "objstore/object/records/record_extents.h"

#include <algorithm>
#include <cstring>

#include "common/base/check.h"
#include "objstore/object/encryption/segments.h"
#include "objstore/object/records/types.h"

namespace strata::object {

namespace {

// Numbers on disk: never reused, never changed.
enum class Shape : uint8_t { kHole = 0, kWholeBlob = 1, kRunOfBlob = 2 };

Shape shape_of(const Segment& extent) {
  if (!extent.blob) return Shape::kHole;
  return extent.whole_bytes() == extent.size_bytes ? Shape::kWholeBlob : Shape::kRunOfBlob;
}

uint64_t stored_extent_bytes(uint64_t plain_bytes, bool sealed) {
  return sealed ? encryption::sealed_bytes(plain_bytes, encryption::Form::kPart) : plain_bytes;
}

size_t shared_bytes(std::string_view a, std::string_view b) {
  const auto [end, other] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  return static_cast<size_t>(end - a.begin());
}

void read_run(RecordReader& in, Shape shape, bool sealed, Segment& extent) {
  if (shape == Shape::kRunOfBlob) {
    extent.blob_bytes = in.varint(kPartBytesMax);
    extent.first = in.varint(kPartBytesMax);
    if (extent.size_bytes >= extent.blob_bytes ||
        extent.first > extent.blob_bytes - extent.size_bytes) {
      return in.fail();
    }
  }
  store::BlobRef blob;
  const std::string_view id = in.raw(blob.id.bytes.size());
  blob.in_index = in.boolean();
  if (!in.ok()) return;
  std::memcpy(blob.id.bytes.data(), id.data(), id.size());
  blob.size_bytes = stored_extent_bytes(extent.whole_bytes(), sealed);
  extent.blob = blob;
}

}  // namespace

void write_extents(RecordWriter& out, const std::vector<Segment>& extents, bool sealed) {
  CHECK(extents.size() <= kExtentsMax);
  out.varint(extents.size());
  std::string_view name;
  for (const Segment& extent : extents) {
    const Shape shape = shape_of(extent);
    out.varint(extent.size_bytes);
    out.u8(static_cast<uint8_t>(shape));
    if (shape == Shape::kRunOfBlob) {
      out.varint(extent.blob_bytes);
      out.varint(extent.first);
    }
    if (extent.blob) {
      CHECK(extent.blob->size_bytes == stored_extent_bytes(extent.whole_bytes(), sealed));
      out.raw(as_text(extent.blob->id.bytes));
      out.boolean(extent.blob->in_index);
    }
    // Block names usually share a prefix.
    const size_t shared = shared_bytes(name, extent.name);
    out.varint(shared);
    out.text(std::string_view(extent.name).substr(shared));
    name = extent.name;
  }
}

std::vector<Segment> read_extents(RecordReader& in, uint64_t size_bytes, bool sealed) {
  const uint64_t count = in.varint(kExtentsMax);
  std::vector<Segment> extents;
  extents.reserve(in.ok() ? count : 0);
  uint64_t bytes = 0;
  std::string name;
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    Segment& extent = extents.emplace_back();
    extent.size_bytes = in.varint(kObjectBytesMax);
    const uint8_t shape = in.u8();
    if (shape > static_cast<uint8_t>(Shape::kRunOfBlob) || extent.size_bytes == 0) in.fail();
    if (in.ok() && shape != 0) read_run(in, static_cast<Shape>(shape), sealed, extent);
    const uint64_t shared = in.varint(name.size());
    const std::string_view rest =
        in.text(kBlockNameBytesMax - std::min(shared, kBlockNameBytesMax));
    const std::string_view before = std::string_view(name).substr(shared);
    // Reject non-canonical encodings.
    if (!rest.empty() && !before.empty() && rest.front() == before.front()) in.fail();
    name.resize(shared);
    name += rest;
    extent.name = name;
    bytes += extent.size_bytes;
  }
  if (bytes != size_bytes) in.fail();
  if (!in.ok()) extents.clear();
  return extents;
}

}  // namespace strata::object
