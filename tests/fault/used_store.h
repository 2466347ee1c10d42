// A store that has been in use for a while: objects, versions, waiting events and a queue, on
// drives with several table files in a level, segments that were cleaned, and garbage still to be
// cleaned. And the model that says what it must hold. One thread.
#pragma once

#include <fmt/format.h>

#include <map>
#include <string>
#include <vector>

#include "objstore/object/records/event_record.h"
#include "objstore/services/events/pending_events.h"
#include "objstore/services/queues/catalog.h"
#include "objstore/services/queues/message_store.h"
#include "objstore/services/queues/rows.h"
#include "objstore/store/local/drive/garbage.h"
#include "tests/fault/known_store.h"
#include "tests/support/event_fixture.h"
#include "tests/support/index_access.h"
#include "tests/support/object_fixture.h"

namespace strata::store::local {

// A drive of this size has segments and table files of 256 KiB.
inline constexpr uint64_t kUsedDiskBytes = 64 * kMiB;

inline std::unique_ptr<io::MemoryFileSystem> small_disk() {
  return std::make_unique<io::MemoryFileSystem>(
      io::MemoryDiskOptions{.capacity_bytes = kUsedDiskBytes});
}

// Cleans a stopped drive as one that is short of space, as far as it lets itself be cleaned.
// merge: also rewrites every table, so that all its files are in one level.
inline void clean_drive(io::FileSystem& disk, const std::string& path, bool merge = false) {
  constexpr int kCleaningStepsMax = 20;
  if (!drive::check_index_is_there(disk, path).ok()) return;
  drive::IndexCache cache(kMiB);
  const auto index = drive::Index::open(disk, path + "/index", cache, [](const Error&) {});
  if (!index.ok()) return;
  const auto seed = drive::RecordSeed::of_cluster(drive::read_identity(disk, path).value().cluster);
  drive::GarbageCollector collector({.index = **index,
                                     .capacity_bytes = kUsedDiskBytes,
                                     .usable_bytes = [] { return kUsedDiskBytes / 2; },
                                     .usable = [] { return Status(); },
                                     .as_writer = [](const auto& work) { return work(); },
                                     .check_value = drive::small_record_check(seed)});
  for (int steps = 0; steps < kCleaningStepsMax; ++steps) {
    const Result<bool> worked = collector.step(drive::Urgency::kShortOfSpace);
    if (worked.ok() && !*worked) break;
  }
  if (!merge) return;
  ASSERT_TRUE(collector.squeeze().ok());
}

class UsedStore {
 public:
  struct Size {
    size_t objects = 0;
    size_t body_bytes_max = 0;
    size_t metadata_bytes = 0;
  };
  UsedStore(uint32_t drives, Size size, uint64_t seed) : size_(size), random_(seed) {
    for (size_t i = 0; i < drives; ++i) disks_.push_back(small_disk());
    tests::ReplicaFixture fixture(pointers_to(disks_), drives);
    use(fixture, &UsedStore::begin);
    use(fixture, &UsedStore::change);
    for (size_t i = 0; i < drives; ++i) clean_drive(*disks_[i], fmt::format("/d{}", i), true);
    use(fixture, &UsedStore::change_a_little);
  }

  [[nodiscard]] const Disks& disks() const { return disks_; }
  // Of the drives, in the order of their disks.
  [[nodiscard]] const std::vector<std::string>& ids() const { return ids_; }

  // Reads and lists everything, and changes nothing.
  [[nodiscard]] Findings compare(tests::ReplicaFixture& fixture) const {
    Server server(fixture);
    Findings findings;
    for (const auto& [key, body] : objects_) {
      judge(findings, key, server.read(kPlain, key, std::nullopt), body);
    }
    Lines keys;
    for (const auto& [key, body] : objects_) {
      if (body != kAbsent) keys.push_back(fmt::format("{} {}", key, body.size()));
    }
    judge(findings, "the listing", server.listing(), keys);
    Lines versions;
    for (const auto& [key, all] : versions_) {
      judge(findings, key, server.read(kVersioned, key, std::nullopt), all.front().body);
      for (const Version& one : all) {
        versions.push_back(fmt::format("{} {} {}", key, one.id, one.body == kAbsent));
        if (one.body != kAbsent) {
          judge(findings, versions.back(), server.read(kVersioned, key, one.id), one.body);
        }
      }
    }
    judge(findings, "the listing of versions", server.versions(), versions);
    judge(findings, "the events", server.waiting_events(), events_);
    judge(findings, "the queue", server.messages(), messages_);
    return findings;
  }

