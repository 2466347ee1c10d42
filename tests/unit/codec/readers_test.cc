// What the readers of JSON, TOML and XML refuse before they build a tree.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"
#include "common/base/codec/toml_reader.h"
#include "common/base/codec/xml.h"

namespace strata::codec {
namespace {

std::string times(std::string_view piece, size_t count) {
  std::string text;
  for (size_t i = 0; i < count; ++i) text += piece;
  return text;
}

// "line: why", or nothing for a text that is accepted.
std::string toml_refusal(const std::string& text) {
  const auto parsed = parse_toml(text);
  const auto* const fault = std::get_if<TomlError>(&parsed);
  return fault == nullptr ? "" : std::to_string(fault->line) + ": " + fault->why;
}

TEST(JsonReader, the_limit_on_values_is_exact_for_every_kind_of_value) {
  for (const std::string_view text : {"1", "[ ]", "[[],{ },[[]]]", R"({"a":{"b":[1,2]},"c":null})",
                                      R"(["a,[{","\\",",\",",{"}":""}])"}) {
    const size_t values = count_values(json_or_null(text, kOwnJson));
    JsonLimits limits{.bytes_max = 100, .depth_max = 3, .values_max = values};
    EXPECT_TRUE(parse_json(text, limits).ok()) << text;
    EXPECT_TRUE(parse_ordered_json(text, limits).ok()) << text;
    --limits.values_max;
    EXPECT_EQ(parse_json(text, limits).ok(), values == 1) << text;
  }
}

TEST(JsonReader, a_name_counts_as_twice_however_it_is_spelled) {
  EXPECT_FALSE(parse_ordered_json(R"([{"a":[1],"\u0061":[2]}])", kOwnJson).ok());
  EXPECT_TRUE(parse_ordered_json(R"([{"a":{"a":1}},{"a":1}])", kOwnJson).ok());
}

TEST(JsonReader, a_fault_is_not_looked_for_past_the_limits) {
  EXPECT_EQ(find_json_error("[1,]", kOwnJson), 3U);
  EXPECT_EQ(find_json_error("[1]", kOwnJson), std::nullopt);
  EXPECT_EQ(find_json_error(times("[", 100), kOwnJson), std::nullopt);
}

TEST(TomlReader, every_way_of_nesting_counts_towards_one_depth) {
  const std::string refused = "2: keys and values are nested more than 32 levels";
  for (const size_t depth : {kTomlDepthMax, kTomlDepthMax + 1, size_t{100'000}}) {
    const std::string key = times("a.", depth - 1) + "a";
    for (const std::string& line :
         {key + " = 1", "[" + key + "]", "[[" + key + "]]",
          times("'a' . ", depth - 1) + "\"a\" = 1.5",
          "a = " + times("[", depth - 1) + "1" + times("]", depth - 1),
          "a = " + times("{b = 1, a = ", depth - 1) + "1" + times("}", depth - 1),
          "a = [{" + times("a.", depth - 3) + "a = 1}]"}) {
      EXPECT_EQ(toml_refusal("\n" + line), depth > kTomlDepthMax ? refused : "")
          << line.substr(0, 80);
    }
    EXPECT_EQ(toml_refusal("[a.a]\n" + key.substr(4) + " = 1"),
              depth > kTomlDepthMax ? refused : "");
  }
}

TEST(TomlReader, strings_and_comments_neither_count_nor_hide_a_key) {
  const std::string marks = times("[{.,", 100);
  for (const std::string& line :
       {"# \"'" + marks, "s = '" + marks + "\\'", "s = \"\\\"#" + marks + "\\\\\"",
        std::string("s = \"\""), "s = '''\n" + marks + "''''", "s = '''" + marks + "'''''",
        "s = \"\"\"\\\"\"\"\n" + marks + "\"\"\"\"", "\"" + marks + "\" = 1",
        "s = [ # ]\n" + times("1.5, 07:32:00.5,\n", 100) + "]"}) {
    EXPECT_EQ(toml_refusal(line + "\nb.b = 1"), "") << line;
    EXPECT_TRUE(toml_refusal(line + "\n" + times("b.", 40) + "b = 1").ends_with("32 levels"))
        << line;
  }
}

TEST(TomlReader, keys_headers_and_items_count_as_values) {
  for (const std::string& text :
       {"a = [" + times("{},", kTomlValuesMax) + "]", times("[[a]]\n", kTomlValuesMax + 1),
        times("[[a]]\nb.c = 1\n", kTomlValuesMax / 3 + 1)}) {
    EXPECT_TRUE(toml_refusal(text).ends_with("more than 250000 keys and values"));
  }
}

TEST(XmlReader, attributes_and_texts_are_bounded_with_the_elements) {
  const XmlLimits limits{.elements_max = 1000};
  EXPECT_TRUE(parse_xml("<a>" + times("\n  <b xmlns='n'>x</b>", 999) + "\n</a>", limits).ok());
  for (const std::string& text :
       {"<a" + times(" b=''", 3000) + "/>", "<a>" + times("x<!---->", 3000) + "</a>",
        "<a>" + times("x<?p?>", 3000) + "</a>", "<a>" + times("<![CDATA[]]>", 3000) + "</a>"}) {
    EXPECT_FALSE(parse_xml(text, limits).ok()) << text.substr(0, 30);
  }
}

}  // namespace
}  // namespace strata::codec
