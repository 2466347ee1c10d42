// What a browser may do on a stranger's behalf, and what it may not.
#include "strata/console/web_origin.h"

#include <gtest/gtest.h>

namespace strata::app {
namespace {

using Headers = std::vector<std::pair<std::string, std::string>>;

http::RequestHead request(const std::string& method, const Headers& headers, bool secure = false) {
  http::RequestHead head;
  head.method = method;
  head.secure = secure;
  for (const auto& [name, value] : headers) head.headers.add(name, value);
  return head;
}

TEST(WebOrigin, only_names_of_the_browsers_own_machine_are_safe_in_the_clear) {
  for (const char* host : {"localhost", "localhost:9001", "LOCALHOST:1", "127.0.0.1:9001",
                           "127.1.2.3", "[::1]", "[::1]:9001"}) {
    EXPECT_TRUE(is_safe(request("GET", {{"host", host}}))) << host;
  }
  for (const char* host : {"", "example.com", "localhost.example.com", "127.0.0.1.example.com",
                           "127.example.com:9001", "10.0.0.1:9001", "[::2]:9001", "::1"}) {
    EXPECT_FALSE(is_safe(request("GET", {{"host", host}}))) << host;
    EXPECT_TRUE(is_safe(request("GET", {{"host", host}}, true))) << host;
  }
}

TEST(WebOrigin, changes_need_the_pages_own_field) {
  const Headers plain = {{"host", "localhost:9001"}};
  EXPECT_TRUE(is_from_own_page(request("GET", plain), SentBy::kScript));
  EXPECT_FALSE(is_from_own_page(request("POST", plain), SentBy::kScript));
  Headers marked = plain;
  marked.emplace_back("x-strata-console", "1");
  EXPECT_TRUE(is_from_own_page(request("DELETE", marked), SentBy::kScript));
}

TEST(WebOrigin, what_the_browser_says_of_other_pages_is_believed) {
  for (const char* site : {"cross-site", "same-site"}) {
    const Headers headers = {
        {"host", "localhost:9001"}, {"sec-fetch-site", site}, {"x-strata-console", "1"}};
    EXPECT_FALSE(is_from_own_page(request("GET", headers), SentBy::kScript)) << site;
    EXPECT_FALSE(is_from_own_page(request("POST", headers), SentBy::kScript)) << site;
  }
  const Headers typed = {{"host", "localhost:9001"}, {"sec-fetch-site", "none"}};
  EXPECT_TRUE(is_from_own_page(request("GET", typed), SentBy::kScript));
  EXPECT_FALSE(is_from_own_page(request("POST", typed), SentBy::kForm));
}

TEST(WebOrigin, an_origin_is_own_with_its_scheme_and_port) {
  const auto from = [](const char* origin, bool secure) {
    return request("POST",
                   {{"host", "a.example:9001"}, {"origin", origin}, {"x-strata-console", "1"}},
                   secure);
  };
  EXPECT_TRUE(is_from_own_page(from("http://a.example:9001", false), SentBy::kScript));
  EXPECT_TRUE(is_from_own_page(from("https://a.example:9001", true), SentBy::kForm));
  EXPECT_FALSE(is_from_own_page(from("http://a.example:9001", true), SentBy::kScript));
  EXPECT_FALSE(is_from_own_page(from("http://a.example:9000", false), SentBy::kScript));
  EXPECT_FALSE(is_from_own_page(from("null", false), SentBy::kScript));
}

TEST(WebOrigin, a_form_needs_the_browsers_word) {
  EXPECT_FALSE(is_from_own_page(request("POST", {{"host", "localhost"}}), SentBy::kForm));
  const Headers vouched = {{"host", "localhost"}, {"sec-fetch-site", "same-origin"}};
  EXPECT_TRUE(is_from_own_page(request("POST", vouched), SentBy::kForm));
}

TEST(WebOrigin, cookies_are_found_by_their_whole_name) {
  http::Headers fields;
  fields.add("cookie", "a=1; session=two;session_9=three; empty=");
  fields.add("cookie", "later=4");
  EXPECT_EQ(cookie_value(fields, "session"), "two");
  EXPECT_EQ(cookie_value(fields, "session_9"), "three");
  EXPECT_EQ(cookie_value(fields, "later"), "4");
  EXPECT_EQ(cookie_value(fields, "empty"), "");
  EXPECT_EQ(cookie_value(fields, "ession"), "");
}

TEST(WebOrigin, servers_on_other_ports_have_other_cookies) {
  const auto named = [](const char* host) {
    return session_cookie(request("GET", {{"host", host}}));
  };
  EXPECT_EQ(named("localhost:9001"), "strata_session_9001");
  EXPECT_EQ(named("[::1]:9001"), "strata_session_9001");
  EXPECT_EQ(named("[::1]"), "strata_session");
  EXPECT_EQ(named("localhost:a=b;"), "strata_session");
}

}  // namespace
}  // namespace strata::app
