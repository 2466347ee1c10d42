// Volumes in a cluster, of which two catalogues are gateways.
#include <gtest/gtest.h>

#include <algorithm>

#include "blockdev/device/memory/memory_device.h"
#include "blockdev/volume/catalog.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/object/encryption/volume_keys.h"
#include "tests/support/block_io.h"
#include "tests/support/temp_folder.h"

namespace strata::volume {
namespace {

// What both gateways see.
struct Cloud {
  struct Image {
    ClusterVolume volume;
    std::unique_ptr<device::MemoryDevice> disk;
    std::string writer;
  };
  std::map<std::string, Image> images;  // by id
  size_t listings = 0;
};

class CloudDisk final : public ClusterDisk {
 public:
  CloudDisk(Cloud::Image& image, std::string gateway)
      : image_(image), gateway_(std::move(gateway)), size_(image.volume.metadata.size_bytes) {}
  ~CloudDisk() override { end_writing(); }
  device::Geometry geometry() const noexcept override { return {.size_bytes = size_}; }
  device::Capabilities capabilities() const noexcept override { return {}; }
  Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override {
    return image_.disk->open_queue(ring);
  }
  Status begin_writing() override {
    if (image_.writer.empty()) image_.writer = gateway_;
    if (image_.writer == gateway_) return {};
    return Error(Code::kConflict, "the gateway " + image_.writer + " writes");
  }
  void end_writing() noexcept override {
    if (image_.writer == gateway_) image_.writer.clear();
  }
  void set_size(uint64_t size_bytes) noexcept override { size_ = size_bytes; }
  bool lost() const noexcept override { return false; }

 private:
  Cloud::Image& image_;
  const std::string gateway_;
  std::atomic<uint64_t> size_;
};

class CloudVolumes final : public ClusterVolumes {
 public:
  CloudVolumes(Cloud& cloud, std::string gateway) : cloud_(cloud), gateway_(std::move(gateway)) {}
  std::string pool() const override { return "cloud"; }
  std::string address(const ClusterVolume& volume) const override {
    return "cloud:" + volume.metadata.name;
  }
  void on_change(std::function<void()> changed) override { changed_ = std::move(changed); }
  void news() const { changed_(); }
  void stop() noexcept override {}
  Result<std::optional<ClusterVolume>> find(const std::string& id) override {
    const auto found = cloud_.images.lower_bound(id);
    const bool there = found != cloud_.images.end() && found->first.starts_with(id);
    return there ? std::optional(found->second.volume) : std::nullopt;
  }
  Result<std::string> id_of(const std::string& name) override {
    for (const auto& [id, image] : cloud_.images) {
      if (image.volume.metadata.name == name) return id;
    }
    return std::string();
  }
  Result<std::vector<ClusterVolume>> list() override {
    ++cloud_.listings;
    std::vector<ClusterVolume> out;
    for (const auto& [id, image] : cloud_.images) out.push_back(image.volume);
    return out;
  }
  Status create(const Metadata& metadata, const Fill& /*fill*/) override {
    constexpr uint64_t kRoom = 64 * kMiB;
    cloud_.images[metadata.id] = {.volume = {.metadata = metadata, .image = metadata.id},
                                  .disk = device::MemoryDevice::create(kRoom).value(),
                                  .writer = {}};
    return {};
  }
  Status remove(const ClusterVolume& volume) override {
    cloud_.images.erase(volume.metadata.id);
    return {};
  }
  Status rename(const ClusterVolume& volume, const std::string& name) override {
    cloud_.images.at(volume.metadata.id).volume.metadata.name = name;
    return {};
  }
  Status resize(const ClusterVolume& volume, uint64_t size_bytes) override {
    cloud_.images.at(volume.metadata.id).volume.metadata.size_bytes = size_bytes;
    return {};
  }
  Status set(const ClusterVolume& volume, const Provision& provision) override {
    cloud_.images.at(volume.metadata.id).volume.metadata.provision = provision;
    return {};
  }
  Result<std::unique_ptr<ClusterDisk>> open(const ClusterVolume& volume) override {
    return std::unique_ptr<ClusterDisk>(
        std::make_unique<CloudDisk>(cloud_.images.at(volume.metadata.id), gateway_));
  }
  Status claim(const ClusterVolume&) override { return {}; }
  Status evict(const ClusterVolume& volume) override {
    ++cloud_.images.at(volume.metadata.id).volume.evictions;
    return {};
  }
  Result<std::vector<ClusterSnapshot>> snapshots(const ClusterVolume&) override { return none(); }
  Status take_snapshot(const ClusterVolume&, const std::string&) override { return none(); }
  Status remove_snapshot(const ClusterVolume&, const std::string&) override { return none(); }
  Status roll_back(const ClusterVolume&, const std::string&) override { return none(); }
  Result<std::unique_ptr<device::BlockDevice>> open_snapshot(const ClusterVolume&,
                                                             const std::string&) override {
    return none();
  }
  Result<std::vector<ByteRange>> changes(const ClusterVolume&, const std::string&,
                                         const std::string&) override {
    return none();
  }

