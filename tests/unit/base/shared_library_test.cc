#include "common/base/shared_library.h"

#include <gtest/gtest.h>

namespace strata {
namespace {

TEST(SharedLibrary, finds_a_function_under_its_second_name) {
  Result<SharedLibrary> library = SharedLibrary::load("libm.so.6", "libc6");
  ASSERT_TRUE(library.ok());
  double (*const square_root)(double) = library->find({"no_such_function", "sqrt"});
  ASSERT_TRUE(library->complete("any").ok());
  EXPECT_EQ(square_root(9), 3);
}

TEST(SharedLibrary, names_the_first_missing_function) {
  Result<SharedLibrary> library = SharedLibrary::load("libm.so.6", "libc6");
  ASSERT_TRUE(library.ok());
  EXPECT_EQ(library->find({"first"}).address, nullptr);
  EXPECT_EQ(library->find({"second"}).address, nullptr);
  const Status whole = library->complete("glibc 9");
  ASSERT_FALSE(whole.ok());
  EXPECT_EQ(whole.error().message,
            "the library libm.so.6 is too old, it has no first: Strata needs glibc 9 or later");
}

TEST(SharedLibrary, names_the_package_of_a_missing_library) {
  const Result<SharedLibrary> library = SharedLibrary::load("libabsent.so.1", "libabsent1");
  ASSERT_FALSE(library.ok());
  EXPECT_NE(library.error().message.find("`apt-get install libabsent1`"), std::string::npos);
}

}  // namespace
}  // namespace strata