 private:
  using Lines = std::vector<std::string>;
  static constexpr const char* kPlain = "plain";
  static constexpr const char* kVersioned = "box";
  static constexpr const char* kQueue = "arn:queue";
  static constexpr const char* kAbsent = "no such key";
  struct Version {
    std::string id;
    std::string body;  // kAbsent: a delete marker
  };

  // What a server has above its store.
  struct Server {
    explicit Server(tests::ReplicaFixture& started) : fixture(started) {}

    Result<std::string> read(const char* bucket, const std::string& key,
                             std::optional<std::string> version) {
      object::GetRequest request;
      request.bucket = bucket;
      request.key = key;
      request.version_id = std::move(version);
      const auto open = fixture.run(objects.get(std::move(request)));
      if (!open.ok() && open.error().code == Code::kNotFound) return std::string(kAbsent);
      if (!open.ok()) return open.error();
      return fixture.run(testing::read_all(*open->body));
    }
    Result<Lines> listing() {
      Lines lines;
      object::ListRequest request;
      request.bucket = kPlain;
      request.keys_max = 100;
      for (bool more = true; more;) {
        TRY_ASSIGN(const object::ListPage page, fixture.run(objects.list(request)));
        for (const object::ListedObject& one : page.objects) {
          lines.push_back(fmt::format("{} {}", one.key, one.size_bytes));
        }
        more = page.truncated;
        request.after = page.next;
      }
      return lines;
    }
    Result<Lines> versions() {
      object::ListVersionsRequest request;
      request.bucket = kVersioned;
      TRY_ASSIGN(const auto page, fixture.run(objects.list_versions(request)));
      Lines lines;
      for (const auto& [info, latest] : page.versions) {
        lines.push_back(fmt::format("{} {} {}", info.key, info.version_id, info.delete_marker));
      }
      return lines;
    }
    Result<Lines> waiting_events() {
      const std::string target = "test:hook";
      TRY_ASSIGN(const auto rows, fixture.run(waiting.read(target, {0, INT64_MAX}, kScanRowsMax)));
      Lines lines;
      for (const Row& row : rows) {
        TRY_ASSIGN(const object::EventRecord record, object::decode_event(row.key, row.value));
        const object::ObjectInfo& info = record.notice.event.object;
        lines.push_back(info.key + " " + info.version_id);
      }
      return lines;
    }
    // By their rows: to receive them would change them.
    Result<Lines> messages() {
      TRY_ASSIGN(const auto queue, fixture.run(catalog.find(kQueue)));
      if (!queue) return Lines();
      const std::string head = queues::row_name(queues::RowKind::kBody, queue->queue_id);
      TRY_ASSIGN(const auto rows,
                 fixture.scan({.from = head,
                               .to = head + '\xff',
                               .placement = queues::placement_of(queue->queue_id)}));
      TRY_ASSIGN(const auto counts, fixture.run(message_store.count(queue->queue_id)));
      Lines lines;
      for (const Row& row : rows) {
        TRY_ASSIGN(const queues::Message message, queues::decode_message(row.value));
        lines.push_back(message.body);
      }
      if (counts.visible != rows.size()) lines.emplace_back("the count differs");
      return lines;
    }

    tests::ReplicaFixture& fixture;
    testing::StillClock clock;
    SeededRandom random{1};
    object::ObjectStore objects{fixture.store(), clock, random};
    events::PendingEvents waiting{objects.outbox(), {}};
    queues::Catalog catalog{fixture.store()};
    queues::MessageStore message_store{fixture.store(), clock};
  };

  template <typename T>
  static void judge(Findings& findings, const std::string& what, const Result<T>& found,
                    const T& expected) {
    if (!found.ok() && found.error().code != Code::kNotFound) {
      ++findings.errors;
      if (findings.first.empty()) findings.first = what + ": " + found.error().to_string();
    } else if ((!found.ok() || *found != expected) && findings.wrong++ == 0) {
      findings.first = fmt::format("{} is wrong: its length is {}, and should be {}", what,
                                   found.ok() ? found->size() : 0, expected.size());
    }
  }

  // One life of the server.
  void use(tests::ReplicaFixture& fixture, void (UsedStore::*work)(Server&)) {
    ASSERT_TRUE(fixture.start().ok());
    ids_.clear();
    const StoreStatus status = fixture.store().status();
    for (const DriveStatus& one : status.drives) ids_.push_back(one.id);
    {
      Server server(fixture);
      // As at every start: new events are numbered after those that wait.
      const bool stop = false;
      ASSERT_TRUE(fixture.run(server.waiting.count(stop)).ok());
      (this->*work)(server);
    }
    fixture.store().settle();
    fixture.stop();
  }

