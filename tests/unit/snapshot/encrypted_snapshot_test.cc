// Snapshots of encrypted volumes, and encrypted volumes of any snapshot.
#include <gtest/gtest.h>

#include "blockdev/volume/snapshot/uploads.h"
#include "common/base/digest/checksum.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::snapshot {
namespace {

using repository::kChunkBytes;

constexpr uint64_t kDiskSize = 6 * kChunkBytes;
const std::string kPlain = "these bytes are nobody's business";

class EncryptedSnapshot : public ::testing::Test, protected testing::SnapshotFixture {
 protected:
  void create(const std::string& name, bool encrypted = true) {
    volume::CreateOptions options;
    if (encrypted) options.data_key = data_keys().make("").value();
    ASSERT_TRUE(catalog().create(name, kDiskSize, options).ok());
  }
  void write(const std::string& volume, uint64_t offset, const std::string& text) {
    const auto lease = catalog().lease(volume).value();
    testing::BlockIo io(lease->device());
    ASSERT_EQ(io.write(offset, as_bytes(text)), 0);
  }
  std::string at(const ByteVector& bytes, uint64_t offset) {
    return to_string(Bytes(bytes).subspan(offset, kPlain.size()));
  }
  // Whether the plain text is in any stored chunk, or in the image of a volume.
  bool stored_in_the_clear() {
    const auto chunks = place().list("chunks/", "").value();
    for (const auto& object : chunks) {
      const ByteVector chunk = place().get(object.key, kChunkBytes).value();
      if (as_text(chunk).find(kPlain.substr(0, 16)) != std::string::npos) return true;
    }
    return false;
  }
  bool on_disk_in_the_clear(const std::string& volume) {
    const auto image = io::read_file(files_, catalog().show(volume)->image_path, kDiskSize).value();
    return as_text(image).find(kPlain.substr(0, 16)) != std::string::npos;
  }
  void hydrate() {
    while (hydrate_once().value()) {
    }
  }
  io::PosixFileSystem files_;
  io::SystemClock clock_;
};

TEST_F(EncryptedSnapshot, holds_encrypted_bytes_and_is_read_and_restored_in_the_clear) {
  create("db");
  write("db", 100, kPlain);
  write("db", 4 * kChunkBytes + 5000, kPlain);
  ASSERT_TRUE(snapshot("db", "one").ok());
  EXPECT_FALSE(stored_in_the_clear());
  EXPECT_EQ(place().count("chunks/"), 2U) << "what was never written is not stored";
  EXPECT_EQ(service().show("one", "own")->data_key, catalog().show("db")->data_key);
  const ByteVector bytes = volume_bytes("db");
  EXPECT_TRUE(snapshot_bytes("one") == bytes);
  ASSERT_TRUE(service().restore("one", "own", "copy").ok());
  EXPECT_TRUE(volume_bytes("copy") == bytes);
  EXPECT_EQ(catalog().show("copy")->data_key, catalog().show("db")->data_key);
  ASSERT_TRUE(keys().rotate(encryption::kVolumeKeyName).ok());
  close();
  open();
  EXPECT_TRUE(volume_bytes("copy") == bytes) << "after a rotation of the key and a restart";
  EXPECT_TRUE(snapshot_bytes("one") == bytes);
}

TEST_F(EncryptedSnapshot, stores_only_what_has_changed_since_the_last_one) {
  create("db");
  for (uint64_t chunk = 0; chunk < 5; ++chunk) write("db", chunk * kChunkBytes, kPlain);
  ASSERT_TRUE(snapshot("db", "one").ok());
  write("db", kChunkBytes, "other");
  ASSERT_TRUE(snapshot("db", "two").ok());
  EXPECT_EQ(service().show("two", "own")->new_bytes, kChunkBytes);
  EXPECT_EQ(service().diff("one", "two", "own")->size(), 1U);
  EXPECT_TRUE(snapshot_bytes("two") == volume_bytes("db"));
  ASSERT_TRUE(service().restore("two", "own", "copy").ok());
  write("copy", 3 * kChunkBytes, "other");
  ASSERT_TRUE(snapshot("copy", "three").ok());
  EXPECT_EQ(service().show("three", "own")->new_bytes, kChunkBytes) << "also of a restored volume";
  EXPECT_TRUE(snapshot_bytes("three") == volume_bytes("copy"));
}

TEST_F(EncryptedSnapshot, of_a_volume_in_the_clear_restored_as_an_encrypted_one_is_encrypted) {
  create("open", false);
  write("open", 100, kPlain);
  write("open", 4 * kChunkBytes + 5000, kPlain);
  ASSERT_TRUE(snapshot("open", "plain").ok());
  EXPECT_TRUE(stored_in_the_clear()) << "or the test proves nothing";
  const auto key = data_keys().make("").value();
  ASSERT_TRUE(service().restore("plain", "own", "db", {.data_key = key}).ok());
  EXPECT_EQ(catalog().show("db")->data_key, key);
  const ByteVector bytes = volume_bytes("open");
  {
    // One chunk is fetched because it is read, one because a part of it is written.
    const auto lease = catalog().lease("db").value();
    testing::BlockIo io(lease->device());
    std::string got(kPlain.size(), '?');
    ASSERT_EQ(io.read(100, std::as_writable_bytes(std::span(got))), 0);
    EXPECT_EQ(got, kPlain);
    ASSERT_EQ(io.write(4 * kChunkBytes, as_bytes("x")), 0);
  }
  EXPECT_FALSE(on_disk_in_the_clear("db"));
  EXPECT_EQ(at(volume_bytes("db"), 4 * kChunkBytes + 5000), kPlain);
  close();
  open();
  hydrate();
  EXPECT_FALSE(on_disk_in_the_clear("db"));
  ASSERT_TRUE(snapshot("db", "encrypted").ok());
  EXPECT_EQ(service().show("encrypted", "own")->data_key, key);
  ByteVector expected = bytes;
  expected[4 * kChunkBytes] = std::byte{'x'};
  EXPECT_TRUE(snapshot_bytes("encrypted") == expected);
  ASSERT_TRUE(service().remove("plain", "own").ok());
  ASSERT_TRUE(collect().ok());
  EXPECT_FALSE(stored_in_the_clear()) << "nothing of the old snapshot is in the new one";
  EXPECT_TRUE(snapshot_bytes("encrypted") == expected);
}

TEST_F(EncryptedSnapshot, is_taken_of_a_volume_that_is_still_being_encrypted) {
  create("open", false);
  for (uint64_t chunk = 0; chunk < 5; ++chunk) write("open", chunk * kChunkBytes + 7, kPlain);
  ASSERT_TRUE(snapshot("open", "plain").ok());
  const auto key = data_keys().make("").value();
  ASSERT_TRUE(service().restore("plain", "own", "db", {.data_key = key}).ok());
  write("db", 2 * kChunkBytes, "x");
  ASSERT_TRUE(snapshot("db", "soon").ok());
  EXPECT_TRUE(snapshot_bytes("soon") == volume_bytes("db"));
  write("db", 3 * kChunkBytes, "x");
  ASSERT_TRUE(snapshot("db", "later").ok());
  EXPECT_EQ(service().show("later", "own")->new_bytes, kChunkBytes);
  EXPECT_TRUE(snapshot_bytes("later") == volume_bytes("db"));
}

TEST_F(EncryptedSnapshot, a_copy_with_another_key_holds_the_same_bytes) {
  create("open", false);
  write("open", 100, kPlain);
  ASSERT_TRUE(snapshot("open", "plain").ok());
  const std::string id(32, 'c');
  const auto first = data_keys().make("mine").value();
  ASSERT_TRUE(finish(service().copy_encrypted("plain", "own", {"copy", id, first})).ok());
  const std::string other_id(32, 'd');
  const auto second = data_keys().make("other").value();
  ASSERT_TRUE(finish(service().copy_encrypted("copy", "own", {"again", other_id, second})).ok());
  EXPECT_TRUE(snapshot_bytes("copy") == snapshot_bytes("plain"));
  EXPECT_TRUE(snapshot_bytes("again") == snapshot_bytes("plain"));
  EXPECT_EQ(service().show("again", "own")->data_key->master, "other");
  ASSERT_TRUE(service().remove("plain", "own").ok());
  ASSERT_TRUE(collect().ok());
  EXPECT_FALSE(stored_in_the_clear());
  EXPECT_EQ(place().count("claims/"), 0U);
}

TEST_F(EncryptedSnapshot, is_neither_read_nor_restored_without_its_key) {
  create("db");
  write("db", 100, kPlain);
  ASSERT_TRUE(snapshot("db", "one").ok());
  close();
  ASSERT_TRUE(files_.remove_file(path("keys")).ok());
  open();
  EXPECT_EQ(service().lease("one").error().reason, crypto::kVolumeKeyReason);
  EXPECT_EQ(service().restore("one", "own", "copy").error().reason, crypto::kVolumeKeyReason);
  EXPECT_FALSE(catalog().show("copy").ok()) << "nothing is left of it";
  EXPECT_TRUE(finish(service().verify("one", "own")).ok()) << "its chunks are whole all the same";
}

TEST_F(EncryptedSnapshot, is_written_by_a_client_and_survives_a_restart_meanwhile) {
  const auto start = [this] {
    auto uploads = std::make_unique<SnapshotUploads>(
        SnapshotUploads::Deps{files_, clock_, path("uploads"), service()});
    EXPECT_TRUE(uploads->start().ok());
    return uploads;
  };
  auto uploads = start();
  const auto key = data_keys().make("").value();
  ASSERT_TRUE(
      uploads
          ->begin(
              {.name = "up", .id = std::string(32, 'a'), .size_bytes = kDiskSize, .data_key = key},
              "")
          .ok());
  ByteVector data(kChunkBytes);
  std::memcpy(&data[77], kPlain.data(), kPlain.size());
  const repository::ChunkId id = repository::chunk_id(data);
  const ByteVector zeroes(kChunkBytes);
  ASSERT_TRUE(uploads->put("up", 1, id, data).ok());
  ASSERT_TRUE(uploads->put("up", 3, repository::chunk_id(zeroes), zeroes).ok());
  uploads = start();
  ASSERT_TRUE(uploads->put("up", 4, id, data).ok());
  std::string hashes;
  for (const Bytes bytes : {Bytes(data), Bytes(zeroes), Bytes(data)}) {
    hashes += as_text(repository::chunk_id(bytes).hash);
  }
  EXPECT_EQ(uploads->complete("up", {.blocks = 3, .checksum = digest::sha256(as_bytes("no"))})
                .error()
                .reason,
            kUploadMismatch);
  ASSERT_TRUE(
      uploads->complete("up", {.blocks = 3, .checksum = digest::sha256(as_bytes(hashes))}).ok());
  EXPECT_FALSE(stored_in_the_clear());
  EXPECT_EQ(place().count("chunks/"), 2U) << "zeroes are not stored";
  const ByteVector bytes = snapshot_bytes("up");
  EXPECT_EQ(at(bytes, kChunkBytes + 77), kPlain);
  EXPECT_EQ(at(bytes, 4 * kChunkBytes + 77), kPlain);
  // One that begins as it is encrypted with the same key.
  ASSERT_TRUE(
      uploads->begin({.name = "more", .id = std::string(32, 'b'), .size_bytes = kDiskSize}, "up")
          .ok());
  ASSERT_TRUE(uploads->put("more", 0, id, data).ok());
  ASSERT_TRUE(uploads->complete("more", {.blocks = 1, .checksum = {}}).ok());
  EXPECT_EQ(service().show("more", "own")->data_key, key);
  EXPECT_EQ(at(snapshot_bytes("more"), 77), kPlain);
  EXPECT_EQ(at(snapshot_bytes("more"), kChunkBytes + 77), kPlain);
}

}  // namespace
}  // namespace strata::snapshot
