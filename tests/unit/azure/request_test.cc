#include <gtest/gtest.h>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/shared_key.h"
#include "objstore/api/azure/request/tag_query.h"

namespace strata::azure {
namespace {

// Source: "Authorize with Shared Key", the example of Get Container Metadata.
TEST(SharedKey, signs_what_the_documentation_shows) {
  http::RequestHead head;
  head.method = "GET";
  head.path = "/mycontainer";
  head.query = "restype=container&comp=metadata&timeout=20";
  head.headers.add("x-ms-date", "Fri, 26 Jun 2015 23:39:12 GMT");
  head.headers.add("x-ms-version", "2015-02-21");
  const Target target = parse_target("myaccount.blob.core.windows.net", head.path).value();
  const auto query = gateway::Parameters::parse(head.query).value();
  EXPECT_EQ(shared_key_string_to_sign(head, target, query, false),
            "GET\n\n\n\n\n\n\n\n\n\n\n\nx-ms-date:Fri, 26 Jun 2015 23:39:12 GMT\n"
            "x-ms-version:2015-02-21\n/myaccount/mycontainer\ncomp:metadata\nrestype:container\n"
            "timeout:20");
}

bool holds(std::string_view text, const object::Tags& tags) {
  const Result<TagQuery> query = parse_tag_condition(text, "x-ms-if-tags");
  EXPECT_TRUE(query.ok()) << text;
  return query.ok() && query->holds(tags);
}

TEST(TagQuery, compares_as_text) {
  const object::Tags tags = {{"state", "done"}, {"n", "5"}};
  EXPECT_TRUE(holds("\"state\" = 'done' AND \"n\" >= '5'", tags));
  EXPECT_FALSE(holds("\"state\" = 'done' AND n < '5'", tags));
  EXPECT_TRUE(holds("\"state\" <> 'new'", tags));
  EXPECT_FALSE(holds("\"other\" <> 'x'", tags));
  EXPECT_TRUE(holds("n = '5' OR n = '6' AND state = 'new'", tags));
  EXPECT_FALSE(holds("(n = '5' OR n = '6') AND state = 'new'", tags));
  EXPECT_FALSE(parse_tag_condition(std::string(10'000, '('), "x-ms-if-tags").ok());
  EXPECT_TRUE(holds("n = '6' OR n = '5'", tags));
  EXPECT_EQ(parse_tag_search("@container = 'c' AND n = '1'")->container, "c");
  for (const char* bad : {"", "n", "n =", "n = 5", "n = '5' n = '5'", "= '5'", "n = '5' AND"}) {
    EXPECT_FALSE(parse_tag_search(bad).ok()) << bad;
  }
}

std::string little(uint64_t value, size_t bytes) {
  std::string out;
  for (size_t i = 0; i < bytes; ++i) out += static_cast<char>(value >> (8 * i) & 0xff);
  return out;
}

std::string crc(std::string_view text) {
  std::string raw = digest::checksum(digest::ChecksumAlgorithm::kCrc64Nvme, as_bytes(text));
  return {raw.rbegin(), raw.rend()};
}

// The content, or Azure's code of what is wrong with it.
std::string unpacked(const std::string& message, size_t piece) {
  const std::unique_ptr<async::EventLoop> loop = async::EventLoop::create().value();
  async::MemorySource raw(as_bytes(message), piece);
  ExpectedBody stated;
  stated.structured = true;
  TransferBody body(raw, std::move(stated));
  std::string content;
  for (;;) {
    Result<Result<Bytes>> next = async::run_until_complete(*loop, body.next());
    if (!next->ok()) return std::string((*next).error().reason);
    if ((*next)->empty()) return content;
    content += as_text(**next);
  }
}

TEST(TransferBody, unpacks_structured_messages_and_checks_them) {
  const std::string first = "hello ";
  const std::string second = "world";
  const auto segment = [](uint16_t number, const std::string& text) {
    return little(number, 2) + little(text.size(), 8) + text + crc(text);
  };
  const std::string content = segment(1, first) + segment(2, second) + crc(first + second);
  const std::string head = little(1, 1) + little(content.size() + 13, 8) + little(1, 2);
  const std::string whole = head + little(2, 2) + content;
  for (const size_t piece : {1u, 7u, 1000u}) EXPECT_EQ(unpacked(whole, piece), first + second);
  std::string damaged = whole;
  damaged[30] ^= 1;
  EXPECT_EQ(unpacked(damaged, 7), "Crc64Mismatch");
  EXPECT_EQ(unpacked(whole + "x", 7), "InvalidBlobOrBlock");
  EXPECT_EQ(unpacked(whole.substr(0, whole.size() - 1), 7), "InvalidBlobOrBlock");
}

}  // namespace
}  // namespace strata::azure
