#include "blockdev/volume/snapshot/repository/manifest.h"

#include <gtest/gtest.h>

#include "common/base/zeros.h"

namespace strata::repository {
namespace {

ChunkId some_id(uint8_t fill) {
  ChunkId id;
  id.hash.fill(std::byte{fill});
  return id;
}

Manifest some_manifest() {
  Manifest out;
  out.name = "db-1";
  out.id = "000102030405060708090a0b0c0d0e0f";
  out.volume_name = "db";
  out.volume_id = "f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff";
  out.size_bytes = 4 * kChunkBytes + 4096;
  out.created_ms = 1'764'000'000'000;
  out.new_bytes = 2 * kChunkBytes;
  out.chunks = {{1, some_id(0x11)}, {4, some_id(0x44)}};
  return out;
}

TEST(Manifest, decodes_to_what_was_encoded) {
  Manifest manifest = some_manifest();
  const auto plain = decode_manifest(encode_manifest(manifest));
  ASSERT_TRUE(plain.ok()) << plain.error().message;
  EXPECT_EQ(*plain, manifest);
  manifest.parent_id = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
  manifest.chunks.clear();
  EXPECT_EQ(decode_manifest(encode_manifest(manifest)).value(), manifest);
}

Manifest encrypted_manifest() {
  Manifest out = some_manifest();
  out.data_key = crypto::SealedKey{.master = "aws/ebs", .generation = "0011223344556677"};
  out.data_key->sealed.fill(std::byte{9});
  return out;
}

TEST(Manifest, only_one_with_a_data_key_has_version_2) {
  EXPECT_EQ(encode_manifest(some_manifest())[8], std::byte{1});
  const ByteVector encoded = encode_manifest(encrypted_manifest());
  EXPECT_EQ(encoded[8], std::byte{2});
  EXPECT_EQ(decode_manifest(encoded).value(), encrypted_manifest());
}

void flips_and_cuts_are_refused(const Manifest& manifest) {
  const ByteVector good = encode_manifest(manifest);
  for (size_t at = 0; at < good.size(); ++at) {
    ByteVector bad = good;
    bad[at] ^= std::byte{0x10};
    EXPECT_FALSE(decode_manifest(bad).ok()) << at;
    EXPECT_FALSE(decode_manifest(Bytes(good).first(at)).ok()) << at;
  }
}

TEST(Manifest, every_flipped_bit_and_every_cut_is_refused) {
  flips_and_cuts_are_refused(some_manifest());
  flips_and_cuts_are_refused(encrypted_manifest());
}

TEST(Manifest, only_a_size_within_a_block_needs_the_later_versions) {
  int version = 1;
  for (const uint64_t more : {0U, 512U}) {
    for (Manifest manifest : {some_manifest(), encrypted_manifest()}) {
      manifest.size_bytes += more;
      const ByteVector file = encode_manifest(manifest);
      EXPECT_EQ(std::to_integer<int>(file[8]), version++);
      EXPECT_EQ(decode_manifest(file).value(), manifest);
    }
  }
}

TEST(Manifest, a_newer_version_is_unsupported_and_not_corrupt) {
  ByteVector newer = encode_manifest(some_manifest());
  newer[8] = std::byte{kManifestVersion + 1};
  EXPECT_EQ(decode_manifest(newer).error().code, Code::kUnsupported);
}

TEST(Manifest, chunks_out_of_order_or_past_the_end_are_refused) {
  Manifest manifest = some_manifest();
  std::swap(manifest.chunks[0], manifest.chunks[1]);
  EXPECT_EQ(decode_manifest(encode_manifest(manifest)).error().code, Code::kCorrupt);
  manifest = some_manifest();
  manifest.chunks[1].index = 5;
  EXPECT_EQ(decode_manifest(encode_manifest(manifest)).error().code, Code::kCorrupt);
}

TEST(Manifest, finds_chunks_by_their_index_and_none_for_zeroes) {
  const Manifest manifest = some_manifest();
  ASSERT_NE(manifest.find(4), nullptr);
  EXPECT_EQ(*manifest.find(4), some_id(0x44));
  EXPECT_EQ(manifest.find(0), nullptr);
  EXPECT_EQ(manifest.find(2), nullptr);
}

TEST(Manifest, changed_ranges_join_neighbours_and_end_with_the_greater_volume) {
  Manifest from = some_manifest();
  Manifest to = from;
  EXPECT_TRUE(changed_ranges(from, to).empty());
  to.chunks = {{0, some_id(1)}, {1, some_id(2)}, {3, some_id(3)}};
  const std::vector<ChangedRange> wanted = {{0, 2 * kChunkBytes},
                                            {3 * kChunkBytes, kChunkBytes + 4096}};
  EXPECT_EQ(changed_ranges(from, to), wanted);
  EXPECT_EQ(changed_ranges(to, from), wanted);
}

TEST(Manifest, names_are_checked) {
  EXPECT_TRUE(check_snapshot_name("db-2026.11_1").ok());
  for (const char* bad : {"", "-a", "a/b", "a b", "..", "snap:x"}) {
    EXPECT_FALSE(check_snapshot_name(bad).ok()) << bad;
  }
  EXPECT_FALSE(check_snapshot_name(std::string(kSnapshotNameBytesMax + 1, 'a')).ok());
}

// Stored chunks are found by it. From `head -c 524288 /dev/zero | sha256sum`.
TEST(Chunk, is_named_by_its_sha256) {
  EXPECT_EQ(chunk_id(ByteVector(kChunkBytes)).to_hex(),
            "07854d2fef297a06ba81685e660c332de36d5d18d546927d30daad6d7fda1541");
}

TEST(Chunk, ids_are_64_lower_case_digits_and_nothing_else) {
  const ByteVector bytes(kChunkBytes, std::byte{5});
  const ChunkId id = chunk_id(bytes);
  EXPECT_EQ(parse_chunk_id(id.to_hex()), id);
  EXPECT_FALSE(parse_chunk_id(id.to_hex() + "0").has_value());
  EXPECT_FALSE(parse_chunk_id(std::string(64, 'A')).has_value());
  EXPECT_FALSE(is_zero(bytes));
  EXPECT_TRUE(is_zero(ByteVector(kChunkBytes)));
  ByteVector last(kChunkBytes);
  last.back() = std::byte{1};
  EXPECT_FALSE(is_zero(last));
}

}  // namespace
}  // namespace strata::repository