 private:
  static Error none() { return Error(Code::kUnsupported, "there are no snapshots here"); }
  Cloud& cloud_;
  const std::string gateway_;
  std::function<void()> changed_;
};

class ClusterTest : public ::testing::Test {
 protected:
  struct Gateway {
    Gateway(ClusterTest& test, const std::string& name)
        : volumes(test.cloud_, name),
          catalog(Catalog::open(test.files_, test.folder_ / name, test.clock_, test.random_,
                                {.data_keys = &test.data_keys_})
                      .value()) {
      EXPECT_TRUE(catalog->use_cluster(volumes).ok());
    }
    CloudVolumes volumes;
    std::unique_ptr<Catalog> catalog;
  };

  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  io::SystemClock clock_;
  SystemRandom random_;
  std::unique_ptr<encryption::KeyRing> keys_ =
      encryption::KeyRing::open(files_, folder_ / "keys", clock_, random_).value();
  encryption::VolumeKeys data_keys_{*keys_, random_};
  Cloud cloud_;
  Gateway one_{*this, "one"};
  Gateway two_{*this, "two"};
};

TEST_F(ClusterTest, what_one_gateway_does_the_other_has_after_the_news) {
  ASSERT_TRUE(one_.catalog->create("db", kMiB, {.in_cluster = true}).ok());
  EXPECT_FALSE(two_.catalog->show("db").ok());
  two_.volumes.news();
  const auto seen = two_.catalog->show("db");
  ASSERT_TRUE(seen.ok());
  EXPECT_TRUE(seen->in_cluster);
  EXPECT_EQ(seen->image_path, "cloud:db");
  // While a client of the other one uses it.
  const auto lease = one_.catalog->lease("db");
  ASSERT_TRUE(lease.ok());
  ASSERT_TRUE(two_.catalog->resize("db", 2 * kMiB).ok());
  ASSERT_TRUE(two_.catalog->set("db", {.iops = 5}).ok());
  EXPECT_EQ((*lease)->device().geometry().size_bytes, kMiB);
  one_.volumes.news();
  EXPECT_EQ((*lease)->device().geometry().size_bytes, 2 * kMiB);
  EXPECT_EQ(one_.catalog->show("db")->limits.rate.iops.per_second, 5U);
  ASSERT_TRUE(two_.catalog->rename("db", "new").ok());
  one_.volumes.news();
  EXPECT_TRUE(one_.catalog->show("new").ok());
  EXPECT_FALSE(one_.catalog->show("db").ok());
}

TEST_F(ClusterTest, a_gateway_that_catches_up_needs_no_news_and_evicts_once) {
  ASSERT_TRUE(one_.catalog->create("db", kMiB, {.in_cluster = true}).ok());
  ASSERT_TRUE(two_.catalog->catch_up().ok());
  EXPECT_TRUE(two_.catalog->show("db").ok());
  std::vector<std::string> evicted;
  two_.catalog->on_eviction([&](const std::string& name) { evicted.push_back(name); });
  ASSERT_TRUE(one_.catalog->evict("db").ok());
  ASSERT_TRUE(two_.catalog->catch_up().ok());
  two_.volumes.news();
  EXPECT_EQ(evicted, std::vector<std::string>{"db"});
}

TEST_F(ClusterTest, work_on_one_volume_lists_no_others) {
  cloud_.listings = 0;
  const std::string id = one_.catalog->create("db", kMiB, {.in_cluster = true})->id;
  ASSERT_TRUE(two_.catalog->catch_up({.id = id.substr(0, 17)}).ok());
  ASSERT_TRUE(two_.catalog->resize("db", 2 * kMiB).ok());
  ASSERT_TRUE(one_.catalog->catch_up({.name = "db"}).ok());
  EXPECT_EQ(one_.catalog->find(id).value().size_bytes, 2 * kMiB);
  ASSERT_TRUE(two_.catalog->remove("db").ok());
  const std::string next = two_.catalog->create("db", kMiB, {.in_cluster = true})->id;
  ASSERT_TRUE(one_.catalog->catch_up({.name = "db"}).ok());
  EXPECT_EQ(one_.catalog->show("db")->id, next);
  EXPECT_FALSE(one_.catalog->find(id));
  EXPECT_EQ(cloud_.listings, 0U);
}

TEST_F(ClusterTest, catching_up_with_one_volume_follows_a_name_to_another) {
  const std::string old = one_.catalog->create("db", kMiB, {.in_cluster = true})->id;
  two_.volumes.news();
  ASSERT_TRUE(one_.catalog->rename("db", "old").ok());
  const std::string id = one_.catalog->create("db", kMiB, {.in_cluster = true})->id;
  ASSERT_TRUE(two_.catalog->catch_up({.id = id}).ok());
  EXPECT_EQ(two_.catalog->find(id).value().name, "db");
  EXPECT_EQ(two_.catalog->find(old).value().name, "old");
}

TEST_F(ClusterTest, one_gateway_writes_and_the_other_reads) {
  ASSERT_TRUE(one_.catalog->create("db", kMiB, {.in_cluster = true}).ok());
  two_.volumes.news();
  auto first = one_.catalog->lease("db").value();
  auto again = one_.catalog->lease("db").value();
  EXPECT_FALSE(first->device().capabilities().read_only);
  {
    const auto second = two_.catalog->lease("db");
    ASSERT_TRUE(second.ok());
    EXPECT_TRUE((*second)->device().capabilities().read_only);
    // An attachment is refused, as on one host.
    const std::string token(32, 'a');
    EXPECT_EQ(two_.catalog->lease("db:attach-" + token).error().code, Code::kConflict);
    EXPECT_TRUE(two_.catalog->lease("db:attach-" + token + ":ro").ok());
  }
  first.reset();
  EXPECT_TRUE(two_.catalog->lease("db").value()->device().capabilities().read_only);
  again.reset();
  EXPECT_FALSE(two_.catalog->lease("db").value()->device().capabilities().read_only);
}

TEST_F(ClusterTest, an_encrypted_volume_is_plain_to_every_gateway_that_has_its_key) {
  const CreateOptions options{.data_key = data_keys_.make("").value(), .in_cluster = true};
  ASSERT_TRUE(one_.catalog->create("db", kMiB, options).ok());
  two_.volumes.news();
  const std::string plain = "nobody's business";
  {
    const auto lease = one_.catalog->lease("db").value();
    ASSERT_EQ(testing::BlockIo(lease->device()).write(100, as_bytes(plain)), 0);
  }
  const auto read = [&](device::BlockDevice& disk) {
    std::string got(plain.size(), '?');
    EXPECT_EQ(testing::BlockIo(disk).read(100, std::as_writable_bytes(std::span(got))), 0);
    return got;
  };
  EXPECT_EQ(read(two_.catalog->lease("db").value()->device()), plain);
  EXPECT_NE(read(*cloud_.images.begin()->second.disk), plain);
}

TEST_F(ClusterTest, a_name_is_taken_once) {
  ASSERT_TRUE(one_.catalog->create("db", kMiB, {.in_cluster = true}).ok());
  EXPECT_EQ(one_.catalog->create("db", kMiB).error().code, Code::kAlreadyExists);
  EXPECT_EQ(one_.catalog->create("db", kMiB, {.in_cluster = true}).error().code,
            Code::kAlreadyExists);
  // On a gateway that had the name before, its own volume stays, until it has another name.
  ASSERT_TRUE(two_.catalog->create("db", 2 * kMiB).ok());
  two_.volumes.news();
  EXPECT_FALSE(two_.catalog->show("db")->in_cluster);
  ASSERT_TRUE(two_.catalog->rename("db", "own").ok());
  two_.volumes.news();
  EXPECT_TRUE(two_.catalog->show("db")->in_cluster);
}

TEST_F(ClusterTest, what_has_no_files_is_refused_with_a_reason) {
  ASSERT_TRUE(one_.catalog->create("db", kMiB, {.in_cluster = true}).ok());
  EXPECT_EQ(one_.catalog->fsck("db", {}).error().code, Code::kUnsupported);
  const auto alone =
      Catalog::open(files_, folder_ / "alone", clock_, random_,
                    {.why_no_cluster = [] { return Error(Code::kUnsupported, "install it"); }});
  ASSERT_TRUE(alone.ok());
  EXPECT_EQ((*alone)->create("db", kMiB, {.in_cluster = true}).error().message, "install it");
}

}  // namespace
}  // namespace strata::volume
