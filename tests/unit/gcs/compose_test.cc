// A compose that deletes its sources loses no data, wherever the store stops.
#include "tests/unit/gcs/gcs_fixture.h"

namespace strata::gcs {
namespace {

using GcsCompose = GcsFixture;

TEST_F(GcsCompose, the_sources_or_the_whole_outlast_a_cut_at_every_commit) {
  using strata::testing::StoreCall;
  constexpr int kCommitsMax = 30;
  int status = 0;
  for (int cut = 0; status != 200; ++cut) {
    ASSERT_LT(cut, kCommitsMax);
    for (const char* name : {"a", "b", "whole"}) ASSERT_EQ(upload(name, name).status, 200);
    store_.fail = [left = cut](StoreCall call) mutable -> std::optional<Error> {
      if (call != StoreCall::kCommit || left-- > 0) return std::nullopt;
      return Error(Code::kClosed, "cut");
    };
    status =
        ask("POST", path_of("whole") + "/compose",
            R"({"sourceObjects": [{"name": "a"}, {"name": "b"}], "deleteSourceObjects": true})")
            .status;
    store_.fail = nullptr;
    EXPECT_TRUE(media("whole").body == "ab" || media("a").body + media("b").body == "ab") << cut;
    EXPECT_EQ(media("a").status == 404 && media("b").status == 404, status == 200) << cut;
  }
}

}  // namespace
}  // namespace strata::gcs
