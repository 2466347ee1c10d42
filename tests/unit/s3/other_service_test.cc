// Services beside S3, IAM and STS on the same port: whose a call is, and who has made it.
#include "tests/unit/s3/iam_wire_fixture.h"

namespace strata::s3 {
namespace {

class OtherServiceTest : public IamWire {
 protected:
  http::RequestHead signed_for(std::string_view service, const std::string& hash) {
    sigv4::ClientRequest request{"PUT", "/bucket/x", "", {{"host", "localhost:9000"}}};
    EXPECT_TRUE(
        sigv4::sign_request(request, kRootKeys, "us-east-1", clock_.now, hash, service).ok());
    return head_of(request, 4);
  }
  static std::string hash_of(std::string_view body) {
    return codec::to_hex(digest::sha256(as_bytes(body)));
  }
  // Account and region of a call of EBS with the body "body", or why it is refused. added: after it
  // was signed.
  std::string ask(const std::string& hash, bool unsigned_bodies = false, const Headers& added = {},
                  std::string_view service = "ebs") {
    http::RequestHead head = signed_for(service, hash);
    for (const auto& [name, value] : added) head.headers.add(name, value);
    const auto sender = dialect_->authenticate_for("ebs", unsigned_bodies)(head, "body");
    return sender.ok() ? sender->caller.account + " " + sender->region
                       : std::string(sender.error().reason);
  }
  static constexpr std::string_view kOwner = "000000000001 us-east-1";
};

TEST_F(OtherServiceTest, the_signature_says_whose_a_call_is) {
  EXPECT_EQ(named_service(signed_for("ebs", hash_of("body"))), "ebs");
  EXPECT_EQ(named_service(http::RequestHead()), "");
  EXPECT_EQ(ask(hash_of("body")), kOwner);
  EXPECT_EQ(ask(hash_of("body"), false, {}, "ec2"), "SignatureDoesNotMatch");
}

TEST_F(OtherServiceTest, what_is_not_signed_is_refused) {
  EXPECT_EQ(ask(hash_of("other")), "XAmzContentSHA256Mismatch");
  EXPECT_EQ(ask("UNSIGNED-PAYLOAD"), "InvalidRequest");
  EXPECT_EQ(ask("UNSIGNED-PAYLOAD", true), kOwner);
  EXPECT_EQ(ask(hash_of("body"), false, {{"x-amz-checksum", "added on the way"}}),
            "headers_not_signed");
  EXPECT_EQ(ask(hash_of("body"), false, {{"x-amz-user-agent", "a browser"}}), kOwner);
}

}  // namespace
}  // namespace strata::s3
