// Objects through the handler, as Google's clients ask for them.
#include "common/base/digest/checksum.h"
#include "tests/unit/gcs/gcs_fixture.h"

namespace strata::gcs {
namespace {

using GcsObjects = GcsFixture;

std::string crc32c_text(std::string_view bytes) {
  return codec::to_base64(digest::checksum(digest::ChecksumAlgorithm::kCrc32c, as_bytes(bytes)));
}

TEST_F(GcsObjects, an_upload_comes_back_by_both_wires) {
  const Reply put = upload("dir/a b", "hello");
  ASSERT_EQ(put.status, 200) << put.body;
  const auto told = json(put);
  EXPECT_EQ(told["name"], "dir/a b");
  EXPECT_EQ(told["size"], "5");
  EXPECT_EQ(told["md5Hash"], "XUFAKrxLKna5cZ2REBfFkg==");
  EXPECT_EQ(told["crc32c"], crc32c_text("hello"));
  EXPECT_EQ(told["metageneration"], "1");
  EXPECT_EQ(told["selfLink"], "http://localhost:4443/storage/v1/b/bucket/o/dir%2Fa%20b");
  const Reply got = media("dir/a b");
  EXPECT_EQ(got.status, 200);
  EXPECT_EQ(got.body, "hello");
  EXPECT_EQ(got.headers.get("x-goog-hash"),
            "crc32c=" + crc32c_text("hello") + ",md5=XUFAKrxLKna5cZ2REBfFkg==");
  EXPECT_EQ(got.headers.get("x-goog-generation"), told["generation"].get<std::string>());
  EXPECT_EQ(get("/bucket/dir/a%20b").body, "hello");
}

TEST_F(GcsObjects, what_s3_wrote_google_reads) {
  ASSERT_EQ(put("/bucket/s3", "written",
                {{"content-type", "text/x"},
                 {"x-amz-meta-a", "b"},
                 {"x-amz-storage-class", "STANDARD_IA"}})
                .status,
            200);
  const auto told = json(ask("GET", path_of("s3")));
  EXPECT_EQ(told["contentType"], "text/x");
  EXPECT_EQ(told["metadata"]["a"], "b");
  EXPECT_EQ(told["storageClass"], "NEARLINE");
  EXPECT_EQ(media("s3").body, "written");
}

TEST_F(GcsObjects, ranges_of_a_download) {
  ASSERT_EQ(upload("k", "0123456789").status, 200);
  const Reply part = media("k", {{"range", "bytes=2-4"}});
  EXPECT_EQ(part.status, 206);
  EXPECT_EQ(part.body, "234");
  EXPECT_EQ(part.headers.get("content-range"), "bytes 2-4/10");
  const Reply beyond = media("k", {{"range", "bytes=10-"}});
  EXPECT_EQ(beyond.status, 416);
  EXPECT_EQ(beyond.headers.get("content-range"), "bytes */10");
}

TEST_F(GcsObjects, a_body_of_document_and_data) {
  for (const std::string end : {"\r\n", "\n"}) {
    const std::string data = "one" + end + "--not the boundary" + end + "two\r";
    const std::string body = "--b" + end + "Content-Type: application/json" + end + end +
                             R"({"name": "m", "metadata": {"Color": "blue"}, "crc32c": ")" +
                             crc32c_text(data) + "\"}" + end + "--b" + end +
                             "Content-Type: text/plain" + end + end + data + end + "--b--" + end;
    for (const size_t piece : {1U, 7U, 100'000U}) {
      piece_bytes_ = piece;
      const Reply reply = ask({"POST",
                               "/upload/storage/v1/b/bucket/o?uploadType=multipart",
                               {{"content-type", "multipart/related; boundary='b'"}},
                               body});
      ASSERT_EQ(reply.status, 200) << reply.body;
      EXPECT_EQ(json(reply)["contentType"], "text/plain");
      EXPECT_EQ(json(reply)["metadata"]["Color"], "blue");
      EXPECT_EQ(media("m").body, data);
    }
  }
}

TEST_F(GcsObjects, a_body_that_is_cut_or_malformed_stores_nothing) {
  const std::string whole = "--b\r\n\r\n{\"name\": \"m\"}\r\n--b\r\n\r\ndata\r\n--b--";
  const auto send_related = [this](std::string body) {
    return ask({"POST",
                "/upload/storage/v1/b/bucket/o?uploadType=multipart",
                {{"content-type", "multipart/related; boundary=b"}},
                std::move(body)});
  };
  for (size_t length = 0; length < whole.size(); ++length) {
    EXPECT_EQ(send_related(whole.substr(0, length)).status, 400) << length;
  }
  EXPECT_EQ(reason(ask("GET", path_of("m"))), "notFound");
  EXPECT_EQ(send_related(whole).status, 200);
  EXPECT_EQ(media("m").body, "data");
}

TEST_F(GcsObjects, a_wrong_checksum_stores_nothing) {
  const std::string wrong = crc32c_text("other");
  const Reply reply = ask({"POST",
                           "/upload/storage/v1/b/bucket/o?uploadType=media&name=x",
                           {{"x-goog-hash", "crc32c=" + wrong}},
                           "bytes"});
  EXPECT_EQ(reply.status, 400);
  EXPECT_EQ(ask("GET", path_of("x")).status, 404);
}

TEST_F(GcsObjects, conditions_on_generations) {
  const std::string first = json(upload("k", "1", "&ifGenerationMatch=0"))["generation"];
  EXPECT_EQ(reason(upload("k", "2", "&ifGenerationMatch=0")), "conditionNotMet");
  const std::string second = json(upload("k", "2", "&ifGenerationMatch=" + first))["generation"];
  EXPECT_GT(std::stoull(second), std::stoull(first));
  EXPECT_EQ(ask("GET", path_of("k") + "?ifGenerationNotMatch=" + second).status, 304);
  EXPECT_EQ(ask("GET", path_of("k") + "?ifGenerationMatch=" + first).status, 412);
  EXPECT_EQ(ask("GET", path_of("k") + "?alt=media&ifGenerationMatch=" + second).body, "2");
  EXPECT_EQ(ask("GET", path_of("k") + "?alt=media&generation=" + first).status, 404);
  EXPECT_EQ(ask("DELETE", path_of("k") + "?ifGenerationMatch=" + first).status, 412);
  EXPECT_EQ(ask("GET", path_of("k") + "?alt=media&generation=0").body, "2") << "whichever it is";
  EXPECT_EQ(ask("DELETE", path_of("k") + "?generation=0&ifGenerationMatch=" + second).status, 204);
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 404);
}

TEST_F(GcsObjects, a_change_of_metadata_counts_the_metageneration) {
  const std::string generation = json(upload("k", "1"))["generation"];
  const Reply patched = ask("PATCH", path_of("k") + "?ifMetagenerationMatch=1",
                            R"({"metadata": {"a": "1", "b": "2"}, "cacheControl": "no-store"})");
  ASSERT_EQ(patched.status, 200) << patched.body;
  EXPECT_EQ(json(patched)["generation"], generation);
  EXPECT_EQ(json(patched)["metageneration"], "2");
  EXPECT_EQ(ask("PATCH", path_of("k") + "?ifMetagenerationMatch=1", "{}").status, 412);
  const auto again = json(ask("PATCH", path_of("k"), R"({"metadata": {"a": null}})"));
  EXPECT_EQ(again["metadata"], nlohmann::json({{"b", "2"}}));
  EXPECT_EQ(again["cacheControl"], "no-store");
  EXPECT_EQ(get("/bucket/k").headers.get("x-amz-meta-b"), "2");
  const auto whole = json(ask("PUT", path_of("k"), R"({"contentType": "a/b"})"));
  EXPECT_FALSE(whole.contains("metadata"));
  EXPECT_FALSE(whole.contains("cacheControl"));
  EXPECT_EQ(whole["metageneration"], "4");
}

TEST_F(GcsObjects, malformed_metadata_is_refused) {
  ASSERT_EQ(upload("k", "1").status, 200);
  for (const char* bad : {R"({"metadata": {"": "1"}})", R"({"metadata": {"a": ["x"]}})",
                          R"({"contentType": "a\nb"})", R"({"metadata": [1]})", R"([])", "{"}) {
    EXPECT_EQ(ask("PATCH", path_of("k"), bad).status, 400) << bad;
  }
}

TEST_F(GcsObjects, listings_have_prefixes_and_pages) {
  for (const char* name : {"a/1", "a/2", "b", "c/1", "d"}) ASSERT_EQ(upload(name, "x").status, 200);
  const auto all = json(ask("GET", "/storage/v1/b/bucket/o?delimiter=%2F"));
  EXPECT_EQ(all["prefixes"], nlohmann::json({"a/", "c/"}));
  EXPECT_EQ(all["items"].size(), 2U);
  std::vector<std::string> names;
  std::string token;
  do {
    const auto page = json(ask("GET",
                               "/storage/v1/b/bucket/o?maxResults=2&fields=items/name%2C"
                               "nextPageToken&pageToken=" +
                                   codec::uri_encode(token, true)));
    for (const auto& item : page["items"]) {
      EXPECT_EQ(item.size(), 1U);
      names.push_back(item["name"]);
    }
    token = page.value("nextPageToken", "");
  } while (!token.empty());
  EXPECT_EQ(names, (std::vector<std::string>{"a/1", "a/2", "b", "c/1", "d"}));
  const auto bounded = json(ask("GET", "/storage/v1/b/bucket/o?startOffset=a%2F2&endOffset=c%2F1"));
  ASSERT_EQ(bounded["items"].size(), 2U);
  EXPECT_EQ(bounded["items"][0]["name"], "a/2");
  const auto globbed = json(ask("GET", "/storage/v1/b/bucket/o?matchGlob=%7Ba%2Cc%7D%2F1"));
  ASSERT_EQ(globbed["items"].size(), 2U);
  EXPECT_EQ(globbed["items"][1]["name"], "c/1");
}

TEST_F(GcsObjects, versions_are_told_with_their_generations) {
  ASSERT_EQ(ask("PATCH", "/storage/v1/b/bucket", R"({"versioning": {"enabled": true}})").status,
            200);
  const std::string first = json(upload("k", "1"))["generation"];
  const std::string second = json(upload("k", "2"))["generation"];
  EXPECT_EQ(ask("GET", path_of("k") + "?alt=media&generation=" + first).body, "1");
  auto listed = json(ask("GET", "/storage/v1/b/bucket/o?versions=true"));
  ASSERT_EQ(listed["items"].size(), 2U);
  EXPECT_FALSE(listed["items"][0].contains("timeDeleted"));
  EXPECT_TRUE(listed["items"][1].contains("timeDeleted"));
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 204);
  EXPECT_EQ(ask("GET", path_of("k")).status, 404);
  EXPECT_EQ(json(ask("GET", "/storage/v1/b/bucket/o?versions=true"))["items"].size(), 2U);
  EXPECT_EQ(ask("DELETE", path_of("k") + "?generation=" + second).status, 204);
  listed = json(ask("GET", "/storage/v1/b/bucket/o?versions=true"));
  ASSERT_EQ(listed["items"].size(), 1U);
  EXPECT_EQ(listed["items"][0]["generation"], first);
}

