// Encrypted volumes of a catalogue: what is on disk, and what happens without their key.
#include <gtest/gtest.h>

#include <algorithm>

#include "blockdev/volume/catalog.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/object/encryption/volume_keys.h"
#include "tests/support/block_io.h"
#include "tests/support/fake_devices.h"
#include "tests/support/temp_folder.h"

namespace strata::volume {
namespace {

constexpr std::string_view kPlain = "these bytes are nobody's business";
constexpr uint64_t kVolumeSize = 4 * kMiB;

class EncryptedVolume : public ::testing::Test {
 protected:
  EncryptedVolume() { open(); }
  void open() {
    catalog_.reset();
    keys_ = encryption::KeyRing::open(files_, folder_ / "keys", clock_, random_).value();
    data_keys_ = std::make_unique<encryption::VolumeKeys>(*keys_, random_);
    catalog_ =
        Catalog::open(files_, folder_ / "volumes", clock_, random_, {.data_keys = data_keys_.get()})
            .value();
  }
  Result<VolumeInfo> create(const std::string& name, CreateOptions options = {}) {
    TRY_ASSIGN(options.data_key, data_keys_->make(""));
    return catalog_->create(name, kVolumeSize, options);
  }
  void write(const std::string& name, uint64_t offset, std::string_view text) {
    const auto lease = catalog_->lease(name).value();
    testing::BlockIo io(lease->device());
    ASSERT_EQ(io.write(offset, as_bytes(text), true), 0);
  }
  std::string read(const std::string& name, uint64_t offset, size_t length) {
    const auto lease = catalog_->lease(name).value();
    testing::BlockIo io(lease->device());
    std::string out(length, '?');
    EXPECT_EQ(io.read(offset, std::as_writable_bytes(std::span(out))), 0);
    return out;
  }
  std::string image(const std::string& name) {
    return to_string(io::read_file(files_, catalog_->show(name)->image_path, kVolumeSize).value());
  }

  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  io::SystemClock clock_;
  SystemRandom random_;
  std::unique_ptr<encryption::KeyRing> keys_;
  std::unique_ptr<encryption::VolumeKeys> data_keys_;
  std::unique_ptr<Catalog> catalog_;
};

TEST_F(EncryptedVolume, holds_no_plain_bytes_on_disk_and_gives_them_to_its_clients) {
  ASSERT_TRUE(create("db").ok());
  ASSERT_TRUE(catalog_->create("open", kVolumeSize).ok());
  EXPECT_EQ(catalog_->show("db")->data_key->master, encryption::kVolumeKeyName);
  for (const char* name : {"db", "open"}) {
    write(name, 4000, kPlain);
    EXPECT_EQ(read(name, 4000, kPlain.size()), kPlain);
    EXPECT_EQ(read(name, 4000 + kPlain.size(), 3), std::string(3, '\0'));
  }
  EXPECT_EQ(image("db").find(kPlain.substr(0, 16)), std::string::npos);
  EXPECT_NE(image("open").find(kPlain), std::string::npos) << "or the test proves nothing";
  open();
  EXPECT_EQ(read("db", 4000, kPlain.size()), kPlain) << "after a restart";
}

TEST_F(EncryptedVolume, stays_readable_after_its_master_key_was_rotated) {
  ASSERT_TRUE(create("db").ok());
  write("db", 0, kPlain);
  ASSERT_TRUE(keys_->rotate(encryption::kVolumeKeyName).ok());
  ASSERT_TRUE(create("newer").ok());
  open();
  EXPECT_EQ(read("db", 0, kPlain.size()), kPlain);
  EXPECT_NE(catalog_->show("newer")->data_key->generation,
            catalog_->show("db")->data_key->generation);
}

TEST_F(EncryptedVolume, is_not_served_without_its_key_and_the_error_says_which) {
  ASSERT_TRUE(create("db").ok());
  ASSERT_TRUE(catalog_->create("open", kVolumeSize).ok());
  const std::string generation = catalog_->show("db")->data_key->generation;
  const ByteVector kept = io::read_file(files_, folder_ / "keys", kMiB).value();
  ASSERT_TRUE(files_.remove_file(folder_ / "keys").ok());
  open();
  const auto lease = catalog_->lease("db");
  ASSERT_FALSE(lease.ok());
  EXPECT_EQ(lease.error().reason, crypto::kVolumeKeyReason);
  EXPECT_NE(lease.error().message.find("'db'"), std::string::npos) << lease.error().message;
  EXPECT_NE(lease.error().message.find(generation), std::string::npos) << lease.error().message;
  EXPECT_TRUE(catalog_->lease("open").ok());
  ASSERT_TRUE(io::write_file_atomic(files_, folder_ / "keys", kept).ok());
  open();
  EXPECT_TRUE(catalog_->lease("db").ok()) << "the key file is back";
}

TEST_F(EncryptedVolume, a_key_that_was_changed_opens_nothing) {
  const auto made = data_keys_->make("").value();
  ASSERT_TRUE(data_keys_->open(made).ok());
  for (size_t i = 0; i < made.sealed.size(); ++i) {
    crypto::SealedKey damaged = made;
    damaged.sealed.at(i) ^= std::byte{1};
    EXPECT_EQ(data_keys_->open(damaged).error().reason, crypto::kVolumeKeyReason) << i;
    EXPECT_FALSE(catalog_->create("db", kVolumeSize, CreateOptions{.data_key = damaged}).ok());
  }
}

TEST_F(EncryptedVolume, encrypts_the_image_that_it_begins_as) {
  std::string bytes(2 * kMiB + 100, '\0');
  bytes.replace(70000, kPlain.size(), kPlain);
  bytes.replace(2 * kMiB + 50, kPlain.size(), kPlain);
  const std::string path = folder_ / "volumes/.incoming-1";
  {
    const auto file = files_.open(path, {.write = true, .create = true}).value();
    ASSERT_TRUE(file->truncate(bytes.size()).ok());
    for (const uint64_t at : {uint64_t{70000}, 2 * kMiB + 50}) {
      ASSERT_TRUE(file->write_at(at, as_bytes(kPlain)).ok());
    }
  }
  const auto made = create("db", {.image = ".incoming-1"});
  ASSERT_TRUE(made.ok()) << made.error().message;
  EXPECT_EQ(read("db", 0, bytes.size()), bytes);
  EXPECT_EQ(image("db").find(kPlain.substr(0, 16)), std::string::npos);
  EXPECT_LT(made->allocated_bytes, kMiB) << "zeroes stay holes";
}

TEST_F(EncryptedVolume, grows_and_the_new_part_is_zeroes) {
  ASSERT_TRUE(create("db").ok());
  write("db", kVolumeSize - 4, "last");
  const auto lease = catalog_->lease("db").value();
  ASSERT_TRUE(catalog_->resize("db", 2 * kVolumeSize).ok());
  EXPECT_EQ(lease->device().geometry().size_bytes, 2 * kVolumeSize);
  EXPECT_EQ(read("db", kVolumeSize - 4, 8), std::string("last") + std::string(4, '\0'));
}

}  // namespace
}  // namespace strata::volume
