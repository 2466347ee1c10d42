// Two object stores over the same rows: what two servers of one cluster must keep together.
#include <gtest/gtest.h>

#include <functional>
#include <set>

#include "common/runtime/async/task_group.h"
#include "tests/support/object_fixture.h"

namespace strata::object {
namespace {

using testing::MemoryStore;
using testing::read_all;

constexpr int kRounds = 25;

class SeveralServers : public ::testing::Test {
 protected:
  SeveralServers() {
    second_.stamps_behind = 1000;
    CHECK(run(a.create_bucket({.name = "bucket", .region = "us-east-1"})).ok());
    first_.give_way = second_.give_way = true;
  }

  template <typename T>
  T run(async::Task<T> task) {
    Result<T> done = async::run_until_complete(*loop_, std::move(task));
    CHECK(done.ok());
    return std::move(done).value();
  }
  // All at the same time, each step of one between steps of the others.
  void run_together(std::vector<std::function<async::Task<void>()>> tasks) {
    run(together(std::move(tasks)));
  }

 private:
  static async::Task<bool> together(std::vector<std::function<async::Task<void>()>> tasks) {
    async::TaskGroup gate;
    for (const auto& task : tasks) spawn(gate, task());
    gate.close();
    co_await gate.empty();
    co_return true;
  }

  std::unique_ptr<async::EventLoop> loop_ = async::EventLoop::create().value();
  MemoryStore first_;
  MemoryStore second_{&first_};
  testing::StillClock clock_;
  SeededRandom random_{7};

