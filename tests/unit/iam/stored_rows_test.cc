// The rows of the directory keep their stored form.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "objstore/services/iam/entities.h"

namespace strata::iam {
namespace {

template <typename Entity>
void expect_stored_as(std::string_view text) {
  EXPECT_EQ(codec::encode_json(codec::decode_json<Entity>(text, codec::kOwnJson).value()), text);
  const nlohmann::json whole = codec::json_or_null(text, codec::kOwnJson);
  for (const auto& member : whole.items()) {
    nlohmann::json less = whole;
    less.erase(member.key());
    EXPECT_EQ(codec::read_json<Entity>(less).ok(), member.key() == "tags") << member.key();
  }
}

TEST(StoredRows, keep_their_bytes_and_need_every_member_but_the_tags) {
  expect_stored_as<Account>(
      R"({"canonical_id":"c","created_ms":1,"id":"1","name":"n","root_key":{"active":false,)"
      R"("created_ms":2,"id":"K","secret":"s"}})");
  expect_stored_as<User>(
      R"({"account":"1","attached":["arn"],"created_ms":1,"groups":["g"],"id":"I",)"
      R"("inline":{"p":"{\"Statement\":{\"Action\":\"*\",\"Effect\":\"Deny\",)"
      R"(\"Resource\":\"*\"}}"},"keys":[{"active":false,"created_ms":2,"id":"K","secret":"s"}],)"
      R"("name":"N","path":"/p/","tags":[["k","v"]]})");
  expect_stored_as<UserGroup>(
      R"({"account":"1","attached":["arn"],"created_ms":1,"id":"I",)"
      R"("inline":{"p":"{\"Statement\":{\"Action\":\"*\",\"Effect\":\"Deny\",)"
      R"(\"Resource\":\"*\"}}"},"name":"N","path":"/p/"})");
  expect_stored_as<Role>(
      R"({"account":"1","attached":["arn"],"created_ms":1,"description":"d","id":"I",)"
      R"("inline":{"p":"{\"Statement\":{\"Action\":\"*\",\"Effect\":\"Deny\",)"
      R"(\"Resource\":\"*\"}}"},"name":"N","path":"/p/","session_seconds_max":7200,"tags":[],)"
      R"("trust":"{\"Statement\":{\"Action\":\"sts:AssumeRole\",\"Effect\":\"Allow\",)"
      R"(\"Principal\":{\"AWS\":\"*\"}}}"})");
  expect_stored_as<ManagedPolicy>(
      R"({"account":"1","created_ms":1,"default_version":2,"description":"","id":"I",)"
      R"("last_version":4,"name":"N","path":"/p/","tags":[["k","v"]],"updated_ms":3,)"
      R"("versions":[{"created_ms":5,"document":"{\"Statement\":{\"Action\":\"*\",)"
      R"(\"Effect\":\"Deny\",\"Resource\":\"*\"}}","number":2}]})");
  expect_stored_as<Session>(
      R"({"account":"1","expires_ms":9,"holder_id":"I","key":{"active":false,"created_ms":2,)"
      R"("id":"K","secret":"s"},"name":"n","narrowed":true,)"
      R"("policies":["{\"Statement\":{\"Action\":\"*\",\"Effect\":\"Deny\",)"
      R"(\"Resource\":\"*\"}}"],"role":"r","tags":[["k","v"]],"token":"t","user":""})");
}

}  // namespace
}  // namespace strata::iam
