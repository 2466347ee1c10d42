// Sessions that 0.2.0 stored do not name their opener. They end with any key that it may have been.
#include <gtest/gtest.h>

#include "objstore/services/iam/revocation.h"
#include "objstore/services/iam/user_admin.h"
#include "tests/unit/iam/iam_fixture.h"

namespace strata::iam {
namespace {

class OlderSessions : public IamFixture {
 protected:
  void SetUp() override {
    const Directory::Edit store_rows = [](State& draft) {
      Role role;
      role.account = kOwner;
      role.name = role.id = "reader";
      role.trust =
          read_document(
              R"({"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"*"}}})",
              access::PolicyKind::kTrust)
              .value();
      draft.put(role);
      for (const std::string name : {"ann", "bob"}) {
        User holder;
        holder.account = kOwner;
        holder.name = holder.id = name;
        holder.keys.push_back({name + "-key", "secret"});
        draft.put(holder);
      }
      for (const std::string name : {"ann", "bob", "reader", "root"}) {
        Session session;
        session.key = {"of-" + name, "secret", true, 1};
        session.token = "token";
        session.account = kOwner;
        session.holder_id = name == "root" ? kOwner : name;
        if (name != "root") (name == "reader" ? session.role : session.user) = name;
        draft.put(session);
      }
      return Status();
    };
    ASSERT_TRUE(run(directory_.change(store_rows)).ok());
    ASSERT_TRUE(run(follow_owner_keys(directory_)).ok());
  }

  static std::string working(const Directory& directory) {
    std::string names;
    for (const std::string name : {"ann", "bob", "reader", "root"}) {
      if (directory.find("of-" + name) != nullptr) names += name + ";";
    }
    return names;
  }
};

TEST_F(OlderSessions, end_with_any_key_of_their_user_and_those_of_roles_with_any_key) {
  EXPECT_EQ(working(directory_), "ann;bob;reader;root;");
  ASSERT_TRUE(run(remove_key(directory_, kOwner, "ann", "ann-key")).ok());
  EXPECT_EQ(working(directory_), "bob;root;");
}

TEST_F(OlderSessions, that_the_owner_may_have_opened_end_with_its_secret) {
  Directory restarted(store_, {kOwner, "ROOTKEY", "another-secret"});
  ASSERT_TRUE(run(restarted.load()).ok());
  EXPECT_EQ(working(restarted), "ann;bob;");
}

}  // namespace
}  // namespace strata::iam
