// Lists buckets, objects, uploads, queues and messages below the APIs, so that no fault rule,
// policy or journal sees it.
#include "strata/serve/contents_route.h"

#include <fmt/format.h>

#include "common/gateway/fault_test/contents.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/services/queues/catalog.h"
#include "objstore/services/queues/stored_messages.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

// The content of objects by ETag and size. Most runs store the same bytes, which are then read
// once.
struct ContentCache {
  Mutex mutex;
  std::map<std::string, fault_test::Item> items GUARDED_BY(mutex);
};

// What a client sets. Times, ids and checksums are left out: they depend on how it was uploaded.
queues::Texts compared_metadata(const object::ObjectInfo& info) {
  const object::Attributes& given = info.attributes;
  const object::Extras& extras = info.extras;
  queues::Texts all{{"Content-Type", given.content_type},
                    {"Content-Encoding", given.content_encoding},
                    {"Content-Language", given.content_language},
                    {"Content-Disposition", given.content_disposition},
                    {"Cache-Control", given.cache_control},
                    {"Expires", given.expires},
                    {"redirect", given.website_redirect_location},
                    {"storage class", given.storage_class},
                    {"ACL", extras.acl},
                    {"encryption", extras.encryption.empty() ? "" : "on"},
                    {"retention", extras.retention ? "on" : ""},
                    {"legal hold", extras.legal_hold.value_or(false) ? "on" : ""}};
  std::erase_if(all, [](const auto& one) { return one.second.empty(); });
  for (const auto& [name, value] : given.user_metadata) all["metadata " + name] = value;
  for (const auto& [name, value] : extras.tags) all["tag " + name] = value;
  return all;
}

queues::Texts compared_metadata(const object::BucketInfo& bucket) {
  using object::BucketSetting;
  queues::Texts all;
  for (size_t number = 1; number <= object::kBucketSettingsMax; ++number) {
    const auto kind = static_cast<BucketSetting>(number);
    // These two count their own updates, so a harmless retry changes them.
    if (kind == BucketSetting::kGoogle || kind == BucketSetting::kAzure) continue;
    if (const std::string* const document = bucket.settings->find(kind)) {
      all.emplace(object::bucket_setting_name(kind), *document);
    }
  }
  return all;
}

queues::Texts compared_metadata(const queues::Resource& resource) {
  queues::Texts all = resource.attributes;
  std::erase_if(all, [](const auto& one) { return one.first.ends_with("Timestamp"); });
  for (const auto& [name, value] : resource.tags) all["tag " + name] = value;
  for (const queues::Subscriber& one : resource.subscribers) {
    all["subscriber " + one.endpoint] = one.protocol;
  }
  return all;
}

async::Task<Status> read_object_content(object::ObjectStore& objects, object::GetRequest request,
                                        fault_test::Item& item) {
  CO_TRY_ASSIGN(const object::OpenObject opened, co_await objects.get(std::move(request)));
  async::ByteSource& body = *opened.body;
  fault_test::ContentReader reader(item);
  for (;;) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    if (piece.empty()) break;
    reader.add(as_text(piece));
  }
  reader.finish();
  co_return Status();
}

class ContentsWalk {
 public:
  ContentsWalk(Runtime& runtime, ObjectServer& server, ContentCache& cache)
      : runtime_(runtime), loops_(*runtime.loops), server_(server), cache_(cache) {}

  Result<fault_test::Contents> run() {
    TRY_ASSIGN(const auto buckets, loops_.run(server_.objects().list_buckets()));
    for (const object::BucketInfo& bucket : buckets) {
      if (bucket.owner == kSystemAccount) continue;
      TRY(add({.kind = Kind::kBucket, .name = bucket.name, .metadata = compared_metadata(bucket)}));
      TRY(add_versions(bucket.name));
      TRY(add_uploads(bucket.name));
    }
    queues::Catalog catalog(server_.store());
    for (std::string after;;) {
      TRY_ASSIGN(const auto page, loops_.run(catalog.list("", after, object::kListKeysMax)));
      if (page.empty()) return std::move(contents_);
      for (const queues::Resource& resource : page) TRY(add_queue_or_topic(resource));
      after = page.back().arn;
    }
  }

 private:
  using Item = fault_test::Item;
  using Kind = fault_test::ItemKind;

  Status add(Item item) {
    if (runtime_.draining) return Error(Code::kClosed, "the server is stopping");
    contents_.items.push_back(std::move(item));
    if (contents_.items.size() <= fault_test::kItemsMax) return {};
    return Error(Code::kTooLarge,
                 fmt::format("at most {} objects and messages are compared; use fewer, or --check",
                             fault_test::kItemsMax));
  }

