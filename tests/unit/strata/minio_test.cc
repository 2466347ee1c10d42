// What was written for MinIO, in this program's terms: its command line and its variables.
#include <gtest/gtest.h>

#include <fstream>

#include "common/runtime/io/posix_file_system.h"
#include "strata/serve/minio_arguments.h"
#include "strata/serve/minio_variables.h"
#include "tests/support/temp_folder.h"

namespace strata::app {
namespace {

using Texts = std::vector<std::string>;

Texts given(const ServeArguments& arguments, std::string_view key) {
  return arguments.values.at(find_option_by_key(key).value());
}

TEST(MinioCommand, ranges_of_folders_are_written_out) {
  EXPECT_EQ(expand_folders({"/data"}).value(), (Texts{"/data"}));
  EXPECT_EQ(expand_folders({"/disk{1...3}", "/x"}).value(),
            (Texts{"/disk1", "/disk2", "/disk3", "/x"}));
  EXPECT_EQ(expand_folders({"/a{1...2}/b{09...10}"}).value(),
            (Texts{"/a1/b09", "/a1/b10", "/a2/b09", "/a2/b10"}));
  for (const char* bad : {"/disk{1..3}", "/disk{3...1}", "/disk{a...b}", "/disk{1...99999999999}",
                          "/a{1...20}/b{1...20}", "http://host{1...4}/data", "/disk{1...3"}) {
    EXPECT_FALSE(expand_folders({bad}).ok()) << bad;
  }
}

TEST(MinioCommand, one_folder_is_the_data_folder_and_several_are_drives) {
  ServeArguments one;
  MinioCommand command;
  command.folders = {"/data"};
  command.console_address = "127.0.0.1:9001";
  ASSERT_TRUE(translate(command, one).ok());
  EXPECT_EQ(given(one, "data"), (Texts{"/data"}));
  EXPECT_EQ(given(one, "drive"), Texts());
  EXPECT_EQ(given(one, "s3"), (Texts{":9000"}));
  EXPECT_EQ(given(one, "admin"), (Texts{"127.0.0.1:9001"}));
  EXPECT_TRUE(one.s3_names_no_host);
  EXPECT_FALSE(one.admin_names_no_host);
  ServeArguments several;
  several.values.at(find_option_by_key("data").value()) = {"/var/strata"};
  command.folders = {"/disk{1...2}"};
  ASSERT_TRUE(translate(command, several).ok());
  EXPECT_EQ(given(several, "data"), (Texts{"/var/strata"})) << "what was given stays";
  EXPECT_EQ(given(several, "drive"), (Texts{"/disk1/drive", "/disk2/drive"}));
}

class MinioVariablesTest : public ::testing::Test {
 protected:
  std::string file(const std::string& name, const std::string& text) {
    const std::string path = folder_.path() + "/" + name;
    std::ofstream(path) << text;
    return path;
  }
  Result<MinioVariables> read(MinioVariables::Environment environment) {
    return MinioVariables::read(files_, std::move(environment));
  }
  strata::testing::TempFolder folder_;
  io::PosixFileSystem files_;
};

TEST_F(MinioVariablesTest, what_is_an_option_here_is_used_and_gives_way) {
  const MinioVariables minio = read({{"MINIO_REGION", "eu-central-1"},
                                     {"MINIO_DOMAIN", "a.example,b.example"},
                                     {"MINIO_API_CORS_ALLOW_ORIGIN", "https://example.com"},
                                     {"MINIO_DEFAULT_BUCKETS", "one,two:download,three:none"}})
                                   .value();
  OptionValues values;
  minio.read_into(values);
  ServeOptions options = values.resolve().value();
  EXPECT_EQ(options.region, "eu-central-1");
  EXPECT_FALSE(options.any_region);
  EXPECT_EQ(options.domains, (Texts{"a.example", "b.example"}));
  EXPECT_EQ(options.cors_origins, (Texts{"https://example.com"}));
  EXPECT_EQ(options.buckets, (Texts{"one", "two", "three"}));
  EXPECT_EQ(options.public_buckets.size(), 1U);
  values.set(find_option_by_key("region").value(), Layer::kFile, {"us-west-2"});
  EXPECT_EQ(values.resolve()->region, "us-west-2");
  EXPECT_TRUE(minio.unused(false).empty());
}

TEST_F(MinioVariablesTest, a_bad_value_is_told_with_the_variables_name) {
  OptionValues values;
  read({{"MINIO_REGION", "Some Where"}})->read_into(values);
  const Result<ServeOptions> options = values.resolve();
  ASSERT_FALSE(options.ok());
  EXPECT_NE(options.error().message.find("MINIO_REGION: "), std::string::npos);
}

TEST_F(MinioVariablesTest, secrets_are_read_from_files) {
  const MinioVariables minio =
      read({{"MINIO_ROOT_USER_FILE", file("user", "owner\n")},
            {"MINIO_ROOT_PASSWORD_FILE", file("password", "s3cret s3cret\n")}})
          .value();
  EXPECT_STREQ(minio.find("MINIO_ROOT_USER"), "owner");
  EXPECT_STREQ(minio.find("MINIO_ROOT_PASSWORD"), "s3cret s3cret");
  const auto missing = read({{"MINIO_ROOT_USER_FILE", "no-such-secret"}});
  ASSERT_FALSE(missing.ok());
  EXPECT_NE(missing.error().message.find("MINIO_ROOT_USER_FILE"), std::string::npos);
}

TEST_F(MinioVariablesTest, a_file_of_variables_is_read_as_a_shell_would) {
  const std::string path = file("config.env",
                                "# for the service\nexport MINIO_ROOT_USER=\"owner\"\n"
                                "MINIO_REGION='eu-west-1'\nPATH=/nowhere\n");
  const MinioVariables minio = read({{"MINIO_CONFIG_ENV_FILE", path}}).value();
  EXPECT_STREQ(minio.find("MINIO_ROOT_USER"), "owner");
  EXPECT_STREQ(minio.find("MINIO_REGION"), "eu-west-1");
  EXPECT_EQ(minio.find("PATH"), nullptr);
}

TEST_F(MinioVariablesTest, what_has_no_effect_is_named_unless_it_is_off) {
  const MinioVariables minio = read({{"MINIO_BROWSER", "off"},
                                     {"MINIO_COMPRESSION_ENABLE", "on"},
                                     {"MINIO_KMS_SECRET_KEY", "k:c2VjcmV0"},
                                     {"MINIO_ROOT_USER", "owner"},
                                     {"MINIO_PROMETHEUS_AUTH_TYPE", "public"},
                                     {"MINIO_VOLUMES", "/data"}})
                                   .value();
  EXPECT_EQ(minio.unused(false),
            (Texts{"MINIO_COMPRESSION_ENABLE", "MINIO_KMS_SECRET_KEY", "MINIO_VOLUMES"}));
  EXPECT_EQ(minio.unused(true), (Texts{"MINIO_COMPRESSION_ENABLE", "MINIO_KMS_SECRET_KEY"}));
  EXPECT_TRUE(minio.public_metrics());
}

}  // namespace
}  // namespace strata::app
