// An import whose server stands still while a peer takes it over.
#include "blockdev/api/image_tasks/image_tasks.h"

#include <algorithm>
#include <future>

#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

class BlankImage final : public image::ImageFile {
 public:
  [[nodiscard]] uint64_t size_bytes() const override { return kMiB; }
  [[nodiscard]] Status read(uint64_t /*offset*/, MutableBytes to) override {
    std::ranges::fill(to, std::byte{0});
    return {};
  }
};

// Every object is a blank image.
class BlankImages final : public BucketFiles {
 public:
  explicit BlankImages(std::function<void()> on_open) : on_open_(std::move(on_open)) {}
  [[nodiscard]] Status check(const access::Caller&, const access::RequestInfo&, std::string_view,
                             const BucketFile&) const override {
    return {};
  }
  [[nodiscard]] Result<std::unique_ptr<image::ImageFile>> open(const BucketFile&) const override {
    on_open_();
    return std::unique_ptr<image::ImageFile>(std::make_unique<BlankImage>());
  }
  [[nodiscard]] Status write(const std::string&, const BucketFile&, image::ImageWriter&,
                             const std::atomic<bool>&, std::atomic<uint64_t>&) const override {
    return {};
  }

 private:
  const std::function<void()> on_open_;
};

TEST_F(CloudDisks, a_stalled_import_leaves_the_snapshot_that_a_peer_completed) {
  RepositoryRecords<ImageTask> stored([this] { return snapshots_.deps().own_repository(); },
                                      "image-tasks/");
  std::promise<std::string> made_by_peer;
  const BlankImages files([&] {
    ImageTask task = *stored.all()->begin()->second;
    SnapshotSpec spec;
    spec.token = task.id;
    const CloudSnapshot made =
        snapshots_.begin_upload(kOwner, kGiB, "", std::chrono::hours(1), spec).value();
    EXPECT_TRUE(snapshots_.complete_upload(made, {}).ok());
    task.snapshot = made.id;
    task.state = TaskState::kCompleted;
    EXPECT_TRUE(stored.put(task.id, task).ok());
    made_by_peer.set_value(made.id);
  });
  const auto tasks = ImageTasks::open(snapshots_, files).value();
  ImageTask wanted;
  wanted.account = kOwner;
  std::future<std::string> made = made_by_peer.get_future();
  ASSERT_TRUE(tasks->begin(wanted, true).ok());
  ASSERT_EQ(made.wait_for(std::chrono::minutes(1)), std::future_status::ready);
  tasks->stop();
  EXPECT_TRUE(snapshots_.find(kOwner, made.get()).ok());
}

}  // namespace
}  // namespace strata::cloud