TEST_F(GcsObjects, gzip_is_unpacked_for_those_who_cannot_read_it) {
  // "hello" as gzip writes it.
  const std::string packed =
      *codec::from_hex("1f8b08000000000000ffcb48cdc9c907008688a610cbff05000000");
  const std::string good = *codec::from_hex("1f8b08000000000000ffcb48cdc9c9070086a6103605000000");
  ASSERT_EQ(upload("z", good, "&contentEncoding=gzip").status, 200);
  const Reply plain = media("z", {{"range", "bytes=0-1"}});
  EXPECT_EQ(plain.status, 200);
  EXPECT_EQ(plain.body, "hello");
  EXPECT_EQ(plain.headers.find("content-encoding"), nullptr);
  const Reply kept = media("z", {{"accept-encoding", "gzip, deflate"}});
  EXPECT_EQ(kept.body, good);
  EXPECT_EQ(kept.headers.get("content-encoding"), "gzip");
  ASSERT_EQ(ask("PATCH", path_of("z"), R"({"cacheControl": "no-transform"})").status, 200);
  EXPECT_EQ(media("z").body, good);
  ASSERT_EQ(upload("bad", packed, "&contentEncoding=gzip").status, 200);
  EXPECT_EQ(media("bad").status, 400) << "said to be gzip, and is not";
}

