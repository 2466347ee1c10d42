// The archive as its readers see it: from the end, by its directory.
#include "common/base/zip/zip_writer.h"

#include <gtest/gtest.h>

namespace strata::zip {
namespace {

uint64_t number(std::string_view bytes, size_t at, size_t length) {
  uint64_t out = 0;
  for (size_t i = length; i-- > 0;) out = out << 8 | static_cast<uint8_t>(bytes[at + i]);
  return out;
}

void add_file(ZipWriter& zip, std::string& archive, std::string_view name, std::string_view body) {
  archive += zip.begin_file(name, std::chrono::sys_days(std::chrono::year(2026) / 12 / 23));
  zip.add(as_bytes(body));
  archive += body;
  archive += zip.end_file();
}

TEST(ZipWriter, the_directory_names_every_file_with_its_place_and_checksum) {
  ZipWriter zip;
  std::string archive;
  add_file(zip, archive, "one.txt", "123456789");
  add_file(zip, archive, "folder/", "");
  archive += zip.finish();
  const size_t end = archive.rfind("PK\x05\x06");
  ASSERT_EQ(end, archive.size() - 22);
  EXPECT_EQ(number(archive, end + 10, 2), 2U);
  const size_t directory = number(archive, end + 16, 4);
  EXPECT_EQ(directory + number(archive, end + 12, 4), end);
  EXPECT_EQ(archive.substr(directory, 4), "PK\x01\x02");
  EXPECT_EQ(number(archive, directory + 16, 4), 0xcbf43926U) << "the CRC-32 of 123456789";
  EXPECT_EQ(number(archive, directory + 24, 4), 9U);
  EXPECT_EQ(archive.substr(directory + 46, 7), "one.txt");
  const size_t file = number(archive, directory + 42, 4);
  EXPECT_EQ(archive.substr(file, 4), "PK\x03\x04");
  EXPECT_EQ(archive.substr(file + 30, 7), "one.txt");
}

TEST(ZipWriter, files_beyond_4_gib_use_the_64_bit_fields) {
  ZipWriter zip;
  uint64_t length = zip.begin_file("large", {}).size();
  const std::string piece(kMiB, '\0');
  for (int i = 0; i < 4097; ++i) zip.add(as_bytes(piece));
  const uint64_t size = 4097 * kMiB;
  const std::string descriptor = zip.end_file();
  EXPECT_EQ(descriptor.size(), 24U);
  EXPECT_EQ(number(descriptor, 8, 8), size);
  length += size + descriptor.size();
  (void)zip.begin_file("behind it", {});
  (void)zip.end_file();
  const std::string end = zip.finish();
  const size_t second = end.find("PK\x01\x02", 4);
  EXPECT_EQ(number(end, 24, 4), 0xffffffffU);
  EXPECT_EQ(number(end, second + 42, 4), 0xffffffffU);
  EXPECT_EQ(number(end, second + 46 + 9 + 9 + 4, 8), length) << "where the second file begins";
  EXPECT_NE(end.find("PK\x06\x06"), std::string::npos);
  EXPECT_NE(end.find("PK\x06\x07"), std::string::npos);
}

TEST(ZipWriter, no_name_leads_out_of_the_folder_that_it_is_unpacked_in) {
  EXPECT_EQ(zip_name("a/b.txt"), "a/b.txt");
  EXPECT_EQ(zip_name("a/../../b"), "a/%2E%2E/%2E%2E/b");
  EXPECT_EQ(zip_name("/etc/passwd"), "%2F/etc/passwd");
  EXPECT_EQ(zip_name("a//b/./c"), "a/%2F/b/%2E/c");
  EXPECT_EQ(zip_name("folder/"), "folder/");
  EXPECT_EQ(zip_name(".."), "%2E%2E");
  EXPECT_EQ(zip_name("a..b/...c"), "a..b/...c");
}

}  // namespace
}  // namespace strata::zip
