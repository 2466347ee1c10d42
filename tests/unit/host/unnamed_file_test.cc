#include "blockdev/export/host/unnamed_file.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>

#include "common/runtime/io/posix_file_system.h"
#include "tests/support/temp_folder.h"

namespace strata::host {
namespace {

// With and without a name until then.
class UnnamedFiles : public ::testing::TestWithParam<bool> {
 protected:
  [[nodiscard]] Result<UnnamedFile> make() const {
    return GetParam() ? UnnamedFile::of_name(folder_.path(), "part", 0600)
                      : UnnamedFile::create(folder_.path(), "part", 0600);
  }
  [[nodiscard]] std::vector<std::string> names() { return *files_.list(folder_.path()); }
  void write(const std::string& path) {
    auto file = files_.open(path, {.write = true});
    ASSERT_TRUE(file.ok() && (*file)->write_at(0, as_bytes("whole")).ok());
  }
  testing::TempFolder folder_;
  io::PosixFileSystem files_;
};

TEST_P(UnnamedFiles, gets_its_name_when_it_is_whole) {
  auto file = make();
  ASSERT_TRUE(file.ok()) << file.error().message;
  ASSERT_TRUE(file->set_size(4096).ok());
  write(file->path());
  ASSERT_TRUE(file->give_name(folder_ / "image").ok());
  EXPECT_EQ(names(), std::vector<std::string>{"image"});
  EXPECT_EQ(as_text(*io::read_file(files_, folder_ / "image", 4096)).substr(0, 5), "whole");
}

TEST_P(UnnamedFiles, takes_no_name_that_is_taken_and_leaves_nothing) {
  ASSERT_TRUE(io::write_file_atomic(files_, folder_ / "image", as_bytes("old")).ok());
  {
    auto file = make();
    ASSERT_TRUE(file.ok());
    EXPECT_EQ(file->give_name(folder_ / "image").error().code, Code::kAlreadyExists);
  }
  EXPECT_EQ(names(), std::vector<std::string>{"image"});
  EXPECT_EQ(as_text(*io::read_file(files_, folder_ / "image", 4096)), "old");
}

TEST_P(UnnamedFiles, nothing_is_left_of_a_program_that_a_signal_ends) {
  const pid_t child = fork();
  if (child == 0) {
    signal(SIGINT, SIG_DFL);  // a shell starts a background job with it ignored
    const auto file = make();
    raise(SIGINT);
    _exit(1);
  }
  int status = 0;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  EXPECT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGINT);
  EXPECT_TRUE(names().empty());
}

INSTANTIATE_TEST_SUITE_P(ByFilesystem, UnnamedFiles, ::testing::Bool(),
                         [](const auto& by) { return by.param ? "named" : "nameless"; });

}  // namespace
}  // namespace strata::host
