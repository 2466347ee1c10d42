// `mc admin config` for webhooks, and the `service restart` that follows it in MinIO's recipe.
#include "objstore/api/minio_admin/call.h"
#include "objstore/api/minio_admin/config_text.h"
#include "objstore/api/minio_admin/server_calls.h"

namespace strata::minio_admin {
namespace {

gateway::ResponseTask change_config(const ServerCall& call,
                                    notifications::WebhookRegistry::Edit edit) {
  CO_TRY(co_await call.server.webhooks.change(std::move(edit)));
  co_return gateway::empty_response(200);
}

}  // namespace

gateway::ResponseTask get_config(const ServerCall& call) {
  CO_TRY_ASSIGN(notifications::StoredWebhooks webhooks, co_await call.server.webhooks.load());
  CO_TRY_ASSIGN(std::string text, render_config(call.query.get("key"), std::move(webhooks)));
  co_return gateway::text_response(200, "application/octet-stream", std::move(text));
}

gateway::ResponseTask set_config(const ServerCall& call) {
  return change_config(call, std::bind_front(apply_config, call.body));
}

gateway::ResponseTask reset_config(const ServerCall& call) {
  return change_config(call, std::bind_front(clear_config, call.body));
}

// A restart reads the settings again, and the process goes on. Nothing is ever frozen.
gateway::ResponseTask control_service(const ServerCall& call) {
  const std::string_view action = call.query.get("action");
  if (action != "restart" && action != "unfreeze") {
    co_return Error(Code::kUnsupported,
                    "Strata cannot be stopped or frozen by this call. Use `strata stop` or `strata "
                    "fault add`.");
  }
  const bool dry_run = call.query.get("dry-run") == "true";
  if (!dry_run) CO_TRY(co_await call.server.webhooks.load());
  Json out;
  out["action"] = action;
  out["dryRun"] = dry_run;
  out["results"][0]["host"] = call.endpoint;
  co_return json_response(out);
}

}  // namespace strata::minio_admin
