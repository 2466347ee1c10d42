// Resumable uploads: interrupted, continued, asked about, of a known and an unknown length.
#include <fmt/format.h>

#include "tests/unit/gcs/gcs_fixture.h"

namespace strata::gcs {
namespace {

class Resumable : public GcsFixture {
 protected:
  // Where the upload goes on, as a target on this server.
  std::string begin(const std::string& name, Headers headers = {}, std::string document = "{}",
                    const std::string& more = "") {
    const Reply begun =
        ask({"POST", "/upload/storage/v1/b/bucket/o?uploadType=resumable&name=" + name + more,
             std::move(headers), std::move(document)});
    EXPECT_EQ(begun.status, 200) << begun.body;
    const std::string location(begun.headers.get("location"));
    const std::string address = "http://localhost:4443";
    EXPECT_TRUE(location.starts_with(address)) << location;
    return location.substr(std::min(address.size(), location.size()));
  }
  Reply piece(const std::string& session, std::string range, std::string bytes) {
    return ask({"PUT", session, {{"content-range", std::move(range)}}, std::move(bytes)});
  }
};

TEST_F(Resumable, pieces_of_an_unknown_whole) {
  const std::string session = begin("k", {}, R"({"contentType": "a/b"})");
  const Reply first = piece(session, "bytes 0-4/*", "01234");
  EXPECT_EQ(first.status, 308);
  EXPECT_EQ(first.headers.get("range"), "bytes=0-4");
  EXPECT_EQ(ask("GET", path_of("k")).status, 404);
  const Reply last = piece(session, "bytes 5-9/10", "56789");
  ASSERT_EQ(last.status, 200) << last.body;
  EXPECT_EQ(json(last)["contentType"], "a/b");
  EXPECT_EQ(json(last)["size"], "10");
  EXPECT_EQ(json(last)["md5Hash"], "eB5eJF1ptWaXm4bijSPyxw==");
  EXPECT_EQ(media("k").body, "0123456789");
}

TEST_F(Resumable, a_question_never_ends_an_upload_that_lacks_bytes) {
  const std::string session = begin("k");
  const Reply nothing = piece(session, "bytes */*", "");
  EXPECT_EQ(nothing.status, 308);
  EXPECT_EQ(nothing.headers.find("range"), nullptr);
  ASSERT_EQ(piece(session, "bytes 0-4/*", "01234").status, 308);
  for (const char* question : {"bytes */*", "bytes */10"}) {
    const Reply told = piece(session, question, "");
    EXPECT_EQ(told.status, 308);
    EXPECT_EQ(told.headers.get("range"), "bytes=0-4");
  }
  // Go's library ends an upload so whose length is a multiple of its pieces'.
  EXPECT_EQ(piece(session, "bytes */5", "").status, 200);
  EXPECT_EQ(piece(session, "bytes */*", "").status, 200) << "its answer may have been lost";
  EXPECT_EQ(media("k").body, "01234");
}

TEST_F(Resumable, bytes_sent_twice_count_once_and_none_may_be_missing) {
  const std::string session = begin("k");
  ASSERT_EQ(piece(session, "bytes 0-4/*", "01234").status, 308);
  EXPECT_EQ(piece(session, "bytes 7-9/10", "789").status, 400);
  EXPECT_EQ(piece(session, "bytes 0-4/*", "01234").headers.get("range"), "bytes=0-4");
  EXPECT_EQ(piece(session, "bytes 3-9/10", "3456789").status, 200);
  EXPECT_EQ(media("k").body, "0123456789");
}

TEST_F(Resumable, all_in_one_stream) {
  const std::string session = begin("k");
  const Reply done =
      ask({"PUT", session, {{"content-range", "bytes 0-*/*"}}, std::string(100'000, 's'), true});
  ASSERT_EQ(done.status, 200) << done.body;
  EXPECT_EQ(json(done)["size"], "100000");
  const std::string whole = begin("w");
  EXPECT_EQ(ask("PUT", whole, "bytes").status, 200);
  EXPECT_EQ(media("w").body, "bytes");
}

TEST_F(Resumable, an_empty_object) {
  EXPECT_EQ(piece(begin("a"), "bytes */0", "").status, 200);
  EXPECT_EQ(ask("PUT", begin("b")).status, 200);
  EXPECT_EQ(json(ask("GET", path_of("a")))["size"], "0");
  EXPECT_EQ(json(ask("GET", path_of("b")))["md5Hash"], "1B2M2Y8AsgTpgAmY7PhCfg==");
}

TEST_F(Resumable, a_restart_in_between_loses_nothing) {
  const std::string session = begin("k");
  ASSERT_EQ(piece(session, "bytes 0-4/*", "01234").status, 308);
  serve({});
  EXPECT_EQ(piece(session, "bytes */*", "").headers.get("range"), "bytes=0-4");
  const Reply last = piece(session, "bytes 5-9/10", "56789");
  ASSERT_EQ(last.status, 200);
  EXPECT_EQ(json(last)["md5Hash"], "eB5eJF1ptWaXm4bijSPyxw==");
  EXPECT_EQ(media("k").body, "0123456789");
}

TEST_F(Resumable, the_md5_goes_on_from_any_byte_of_what_is_encrypted) {
  serve_with_keys();
  std::string all;
  for (int i = 0; all.size() < 600; ++i) all += std::to_string(i);
  const std::string session =
      begin("k", {}, "{}", "&kmsKeyName=projects/p/locations/l/keyRings/r/cryptoKeys/k");
  size_t at = 0;
  for (const size_t bytes : {1u, 62u, 1u, 128u, 3u, 200u}) {
    const std::string range = fmt::format("bytes {}-{}/*", at, at + bytes - 1);
    ASSERT_EQ(piece(session, range, all.substr(at, bytes)).status, 308);
    at += bytes;
  }
  const Reply last = piece(session, fmt::format("bytes {}-*/*", at), all.substr(at));
  EXPECT_EQ(json(last)["md5Hash"], codec::to_base64(digest::md5(as_bytes(all))));
}

// As all parts were before records had a progress, and as S3's clients can send them.
TEST_F(Resumable, parts_that_left_no_progress_are_counted_and_read) {
  const std::string session = begin("k");
  ASSERT_EQ(piece(session, "bytes 0-99/*", std::string(100, 'x')).status, 308);
  const std::string uploads = get("/bucket", "uploads").body;
  const std::string id = uploads.substr(uploads.find("<UploadId>") + 10, 32);
  ASSERT_EQ(ask("PUT", "/bucket/k?partNumber=1&uploadId=" + id, "01234").status, 200);
  EXPECT_EQ(piece(session, "bytes */*", "").headers.get("range"), "bytes=0-4");
  EXPECT_EQ(json(piece(session, "bytes 5-9/10", "56789"))["md5Hash"], "eB5eJF1ptWaXm4bijSPyxw==");
}

TEST_F(Resumable, conditions_and_checksums_of_the_beginning_count_at_the_end) {
  const std::string session = begin("k", {}, "{}", "&ifGenerationMatch=0");
  ASSERT_EQ(upload("k", "other").status, 200);
  EXPECT_EQ(piece(session, "bytes 0-4/5", "01234").status, 412);
  EXPECT_EQ(media("k").body, "other");
  const std::string wrong = begin("c", {}, R"({"crc32c": "AAAAAA=="})");
  EXPECT_EQ(piece(wrong, "bytes 0-4/5", "01234").status, 400);
  EXPECT_EQ(ask("GET", path_of("c")).status, 404);
  const std::string md5 = begin("m", {}, R"({"md5Hash": "eB5eJF1ptWaXm4bijSPyxw=="})");
  EXPECT_EQ(piece(md5, "bytes 0-4/*", "01234").status, 308);
  EXPECT_EQ(piece(md5, "bytes 5-9/10", "56789").status, 200);
}

TEST_F(Resumable, a_session_is_for_its_object_and_nobody_can_make_one_up) {
  const std::string session = begin("mine");
  std::string other = session;
  other.replace(other.find("name=mine"), 9, "name=your");
  EXPECT_EQ(piece(other, "bytes 0-4/5", "01234").status, 404);
  std::string guessed = session;
  guessed.back() = guessed.back() == '0' ? '1' : '0';
  EXPECT_EQ(piece(guessed, "bytes 0-4/5", "01234").status, 404);
  // Whoever has the URL needs nothing else.
  peer_address_ = "10.0.0.1:5";
  EXPECT_EQ(piece(session, "bytes 0-4/5", "01234").status, 200);
}

TEST_F(Resumable, a_cancelled_upload_is_gone) {
  const std::string session = begin("k");
  EXPECT_EQ(ask("DELETE", session).status, 499);
  EXPECT_EQ(piece(session, "bytes */*", "").status, 404);
}

TEST_F(Resumable, libraries_that_cannot_see_a_308) {
  const std::string session = begin("k");
  const Reply told = ask(
      {"PUT", session, {{"content-range", "bytes 0-1/*"}, {"x-guploader-no-308", "yes"}}, "01"});
  EXPECT_EQ(told.status, 200);
  EXPECT_EQ(told.headers.get("x-http-status-code-override"), "308");
}

}  // namespace
}  // namespace strata::gcs