  Result<Item> content_of(const std::string& bucket, const object::ObjectInfo& info) {
    if (info.size_bytes > fault_test::kItemReadBytesMax) return Error(Code::kTooLarge, "too large");
    const std::string id = fmt::format("{} {}", info.etag, info.size_bytes);
    const MutexLock lock(cache_.mutex);
    if (const auto known = cache_.items.find(id); known != cache_.items.end()) return known->second;
    object::GetRequest request;
    request.bucket = bucket;
    request.key = info.key;
    request.version_id = info.version_id;
    request.from_archive = true;
    Item item;
    TRY(loops_.run(read_object_content(server_.objects(), std::move(request), item)));
    if (cache_.items.size() >= fault_test::kItemsMax) cache_.items.clear();
    return cache_.items[id] = std::move(item);
  }

  Status add_versions(const std::string& bucket) {
    object::ListVersionsRequest request;
    request.bucket = bucket;
    for (;;) {
      TRY_ASSIGN(const auto page, loops_.run(server_.objects().list_versions(request)));
      for (const auto& [info, latest] : page.versions) {
        if (info.delete_marker) continue;
        const Result<Item> content = content_of(bucket, info);
        Item item = content.ok() ? *content : Item{.bytes = info.size_bytes};
        item.kind = latest ? Kind::kObject : Kind::kVersion;
        item.name = fmt::format("{}/{}", bucket, info.key);
        item.metadata = compared_metadata(info);
        item.stamp = info.generation + info.metageneration;
        if (!content.ok()) {
          contents_.left_out["the content of " + label_of(item)] = content.error().message;
        }
        TRY(add(std::move(item)));
      }
      if (!page.truncated) return {};
      request.key_marker = page.next_key_marker;
      request.version_id_marker = page.next_version_id_marker;
    }
  }

  Status add_upload(const std::string& bucket, const object::UploadInfo& upload) {
    // Azure has no call that discards uncommitted blocks.
    if (upload.upload_id == object::UploadId::of_blocks().to_text()) return {};
    Item item{.kind = Kind::kUpload, .name = fmt::format("{}/{}", bucket, upload.key)};
    for (uint32_t after = 0;;) {
      const auto page = loops_.run(server_.objects().list_parts(
          bucket, upload.key, upload.upload_id, after, object::kListKeysMax));
      // The last request of a killed client may have ended it just now.
      if (!page.ok()) return page.error().code == Code::kNotFound ? Status() : page.error();
      for (const object::PartInfo& part : page->parts) item.bytes += part.size_bytes;
      if (!page->truncated) return add(std::move(item));
      after = page->next_part_number;
    }
  }

  Status add_uploads(const std::string& bucket) {
    object::ListUploadsRequest request;
    request.bucket = bucket;
    for (;;) {
      TRY_ASSIGN(const auto page, loops_.run(server_.objects().list_uploads(request)));
      for (const object::UploadInfo& upload : page.uploads) TRY(add_upload(bucket, upload));
      if (!page.truncated) return {};
      request.key_marker = page.next_key_marker;
      request.upload_id_marker = page.next_upload_id_marker;
    }
  }

  Status add_queue_or_topic(const queues::Resource& resource) {
    const std::string name = resource.arn.substr(resource.arn.rfind(':') + 1);
    const Kind kind = resource.queue_id.empty() ? Kind::kTopic : Kind::kQueue;
    TRY(add({.kind = kind, .name = resource.arn, .metadata = compared_metadata(resource)}));
    if (kind == Kind::kTopic) return {};
    const auto see = [&](const Result<queues::Message>& message) {
      Item item{.kind = Kind::kMessage, .name = name};
      if (message.ok()) {
        set_content(item, message->body);
        for (const auto& [key, one] : message->attributes) item.metadata[key] = one.value;
      } else {
        contents_.left_out["the content of a " + label_of(item)] = message.error().message;
      }
      return add(std::move(item));
    };
    const encryption::Vault vault(&server_.keys(), runtime_.random);
    return loops_.run(queues::walk_stored_messages(server_.store(), vault, resource.queue_id, see));
  }

  Runtime& runtime_;
  async::LoopThreads& loops_;
  ObjectServer& server_;
  ContentCache& cache_;
  fault_test::Contents contents_;
};

}  // namespace

void add_contents_route(gateway::Router& router, Runtime& runtime, Services& services) {
  router.add(fault_test::kGetContents,
             [&runtime, &services, cache = std::make_shared<ContentCache>()] {
               return ContentsWalk(runtime, *services.objects, *cache).run();
             });
}

}  // namespace strata::app
