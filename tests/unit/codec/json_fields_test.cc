#include "common/base/codec/json_fields.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>

namespace strata::codec {
namespace {

enum class Medium : uint8_t { kDisk, kTape };
JSON_NAMES(Medium, "disk", "tape")

struct SampleLimits {
  uint16_t depth = 7;
  std::optional<int64_t> offset;
  JSON_FIELDS(SampleLimits, depth, offset)
};

struct Reversed : JsonCodec<std::string> {
  static void write(const std::string& text, nlohmann::json& out) {
    out = std::string(text.rbegin(), text.rend());
  }
};

struct Sample {
  std::string name;
  uint64_t size = 0;
  Medium medium{};
  SampleLimits limits;
  std::vector<SampleLimits> earlier;
  std::map<std::string, std::set<std::string>> tags;
  std::optional<double> ratio;
  std::chrono::sys_time<std::chrono::milliseconds> created;
  std::pair<bool, std::string> pair;
  nlohmann::json extra;
  JSON_FIELDS(Sample, required(name), omit_empty(named("size_bytes", size)), medium, flat(limits),
              omit_empty(earlier), tags, nullable(ratio), created, omit_empty(pair.first),
              omit_empty(via<Reversed>(pair.second)), omit_empty(extra))
};

std::string round_trip(std::string_view text) {
  const Result<Sample> sample = decode_json<Sample>(text, kOwnJson);
  return sample.ok() ? encode_json(*sample) : sample.error().message;
}

TEST(JsonFields, AbsentAndNullMembersKeepTheirDefaults) {
  EXPECT_EQ(round_trip(R"({"name":"a","depth":null,"other":1})"),
            R"({"created":0,"depth":7,"medium":"disk","name":"a","ratio":null,"tags":{}})");
}

TEST(JsonFields, EveryKindOfMemberSurvives) {
  const std::string text =
      R"({"created":5,"depth":65535,"earlier":[{"depth":1,"offset":0}],"extra":[1,{}],)"
      R"("first":true,"medium":"tape","name":"","offset":-9223372036854775808,"ratio":0.5,)"
      R"("size_bytes":18446744073709551615,"tags":{"a":["x","y"],"b":[]}})";
  EXPECT_EQ(round_trip(text), text);
  EXPECT_NE(round_trip(R"({"name":"a","second":"abc"})").find(R"("second":"cba")"),
            std::string::npos);
}

TEST(JsonFields, ErrorsNameTheMember) {
  EXPECT_EQ(round_trip("[]"), "the JSON must be an object");
  EXPECT_EQ(round_trip("{}"), "the member 'name' must be a string");
  const std::map<std::string, std::string> cases{
      {R"("size_bytes":-1)", "'size_bytes' must be a whole number, 0 or greater"},
      {R"("size_bytes":1.5)", "'size_bytes' must be a whole number, 0 or greater"},
      {R"("depth":65536)", "'depth' must be a whole number from 0 to 65535"},
      {R"("offset":9223372036854775808)", "'offset' must be a whole number"},
      {R"("medium":"card")", "'medium' must be one of disk, tape"},
      {R"("earlier":{})", "'earlier' must be a list"},
      {R"("earlier":[1])", "'earlier[]' must be an object"},
      {R"("tags":[])", "'tags' must be an object"},
      {R"("ratio":"1")", "'ratio' must be a number"},
      {R"("first":1)", "'first' must be true or false"}};
  for (const auto& [member, error] : cases) {
    EXPECT_EQ(round_trip(R"({"name":"a",)" + member + "}"), "the member " + error);
  }
}

TEST(JsonFields, UnknownMembersCanBeRefusedAtAnyDepth) {
  const auto tree = json_or_null(R"({"name":"a","depth":1,"earlier":[{"deep":1}]})", kOwnJson);
  const Result<Sample> sample = read_json<Sample>(tree, UnknownMembers::kRefuse);
  ASSERT_FALSE(sample.ok());
  EXPECT_EQ(sample.error().message, "there is no member 'deep'; the members are depth, offset");
}

TEST(JsonFields, SchemasRequireWhatIsAlwaysReadOrWritten) {
  nlohmann::json read;
  JsonCodec<Sample>::describe({read});
  EXPECT_EQ(read["required"].dump(), R"(["name"])");
  EXPECT_EQ(read["properties"]["ratio"].dump(), R"({"anyOf":[{"type":"number"},{"type":"null"}]})");

  nlohmann::json written;
  nlohmann::json components;
  JsonCodec<Sample>::describe({written, &components});
  EXPECT_EQ(written["$ref"], "#/components/schemas/Sample");
  EXPECT_EQ(components["Sample"]["required"].dump(),
            R"(["name","medium","depth","tags","ratio","created"])");
  EXPECT_EQ(components["Sample"]["properties"]["earlier"]["items"]["$ref"],
            "#/components/schemas/SampleLimits");
}

}  // namespace
}  // namespace strata::codec
