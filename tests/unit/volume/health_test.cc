// A volume whose files are damaged or gone harms no other, keeps its name, and says what is wrong.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "blockdev/volume/catalog.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/support/block_io.h"
#include "tests/support/temp_folder.h"

namespace strata::volume {
namespace {

using Path = std::filesystem::path;

class VolumeHealthTest : public ::testing::Test {
 protected:
  void SetUp() override {
    reopen();
    ASSERT_TRUE(catalog_->create("good", kMiB).ok());
    id_ = catalog_->create("bad", kMiB)->id;
  }
  void reopen() {
    catalog_.reset();
    catalog_ = Catalog::open(files_, root_, clock_, random_).value();
  }
  [[nodiscard]] std::string_view state(std::string_view name = "bad") const {
    return catalog_->show(name)->health.state_name();
  }

  testing::TempFolder folder_;
  const Path root_ = folder_ / "volumes";
  io::PosixFileSystem files_;
  io::SystemClock clock_;
  SystemRandom random_;
  std::unique_ptr<Catalog> catalog_;
  std::string id_;
};

struct VolumeDamage {
  const char* name;
  const char* state;
  bool repairable;
  void (*apply)(const Path& folder);
};

constexpr VolumeDamage kVolumeDamages[] = {
    {"image_long", "failed", true, [](const Path& at) { resize_file(at / "image", 2 * kMiB); }},
    {"image_short", "failed", false, [](const Path& at) { resize_file(at / "image", 4096); }},
    {"image_gone", "missing", false, [](const Path& at) { remove_all(at / "image"); }},
    {"image_unreadable", "failed", false,
     [](const Path& at) {
       remove_all(at / "image");
       create_directory(at / "image");
     }},
    {"metadata_short", "failed", true, [](const Path& at) { resize_file(at / "metadata", 30); }},
    {"metadata_long", "failed", true, [](const Path& at) { resize_file(at / "metadata", kMiB); }},
    {"metadata_gone", "failed", true, [](const Path& at) { remove_all(at / "metadata"); }},
    {"metadata_newer", "failed", false,
     [](const Path& at) { std::ofstream(at / "metadata") << "strata-volume 99\n"; }},
    {"folder_gone", "missing", false, [](const Path& at) { remove_all(at); }}};

class DamagedVolume : public VolumeHealthTest,
                      public ::testing::WithParamInterface<VolumeDamage> {};

TEST_P(DamagedVolume, harms_only_itself_and_can_be_repaired_or_deleted) {
  GetParam().apply(root_ / "bad");
  for (int start = 0; start < 2; ++start, reopen()) {
    EXPECT_TRUE(catalog_->lease("good").ok());
    EXPECT_EQ(state(), GetParam().state);
    EXPECT_EQ(catalog_->show("bad")->id, id_);
    EXPECT_EQ(catalog_->unhealthy().size(), 1U);
    const Error refused = catalog_->lease("bad").error();
    EXPECT_NE(refused.code, Code::kNotFound);
    EXPECT_NE(refused.message.find("volumes/bad"), std::string::npos) << refused.message;
    EXPECT_EQ(catalog_->create("bad", kMiB).error().code, Code::kAlreadyExists);
    EXPECT_FALSE(catalog_->resize("bad", 4 * kMiB).ok());
    EXPECT_FALSE(catalog_->set("bad", {.profile = "gp3"}).ok());
    EXPECT_FALSE(catalog_->rename("bad", "other").ok());
    EXPECT_FALSE(catalog_->fsck("bad", {})->clean());
  }
  EXPECT_EQ(catalog_->fsck("bad", {.repair = true})->clean(), GetParam().repairable);
  EXPECT_EQ(catalog_->lease("bad").ok(), GetParam().repairable);
  EXPECT_TRUE(catalog_->remove("bad").ok());
  reopen();
  EXPECT_EQ(catalog_->list().size(), 1U);
}

INSTANTIATE_TEST_SUITE_P(Kinds, DamagedVolume, ::testing::ValuesIn(kVolumeDamages),
                         [](const auto& one) { return std::string(one.param.name); });

TEST_F(VolumeHealthTest, volumes_are_missing_until_their_disk_is_back) {
  std::filesystem::rename(root_, folder_ / "unmounted");
  std::filesystem::create_symlink(folder_ / "disk", root_);
  reopen();
  EXPECT_EQ(state(), "missing");
  std::filesystem::rename(folder_ / "unmounted", folder_ / "disk");
  EXPECT_TRUE(catalog_->lease("bad").ok());
  EXPECT_EQ(state(), "ok");
}

TEST_F(VolumeHealthTest, a_folder_renamed_by_hand_is_noticed) {
  std::filesystem::rename(root_ / "bad", root_ / "other");
  reopen();
  EXPECT_EQ(state(), "missing");
  EXPECT_EQ(state("other"), "failed");
}

TEST_F(VolumeHealthTest, metadata_without_a_copy_is_not_guessed) {
  std::filesystem::remove_all(folder_ / "volumes.known");  // as earlier releases left it
  resize_file(root_ / "bad/metadata", 30);
  reopen();
  EXPECT_FALSE(catalog_->fsck("bad", {.repair = true})->clean());
  EXPECT_EQ(state(), "failed");
  remove_all(root_ / "good");
  reopen();
  EXPECT_EQ(state("good"), "missing");
}

TEST_F(VolumeHealthTest, repaired_metadata_has_the_latest_changes) {
  ASSERT_TRUE(catalog_->rename("bad", "other").ok());
  ASSERT_TRUE(catalog_->resize("other", 2 * kMiB).ok());
  ASSERT_TRUE(catalog_->set("other", {.profile = "gp3"}).ok());
  remove_all(root_ / "other/metadata");
  reopen();
  EXPECT_TRUE(catalog_->fsck("other", {.repair = true})->clean());
  EXPECT_EQ(catalog_->show("other")->provision.profile, "gp3");
  EXPECT_TRUE(catalog_->unhealthy().empty());
}

TEST_F(VolumeHealthTest, an_image_deleted_in_use_refuses_writes_and_can_still_be_read) {
  copy_file(root_ / "bad/image", root_ / "bad/backup");
  {
    const auto lease = catalog_->lease("bad").value();
    testing::BlockIo writer(lease->device());
    ByteVector data(4096, std::byte{3});
    ASSERT_EQ(writer.write(0, data), 0);
    remove_all(root_ / "bad/image");
    EXPECT_EQ(state(), "missing");
    EXPECT_NE(writer.write(0, data), 0);
    EXPECT_FALSE(catalog_->lease("bad").ok());
    const auto reader = catalog_->lease("bad:ro").value();
    ByteVector got(data.size());
    EXPECT_EQ(testing::BlockIo(reader->device()).read(0, got), 0);
    EXPECT_EQ(got, data);
  }
  std::filesystem::rename(root_ / "bad/backup", root_ / "bad/image");
  EXPECT_TRUE(catalog_->lease("bad").ok());
  EXPECT_EQ(state(), "impaired");
  EXPECT_TRUE(catalog_->fsck("bad", {.repair = true})->clean());
  EXPECT_EQ(state(), "ok");
}

}  // namespace
}  // namespace strata::volume
