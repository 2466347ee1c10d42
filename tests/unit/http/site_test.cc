#include "common/net/http/site.h"

#include <gtest/gtest.h>

namespace strata::http {
namespace {

using Told = std::vector<std::pair<std::string, std::string>>;

RequestHead sent(const Site& site, std::string_view peer, const Told& told) {
  RequestHead head;
  head.headers.add("host", "bucket.inner:9000");
  for (const auto& [name, value] : told) head.headers.add(name, value);
  resolve_client(site, peer, false, head);
  return head;
}

TEST(Site, only_a_trusted_proxy_says_who_is_calling) {
  const Site site{{*parse_network("10.0.0.0/8")}};
  const Told told = {{"x-forwarded-for", "6.6.6.6, 192.0.2.7"},
                     {"x-forwarded-for", "10.0.0.2"},
                     {"x-forwarded-proto", "https"}};
  EXPECT_EQ(sent(site, "10.0.0.1", told).client, "192.0.2.7") << "the client wrote what is before";
  EXPECT_TRUE(sent(site, "10.0.0.1", told).secure);
  EXPECT_EQ(sent(site, "11.0.0.1", told).client, "11.0.0.1");
  EXPECT_FALSE(sent(site, "11.0.0.1", told).secure);
}

TEST(Site, addresses_are_read_as_proxies_write_them) {
  const Site site{{*parse_network("::1")}};
  for (const auto& [written, meant] : Told{{"192.0.2.7:4711", "192.0.2.7"},
                                           {"::ffff:192.0.2.7", "192.0.2.7"},
                                           {"[2001:db8::1]:4711", "2001:db8::1"},
                                           {"0.0.0.0/0", "unknown"},
                                           {"_hidden", "unknown"}}) {
    EXPECT_EQ(sent(site, "::1", {{"x-forwarded-for", written}}).client, meant) << written;
  }
}

TEST(Site, links_begin_with_the_public_url) {
  const Site site{.url = parse_public_url("HTTPS://S3.example.com:8443/").value()};
  const RequestHead head = sent(site, "127.0.0.1", {});
  EXPECT_EQ(address_of_request(head), "https://s3.example.com:8443");
  EXPECT_EQ(address_of_request(head, HostNames::kResource), "https://bucket.inner:8443");
  EXPECT_FALSE(head.secure) << "it may have come past the proxy";
  const Site none;
  EXPECT_EQ(address_of_request(sent(none, "127.0.0.1", {})), "http://bucket.inner:9000");
}

TEST(Site, a_public_url_is_a_scheme_and_a_host) {
  EXPECT_EQ(parse_public_url("https://[::1]:443").value(), "https://[::1]");
  for (const char* bad : {"", "example.com", "ftp://a", "https://", "https://a/b", "http://a:0",
                          "http://a:65536", "http://user@a", "http://a?b"}) {
    EXPECT_FALSE(parse_public_url(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace strata::http