  void begin(Server& server) {
    const auto must = [&](async::Task<Status> task) {
      ASSERT_TRUE(server.fixture.run(std::move(task)).ok());
    };
    must(server.objects.create_bucket({.name = kPlain}));
    must(server.objects.create_bucket({.name = kVersioned}));
    must(server.objects.set_versioning(kVersioned, object::Versioning::kEnabled));
    must(server.objects.edit_bucket(kVersioned, [](const auto&, object::BucketSettings& settings) {
      object::Subscription all = testing::puts_and_deletes("hook");
      all.kinds = {object::EventKind::kPut, object::EventKind::kDeleteMarker};
      return replace_subscriptions(settings, {object::PayloadFormat::kAws}, {all});
    }));
    must(server.catalog.update(kQueue, [](std::optional<queues::Resource>& queue) {
      queue = queues::Resource{.arn = kQueue, .queue_id = kQueue};
      return Status();
    }));
    for (size_t i = 0; i < size_.objects; ++i) put(server, i);
    for (size_t i = 0; i < 3; ++i) put(server, i, drive::kWholeBlobBytesMax + 1 + i * 9000);
    change_versions_and_queue(server);
  }
  void change(Server& server) {
    for (size_t i = 2; i < size_.objects; ++i) {
      if (i % 4 == 2) put(server, i);
      if (i % 8 == 3) remove(server, i);
    }
    change_versions_and_queue(server);
  }
  // Leaves less garbage than an idle drive would clean by itself.
  void change_a_little(Server& server) {
    for (size_t i = 4; i < std::min<size_t>(size_.objects, 400); ++i) {
      if (i % 16 == 4) put(server, i);
      if (i % 8 == 5) remove(server, i);
    }
    put(server, 1, drive::kWholeBlobBytesMax + 500);
    change_versions_and_queue(server);
  }

  std::string text(size_t bytes) { return tests::random_text(random_.next_u64(), bytes); }
  static std::string key_of(size_t number) { return fmt::format("key{:05}", number); }
  std::string store(Server& server, const char* bucket, const std::string& key,
                    const std::string& body) const {
    object::PutRequest request;
    request.bucket = bucket;
    request.key = key;
    request.attributes.user_metadata = {{"note", std::string(size_.metadata_bytes, 'n')}};
    async::MemorySource source(as_bytes(body));
    return server.fixture.run(server.objects.put(std::move(request), source)).value().version_id;
  }
  static std::string erase(Server& server, const char* bucket, const std::string& key) {
    object::RemoveRequest request;
    request.bucket = bucket;
    request.key = key;
    return server.fixture.run(server.objects.remove(std::move(request))).value().version_id;
  }
  void put(Server& server, size_t number, size_t bytes = 0) {
    std::string& body = objects_[key_of(number)];
    body = text(bytes > 0 ? bytes : 1 + random_.below(size_.body_bytes_max));
    store(server, kPlain, key_of(number), body);
  }
  void remove(Server& server, size_t number) {
    erase(server, kPlain, key_of(number));
    objects_[key_of(number)] = kAbsent;
  }

  void change_versions_and_queue(Server& server) {
    std::vector<queues::Message> sent;
    for (size_t i = 0; i < 12; ++i) {
      const std::string key = fmt::format("versioned{}", random_.below(8));
      Version made{.id = {}, .body = i % 4 == 3 ? kAbsent : text(2000)};
      made.id = made.body == kAbsent ? erase(server, kVersioned, key)
                                     : store(server, kVersioned, key, made.body);
      events_.push_back(key + " " + made.id);
      versions_[key].insert(versions_[key].begin(), std::move(made));
      sent.push_back({.id = fmt::format("m{}", messages_.size()), .body = text(300)});
      messages_.push_back(sent.back().body);
    }
    ASSERT_TRUE(server.fixture.run(server.message_store.send(kQueue, sent)).ok());
    const auto taken = server.fixture.run(server.message_store.receive(kQueue, {3, 1000})).value();
    for (const queues::Received& one : taken) {
      ASSERT_TRUE(server.fixture.run(server.message_store.remove(kQueue, {one.message_key})).ok());
      std::erase(messages_, one.message.body);
    }
  }

  const Size size_;
  SeededRandom random_;
  Disks disks_;
  std::vector<std::string> ids_;
  std::map<std::string, std::string> objects_;
  std::map<std::string, std::vector<Version>> versions_;  // the newest first
  Lines events_;
  Lines messages_;
};

}  // namespace strata::store::local
