// Cloud Storage and S3 over the same memory: what one writes the other reads.
#pragma once

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "common/base/codec/text.h"
#include "objstore/api/gcs/gcs_protocol.h"
#include "tests/disk/memory_file_system.h"
#include "tests/unit/s3/s3_fixture.h"

namespace strata::gcs {

using s3::FakeExchange;
using s3::Headers;
using s3::kKey;
using s3::kSecret;
using s3::Reply;

struct GcsCall {
  std::string method = "GET";
  std::string target = "/";
  Headers headers{};
  std::string body{};
  bool chunked = false;
};

class GcsFixture : public s3::S3Fixture {
 protected:
  GcsFixture() { serve({}); }

  // Serves with another configuration from now on.
  void serve(Config config, bool open = true) {
    config.session_secret = "secret";
    config.secrets = &random_;
    if (open && config.clients.local.key.empty()) config.clients.local.key = kKey;
    const api::Service service{sealed_ ? *sealed_ : objects_, directory_, clock_, region_,
                               ring_.get()};
    google_ = std::make_unique<GcsProtocol>(service, std::move(config));
    gcs_ = std::make_unique<gateway::Pipeline>(*google_);
  }

  void serve_with_keys() {
    ring_ = encryption::KeyRing::open(files_, "keys", clock_, random_).value();
    sealed_ = std::make_unique<object::ObjectStore>(store_, clock_, random_, ring_.get());
    serve({});
  }

  // A URL as Google's libraries sign it with an HMAC key.
  std::string signed_target(const std::string& method, const std::string& path,
                            const std::string& secret, const std::string& more = "") {
    const std::string now = codec::format_iso8601_basic(clock_.now);
    const std::string scope = now.substr(0, 8) + "/auto/storage/goog4_request";
    const std::string query = "X-Goog-Algorithm=GOOG4-HMAC-SHA256&X-Goog-Credential=" +
                              codec::uri_encode(std::string(kKey) + "/" + scope, true) +
                              "&X-Goog-Date=" + now +
                              "&X-Goog-Expires=60&X-Goog-SignedHeaders=host" + more;
    const std::string canonical =
        method + "\n" + path + "\n" + query + "\nhost:localhost:4443\n\nhost\nUNSIGNED-PAYLOAD";
    const std::string text = "GOOG4-HMAC-SHA256\n" + now + "\n" + scope + "\n" +
                             codec::to_hex(digest::sha256(as_bytes(canonical)));
    std::string key = "GOOG4" + secret;
    for (const std::string& step : {now.substr(0, 8), std::string("auto"), std::string("storage"),
                                    std::string("goog4_request"), text}) {
      key = digest::hmac_sha256(as_bytes(key), as_bytes(step));
    }
    return path + "?" + query + "&X-Goog-Signature=" + codec::to_hex(std::string_view(key));
  }

  Reply ask(const GcsCall& call) {
    http::RequestHead head;
    head.method = call.method;
    head.set_target(call.target);
    bool has_host = false;
    for (const auto& [name, value] : call.headers) {
      head.headers.add(name, value);
      has_host = has_host || name == "host";
    }
    if (!has_host) head.headers.add("host", "localhost:4443");
    head.chunked = call.chunked;
    if (!call.chunked && !call.body.empty()) head.content_length = call.body.size();
    FakeExchange exchange(std::move(head), call.body, piece_bytes_, peer_address_);
    const Result<void> done = async::run_until_complete(*loop_, gcs_->handle(exchange));
    CHECK(done.ok() && exchange.responded());
    Reply reply;
    reply.status = exchange.answer->status;
    reply.headers = exchange.answer->headers;
    reply.body = std::move(exchange.sent);
    reply.announced = exchange.announced;
    return reply;
  }
  Reply ask(std::string method, std::string target, std::string body = "") {
    return ask({std::move(method), std::move(target), {}, std::move(body)});
  }

  static nlohmann::json json(const Reply& reply) {
    auto parsed = nlohmann::json::parse(reply.body, nullptr, false);
    EXPECT_FALSE(parsed.is_discarded()) << reply.body;
    return parsed.is_object() ? parsed : nlohmann::json::object();
  }
  // Google's reason of a refusal, or "".
  static std::string reason(const Reply& reply) {
    if (reply.status < 300) return "";
    const auto error = json(reply);
    if (!error.contains("error")) return "no error";
    return error["error"]["errors"][0]["reason"];
  }

  static std::string name_of(const std::string& object) { return codec::uri_encode(object, true); }
  static std::string path_of(const std::string& object) {
    return "/storage/v1/b/bucket/o/" + name_of(object);
  }
  Reply upload(const std::string& object, std::string bytes, const std::string& more = "") {
    return ask("POST",
               "/upload/storage/v1/b/bucket/o?uploadType=media&name=" + name_of(object) + more,
               std::move(bytes));
  }
  Reply media(const std::string& object, Headers headers = {}) {
    return ask({"GET", path_of(object) + "?alt=media", std::move(headers)});
  }

  size_t piece_bytes_ = 777;
  io::MemoryFileSystem files_;
  std::unique_ptr<encryption::KeyRing> ring_;  // null: the server has no keys
  std::unique_ptr<object::ObjectStore> sealed_;
  std::unique_ptr<GcsProtocol> google_;
  std::unique_ptr<gateway::Pipeline> gcs_;
};

}  // namespace strata::gcs
