// WebhookRegistry: the server's webhooks. Those of its options are fixed; the owner can store more
// while it runs, which all servers of a store then share.
//
// Thread rule: any thread; tasks on any loop.
#pragma once

#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "objstore/object/object_store.h"
#include "objstore/services/notifications/webhook_target.h"

namespace strata::notifications {

struct StoredWebhook {
  std::string url{};
  std::string token{};
  bool enabled = true;
  std::map<std::string, std::string> notes{};  // settings that are only read back
  friend bool operator==(const StoredWebhook&, const StoredWebhook&) = default;
  JSON_FIELDS(StoredWebhook, required(url), omit_empty(token), required(enabled), omit_empty(notes))
};
using StoredWebhooks = std::map<std::string, StoredWebhook>;  // by id

class WebhookRegistry {
 public:
  // The references outlive the registry.
  struct Deps {
    const Webhooks& of_options;
    object::ObjectStore& objects;
    store::Coordinator& peers;
    const events::Formats& formats;
    http_client::HttpClient& http_client;
  };

  explicit WebhookRegistry(Deps deps);
  ~WebhookRegistry();
  WebhookRegistry(const WebhookRegistry&) = delete;
  WebhookRegistry& operator=(const WebhookRegistry&) = delete;

  // Reads the stored webhooks, and puts them into effect. Call it at the start and after a reset.
  [[nodiscard]] async::Task<Result<StoredWebhooks>> load();
  // Durable, and in effect on every server, when it returns. kInvalidArgument for what the options
  // would refuse too. The edit may run several times.
  using Edit = std::function<Status(StoredWebhooks& webhooks)>;
  [[nodiscard]] async::Task<Status> change(Edit edit);

  // As events::Targets::Resolver.
  [[nodiscard]] Result<std::shared_ptr<events::Target>> find(std::string_view id) const;
  // Of those that are in effect.
  [[nodiscard]] std::vector<std::string> ids() const;

 private:
  [[nodiscard]] async::Task<Status> try_change(const Edit& edit);
  [[nodiscard]] async::Task<void> follow_peer();
  void publish(const StoredWebhooks& stored);

  const Deps deps_;
  async::KeyMutex loading_{1};
  mutable Mutex mutex_;
  Webhooks current_ GUARDED_BY(mutex_);
};

}  // namespace strata::notifications