 protected:
  ObjectStore a{first_, clock_, random_};
  ObjectStore b{second_, clock_, random_};
  [[nodiscard]] size_t blobs() const { return first_.all_blobs(); }
  [[nodiscard]] size_t rows() const { return first_.rows(); }
};

PutRequest request_of(std::string key) {
  PutRequest request;
  request.bucket = "bucket";
  request.key = std::move(key);
  return request;
}

async::Task<Result<ObjectInfo>> put_text(ObjectStore& store, std::string key, std::string text,
                                         Conditions conditions = {}) {
  async::MemorySource body(as_bytes(text));
  PutRequest request = request_of(std::move(key));
  request.conditions = std::move(conditions);
  Result<ObjectInfo> done = co_await store.put(std::move(request), body);
  co_return std::move(done);
}

async::Task<Result<std::string>> get_text(ObjectStore& store, std::string key) {
  GetRequest request;
  request.bucket = "bucket";
  request.key = std::move(key);
  CO_TRY_ASSIGN(OpenObject open, co_await store.get(std::move(request)));
  Result<std::string> text = co_await read_all(*open.body);
  co_return std::move(text);
}

async::Task<void> create_counted(ObjectStore& store, std::string key, int& created) {
  Conditions conditions;
  conditions.if_none_match = "*";
  const Result<ObjectInfo> done = co_await put_text(store, std::move(key), "x", conditions);
  if (done.ok()) {
    ++created;
  } else {
    CHECK(done.error().code == Code::kPreconditionFailed);
  }
}

TEST_F(SeveralServers, only_one_of_two_creates_a_key) {
  for (int round = 0; round < kRounds; ++round) {
    int created = 0;
    const std::string key = std::to_string(round);
    run_together({[&] { return create_counted(a, key, created); },
                  [&] { return create_counted(b, key, created); },
                  [&] { return create_counted(a, key, created); }});
    EXPECT_EQ(created, 1);
  }
  EXPECT_EQ(blobs(), static_cast<size_t>(kRounds));
}

async::Task<void> add_to_counter(ObjectStore& store, int times) {
  while (times > 0) {
    GetRequest get;
    get.bucket = "bucket";
    get.key = "counter";
    Result<OpenObject> open = co_await store.get(std::move(get));
    CHECK(open.ok());
    const Result<std::string> text = co_await read_all(*open->body);
    Conditions conditions;
    conditions.if_match = open->info.etag;
    const std::string next = std::to_string(std::stoi(*text) + 1);
    const Result<ObjectInfo> done = co_await put_text(store, "counter", next, conditions);
    if (done.ok()) --times;
  }
}

TEST_F(SeveralServers, no_conditional_update_is_lost) {
  ASSERT_TRUE(run(put_text(a, "counter", "0")).ok());
  run_together(
      {[&] { return add_to_counter(a, kRounds); }, [&] { return add_to_counter(b, kRounds); }});
  EXPECT_EQ(run(get_text(b, "counter")).value(), std::to_string(2 * kRounds));
}

async::Task<void> put_versions(ObjectStore& store, int times) {
  for (int i = 0; i < times; ++i) {
    const Result<ObjectInfo> done = co_await put_text(store, "k", std::to_string(i));
    CHECK(done.ok());
  }
}

TEST_F(SeveralServers, versions_are_in_order_though_a_clock_is_behind) {
  ASSERT_TRUE(run(a.set_versioning("bucket", Versioning::kEnabled)).ok());
  run_together(
      {[&] { return put_versions(a, kRounds); }, [&] { return put_versions(b, kRounds); }});
  ASSERT_TRUE(run(put_text(b, "k", "last")).ok());
  ListVersionsRequest request;
  request.bucket = "bucket";
  const ListVersionsPage page = run(a.list_versions(request)).value();
  ASSERT_EQ(page.versions.size(), static_cast<size_t>(2 * kRounds + 1));
  EXPECT_TRUE(page.versions.front().latest);
  EXPECT_EQ(page.versions.front().info.size_bytes, 4u);
  EXPECT_EQ(run(get_text(a, "k")).value(), "last");
}

async::Task<void> remove_named(ObjectStore& store, std::string version) {
  RemoveRequest request;
  request.bucket = "bucket";
  request.key = "k";
  request.version_id = std::move(version);
  CHECK((co_await store.remove(std::move(request))).ok());
}

TEST_F(SeveralServers, versions_removed_on_both_leave_the_others) {
  ASSERT_TRUE(run(a.set_versioning("bucket", Versioning::kEnabled)).ok());
  for (int round = 0; round < kRounds; ++round) {
    ASSERT_TRUE(run(put_text(a, "k", "first")).ok());
    const std::string second = run(put_text(b, "k", "second")).value().version_id;
    const std::string third = run(put_text(a, "k", "third")).value().version_id;
    run_together({[&] { return remove_named(a, third); }, [&] { return remove_named(b, second); }});
    EXPECT_EQ(run(get_text(b, "k")).value(), "first");
  }
  EXPECT_EQ(blobs(), static_cast<size_t>(kRounds));
}

async::Task<void> list_first(ObjectStore& store, bool& listed) {
  ListVersionsRequest request;
  request.bucket = "bucket";
  const Result<ListVersionsPage> page = co_await store.list_versions(std::move(request));
  CHECK(page.ok());
  for (const auto& version : page->versions) listed = listed || version.info.size_bytes == 5;
}

TEST_F(SeveralServers, a_version_that_becomes_current_is_listed_on_the_other_server) {
  ASSERT_TRUE(run(a.set_versioning("bucket", Versioning::kEnabled)).ok());
  for (int round = 0; round < kRounds; ++round) {
    const std::string first = run(put_text(a, "k", "first")).value().version_id;
    const std::string second = run(put_text(a, "k", "second")).value().version_id;
    bool listed = false;
    run_together({[&] { return list_first(b, listed); }, [&] { return remove_named(a, second); }});
    EXPECT_TRUE(listed);
    run_together({[&] { return remove_named(a, first); }});
  }
}

async::Task<void> put_if_there(ObjectStore& store, std::string bucket, bool& stored) {
  async::MemorySource body(as_bytes("x"));
  PutRequest request = request_of("k");
  request.bucket = std::move(bucket);
  const Result<ObjectInfo> done = co_await store.put(std::move(request), body);
  stored = done.ok();
  CHECK(stored || done.error().reason == reason::kNoSuchBucket);
}

async::Task<void> remove_bucket(ObjectStore& store, std::string bucket, bool& removed) {
  const Status done = co_await store.delete_bucket(std::move(bucket));
  removed = done.ok();
  CHECK(removed || done.error().reason == reason::kBucketNotEmpty);
}

TEST_F(SeveralServers, a_bucket_is_deleted_or_keeps_what_the_other_server_stored) {
  const size_t before = rows();
  for (int round = 0; round < kRounds; ++round) {
    const std::string bucket = "short-lived-" + std::to_string(round);
    ASSERT_TRUE(run(a.create_bucket({.name = bucket, .region = "us-east-1"})).ok());
    ASSERT_TRUE(run(b.bucket(bucket)).ok());  // so that it knows it
    bool stored = false;
    bool removed = false;
    run_together({[&] { return put_if_there(b, bucket, stored); },
                  [&] { return remove_bucket(a, bucket, removed); }});
    EXPECT_NE(stored, removed);
    if (stored) {
      ASSERT_TRUE(run(a.remove(bucket, "k", {})).ok());
      ASSERT_TRUE(run(b.delete_bucket(bucket)).ok());
    }
  }
  EXPECT_EQ(rows(), before);
  EXPECT_EQ(blobs(), 0u);
}

TEST_F(SeveralServers, a_bucket_s_settings_hold_on_the_other_server_at_once) {
  ASSERT_TRUE(run(b.bucket("bucket")).ok());
  ASSERT_TRUE(run(a.set_versioning("bucket", Versioning::kEnabled)).ok());
  ASSERT_TRUE(run(put_text(b, "k", "1")).ok());
  EXPECT_NE(run(put_text(b, "k", "2")).value().version_id, "null");
  EXPECT_EQ(blobs(), 2u);
}

async::Task<void> put_part(ObjectStore& store, std::string upload, std::string text,
                           std::set<std::string>& etags) {
  async::MemorySource body(as_bytes(text));
  UploadPartRequest request;
  request.bucket = "bucket";
  request.key = "k";
  request.upload_id = std::move(upload);
  request.part_number = 1;
  const Result<PartInfo> done = co_await store.upload_part(std::move(request), body);
  if (done.ok()) {
    etags.insert(done->etag);
  } else {
    CHECK(done.error().reason == reason::kNoSuchUpload);
  }
}

async::Task<void> complete(ObjectStore& store, std::string upload, std::string etag, bool& done) {
  CompleteRequest request;
  request.bucket = "bucket";
  request.key = "k";
  request.upload_id = std::move(upload);
  request.parts.push_back({1, std::move(etag), {}});
  const Result<ObjectInfo> completed = co_await store.complete_upload(std::move(request));
  done = completed.ok();
}

TEST_F(SeveralServers, an_upload_is_completed_with_the_part_that_was_named_or_not_at_all) {
  for (int round = 0; round < kRounds; ++round) {
    CreateUploadRequest create;
    create.bucket = "bucket";
    create.key = "k";
    const std::string upload = run(a.create_upload(create)).value().upload_id;
    std::set<std::string> first;
    run_together({[&] { return put_part(a, upload, "the first", first); }});
    ASSERT_EQ(first.size(), 1u);
    std::set<std::string> later;
    bool completed = false;
    run_together({[&] { return complete(a, upload, *first.begin(), completed); },
                  [&] { return put_part(b, upload, "another", later); }});
    if (completed) {
      EXPECT_EQ(run(get_text(b, "k")).value(), "the first");
      ASSERT_TRUE(run(b.remove("bucket", "k", {})).ok());
    } else {
      EXPECT_EQ(later.size(), 1u);
      ASSERT_TRUE(run(b.abort_upload("bucket", "k", upload)).ok());
    }
    EXPECT_EQ(blobs(), 0u);
  }
}

}  // namespace
}  // namespace strata::object