TEST_F(GcsObjects, a_hold_keeps_an_object_on_both_wires) {
  ASSERT_EQ(upload("k", "1").status, 200);
  ASSERT_EQ(ask("PATCH", path_of("k"), R"({"temporaryHold": true})").status, 200);
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 403);
  EXPECT_EQ(upload("k", "2").status, 403);
  EXPECT_EQ(send({.method = "DELETE", .path = "/bucket/k"}).status, 403);
  ASSERT_EQ(ask("PATCH", path_of("k"), R"({"temporaryHold": false})").status, 200);
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 204);
}

TEST_F(GcsObjects, composed_objects_have_a_checksum_and_no_md5) {
  ASSERT_EQ(upload("1", "one ").status, 200);
  ASSERT_EQ(upload("2", "").status, 200);
  ASSERT_EQ(upload("3", "three").status, 200);
  const Reply composed = ask("POST", path_of("all") + "/compose",
                             R"({"sourceObjects": [{"name": "1"}, {"name": "2"}, {"name": "3"}],
              "destination": {"contentType": "text/plain"}})");
  ASSERT_EQ(composed.status, 200) << composed.body;
  EXPECT_EQ(json(composed)["componentCount"], 3);
  EXPECT_EQ(json(composed)["crc32c"], crc32c_text("one three"));
  EXPECT_FALSE(json(composed).contains("md5Hash"));
  EXPECT_EQ(media("all").body, "one three");
  const Reply missing = ask("POST", path_of("none") + "/compose",
                            R"({"sourceObjects": [{"name": "1"}, {"name": "gone"}]})");
  EXPECT_EQ(missing.status, 404);
  EXPECT_EQ(ask("GET", path_of("none")).status, 404);
}

