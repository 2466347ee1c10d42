// Service: the dependencies shared by the operations of all object APIs. Copies share the caches of
// parsed bucket configuration.
//
// Thread rule: any loop.
#pragma once

#include <memory>
#include <string>

#include "common/base/memory_account.h"
#include "common/runtime/io/clock.h"
#include "objstore/object/bucket_config/cache/bucket_rules.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/object/bucket_config/cache/parsed_settings.h"
#include "objstore/object/object_store.h"
#include "objstore/services/iam/directory.h"

namespace strata::events {
struct Hub;
}  // namespace strata::events

namespace strata::api {

// A snapshot of a bucket and its configuration. The name is empty if the request has no bucket.
struct Bucket {
  object::BucketInfo info;
  bucket_config::BucketRules rules;
  std::shared_ptr<const bucket_config::ParsedSettings> parsed;

  [[nodiscard]] const bucket_config::ParsedSettings& settings() const noexcept;
};

// Everything that it refers to outlives all of its copies.
struct Service {
  object::ObjectStore& store;
  iam::Directory& directory;  // accounts, users and keys
  const io::Clock& clock;
  std::string region = "us-east-1";     // of new buckets, as S3 reports it
  encryption::KeyRing* keys = nullptr;  // null: only customers' keys encrypt
  MemoryAccount* memory = nullptr;      // for documents and listings; null: no limit
  bucket_config::KeyOptions key_options{};
  std::shared_ptr<bucket_config::BucketRulesCache> rules =
      std::make_shared<bucket_config::BucketRulesCache>(directory.owner_account());
  std::shared_ptr<bucket_config::SettingsCache> settings =
      std::make_shared<bucket_config::SettingsCache>();
  events::Hub* events = nullptr;        // null: nothing delivers events
  bool versions_imply_current = false;  // s3:GetObjectVersion also allows s3:GetObject, as on MinIO
  bool allows_cors_credentials = true;  // in the GCS XML API, unlike Google

  // kNotFound/no_such_bucket.
  [[nodiscard]] async::Task<Result<Bucket>> find_bucket(std::string name) const;
  // Checks write conditions against the current object, for the non-final steps of an upload. The
  // arguments outlive the task.
  [[nodiscard]] async::Task<Status> check_now(const std::string& bucket, const std::string& key,
                                              const object::Conditions& conditions) const;
  [[nodiscard]] bucket_config::KeyContext key_context() const {
    return {keys, region, directory.owner_account(), key_options};
  }
  // An account as stored in records: empty for the server's owner account.
  [[nodiscard]] std::string owner_in_record(const std::string& account) const {
    return account == directory.owner_account() ? std::string() : account;
  }
};

// The stored owner of a new version: the writer, or empty for the bucket's owner.
[[nodiscard]] std::string owner_of_new(const bucket_config::BucketRules& rules,
                                       const std::string& writer);

}  // namespace strata::api
