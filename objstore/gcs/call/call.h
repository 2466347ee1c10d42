// Call: one request to carry out, and Answer: what goes back before it touches the connection.
//
// Thread rule: on the event loop of the request's connection; everything passed outlives the task.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/async/byte_source.h"
#include "common/async/task.h"
#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/front/answer.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "common/io/clock.h"
#include "objstore/encryption/key_ring.h"
#include "objstore/gcs/call/operation.h"
#include "objstore/gcs/call/upload_sessions.h"
#include "objstore/gcs/request/authenticator.h"
#include "objstore/iam/directory.h"
#include "objstore/object/object_store.h"
#include "objstore/rules/bucket_rules.h"
#include "objstore/rules/parsed_settings.h"

namespace strata::gcs {

using front::address_of_request;
using front::Answer;
using front::AnswerTask;
using front::empty_answer;

// What operations work with.
struct Service {
  object::ObjectStore& store;
  iam::Directory& directory;
  const io::Clock& clock;
  std::string region;                      // of new buckets, as S3 tells it
  encryption::KeyRing* keys = nullptr;     // null: nothing is encrypted by default
  MemoryAccount* memory = nullptr;         // for documents and listings; null: no limit
  RandomSource* secrets = nullptr;         // fit for access keys; null: none are made
  const Authenticator* signers = nullptr;  // who signed a form; never null
  rules::BucketRulesCache rules;
  rules::SettingsCache settings{};
  UploadSessions sessions;

  // An account as records keep it: nothing where it is the one that owns what names nobody.
  [[nodiscard]] std::string owner_in_record(const std::string& account) const {
    return account == directory.owner_account() ? std::string() : account;
  }
};

struct Call {
  Service& service;
  const OperationInfo& operation;
  const http::RequestHead& head;
  std::string_view peer;
  const front::Parameters& query;
  const access::Caller& caller;
  async::ByteSource& body;
  // The names in the path, decoded; empty where it has none.
  const std::string& bucket_name;
  const std::string& object_name;
  const std::string& third_name;  // what stands after them: an entity, or a destination
  const std::string& fourth_name;
  // The bucket as it was when it was looked up, once; without a name where there is none yet.
  const object::BucketInfo& bucket;
  const rules::BucketRules& rules;
  const rules::ParsedSettings& settings;
};

[[nodiscard]] Answer json_answer(std::string document, int status = 200);

}  // namespace strata::gcs
