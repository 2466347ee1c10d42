#include "strata/base/nbd_address.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "common/runtime/async/socket.h"
#include "tests/support/temp_folder.h"

namespace strata::app {
namespace {

TEST(NbdAddress, what_means_something_in_a_uri_is_encoded) {
  const auto address = NbdAddress::of_socket("/srv/my data/caf\xc3\xa9 & more/nbd.sock");
  ASSERT_TRUE(address.ok());
  EXPECT_EQ(address->uri("db:ro"),
            "nbd+unix:///db%3Aro?socket=/srv/my%20data/caf%C3%A9%20%26%20more/nbd.sock");
  // nbd-client takes the path as it is.
  EXPECT_EQ(address->client_arguments()[1], "/srv/my data/caf\xc3\xa9 & more/nbd.sock");
}

TEST(NbdAddress, a_path_too_long_for_a_socket_is_reached_by_a_shorter_one) {
  const testing::TempFolder folder;
  const std::string deep = folder / std::string(120, 'd');
  std::filesystem::create_directories(deep);
  const std::string path = deep + "/nbd.sock";
  const auto listener = async::Listener::unix_socket(path);
  ASSERT_TRUE(listener.ok()) << listener.error().message;
  const auto address = NbdAddress::of_socket(path);
  ASSERT_TRUE(address.ok());
  const std::string shorter = address->client_arguments()[1];
  EXPECT_LT(shorter.size(), 108U);
  EXPECT_TRUE(async::connect_unix(shorter).ok());
}

TEST(NbdAddress, an_address_of_ipv6_is_named_as_each_program_takes_it) {
  const NbdAddress address(HostPort{"::1", 10809});
  EXPECT_EQ(address.uri("db"), "nbd://[::1]:10809/db");
  EXPECT_EQ(address.client_arguments(), (std::vector<std::string>{"::1", "10809"}));
}

}  // namespace
}  // namespace strata::app