TEST_F(GcsObjects, copies_keep_or_replace_what_is_said) {
  ASSERT_EQ(upload("from", "bytes").status, 200);
  ASSERT_EQ(ask("PATCH", path_of("from"), R"({"metadata": {"a": "1"}})").status, 200);
  const auto copied = json(ask("POST", path_of("from") + "/copyTo/b/bucket/o/to", "null"));
  EXPECT_EQ(copied["metadata"]["a"], "1");
  const auto rewritten = json(ask("POST", path_of("from") + "/rewriteTo/b/bucket/o/new",
                                  R"({"metadata": {"b": "2"}, "storageClass": "COLDLINE"})"));
  EXPECT_EQ(rewritten["done"], true);
  EXPECT_EQ(rewritten["resource"]["metadata"], nlohmann::json({{"b", "2"}}));
  EXPECT_EQ(rewritten["resource"]["storageClass"], "COLDLINE");
  EXPECT_EQ(media("new").body, "bytes");
}

TEST_F(GcsObjects, moving_leaves_nothing_behind_and_a_hold_prevents_it) {
  ASSERT_EQ(upload("old", "bytes").status, 200);
  const Reply moved = ask("POST", path_of("old") + "/moveTo/o/new%2Fname");
  ASSERT_EQ(moved.status, 200) << moved.body;
  EXPECT_EQ(json(moved)["name"], "new/name");
  EXPECT_EQ(ask("GET", path_of("old")).status, 404);
  EXPECT_EQ(media("new/name").body, "bytes");
  ASSERT_EQ(ask("PATCH", path_of("new/name"), R"({"temporaryHold": true})").status, 200);
  EXPECT_EQ(ask("POST", path_of("new/name") + "/moveTo/o/old").status, 403);
  EXPECT_EQ(ask("GET", path_of("old")).status, 404);
}

TEST_F(GcsObjects, a_long_rewrite_goes_on_by_its_token) {
  const std::string bytes(2'500'000, 'r');
  ASSERT_EQ(upload("long", bytes).status, 200);
  const std::string target =
      path_of("long") + "/rewriteTo/b/bucket/o/copy?maxBytesRewrittenPerCall=1048576";
  auto step = json(ask("POST", target));
  int calls = 1;
  for (; step["done"] == false; ++calls) {
    ASSERT_LT(calls, 5);
    step = json(ask("POST", target + "&rewriteToken=" + step["rewriteToken"].get<std::string>()));
  }
  EXPECT_EQ(calls, 3);
  EXPECT_EQ(step["resource"]["crc32c"], crc32c_text(bytes));
  EXPECT_EQ(media("copy").body, bytes);
}

TEST_F(GcsObjects, a_custom_time_only_moves_on_and_an_event_ends_a_hold) {
  ASSERT_EQ(upload("k", "1").status, 200);
  const auto set = json(ask("PATCH", path_of("k"),
                            R"({"customTime": "2026-01-02T03:04:05Z", "eventBasedHold": true})"));
  EXPECT_EQ(set["customTime"], "2026-01-02T03:04:05Z");
  EXPECT_EQ(reason(ask("PATCH", path_of("k"), R"({"customTime": "2026-01-01T00:00:00Z"})")),
            "invalid");
  EXPECT_EQ(reason(ask("PATCH", path_of("k"), R"({"customTime": null})")), "invalid");
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 403);
  EXPECT_EQ(json(ask("PATCH", path_of("k"), R"({"eventBasedHold": false})"))["eventBasedHold"],
            false);
  EXPECT_EQ(ask("DELETE", path_of("k")).status, 204);
}

TEST_F(GcsObjects, a_key_of_the_customer_reads_what_it_wrote_and_no_other_does) {
  const auto headers = [](char fill, const std::string& head = "x-goog-encryption-") -> Headers {
    const std::string key(32, fill);
    return {{head + "algorithm", "AES256"},
            {head + "key", codec::to_base64(key)},
            {head + "key-sha256", codec::to_base64(digest::sha256(as_bytes(key)))}};
  };
  const std::string target = "/upload/storage/v1/b/bucket/o?uploadType=media&name=secret";
  const Reply stored = ask({"POST", target, headers('a'), "hidden"});
  ASSERT_EQ(stored.status, 200) << stored.body;
  EXPECT_EQ(json(stored)["customerEncryption"]["keySha256"], headers('a')[2].second);
  EXPECT_EQ(media("secret", headers('a')).body, "hidden");
  EXPECT_EQ(reason(media("secret")), "customerEncryptionKeyIsRequired");
  EXPECT_EQ(reason(media("secret", headers('b'))), "customerEncryptionKeyIsIncorrect");
  Headers both = headers('b');
  for (auto& field : headers('a', "x-goog-copy-source-encryption-")) both.push_back(field);
  const Reply copied = ask({"POST", path_of("secret") + "/rewriteTo/b/bucket/o/copy", both, "{}"});
  ASSERT_EQ(copied.status, 200) << copied.body;
  EXPECT_EQ(media("copy", headers('b')).body, "hidden");
  // The URL of a resumable upload remembers the key.
  const Reply begun = ask(
      {"POST", "/upload/storage/v1/b/bucket/o?uploadType=resumable&name=long", headers('c'), "{}"});
  const std::string session = std::string(begun.headers.get("location"));
  EXPECT_EQ(session.find(codec::to_hex(std::string(32, 'c'))), std::string::npos);
  ASSERT_EQ(ask("PUT", session.substr(session.find("/upload")), "resumed").status, 200);
  EXPECT_EQ(media("long", headers('c')).body, "resumed");
}

TEST_F(GcsObjects, a_request_that_comes_packed_is_unpacked) {
  // {"contentType":"a/b"}
  const std::string packed = *codec::from_hex(
      "1f8b0800000000000203ab564acecf2b49cd2b09a92c4855b2524ad44f52aa050022c78072150000"
      "00");
  ASSERT_EQ(upload("k", "1").status, 200);
  const Reply patched = ask({"PATCH", path_of("k"), {{"content-encoding", "gzip"}}, packed});
  ASSERT_EQ(patched.status, 200) << patched.body;
  EXPECT_EQ(json(patched)["contentType"], "a/b");
  EXPECT_EQ(ask({"PATCH", path_of("k"), {{"content-encoding", "gzip"}}, "{}"}).status, 400);
}

}  // namespace
}  // namespace strata::gcs
