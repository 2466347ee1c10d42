// What a peer's handshake messages do to a session whose output is full, because it does not read.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <vector>

#include "common/net/tls/openssl_handles.h"
#include "common/net/tls/session.h"
#include "tests/support/self_signed.h"

namespace strata::tls {
namespace {

class TlsFullOutput : public ::testing::Test {
 protected:
  static std::shared_ptr<const Context> server_context() {
    const strata::testing::PemPair pair = strata::testing::self_signed();
    ServerOptions options;
    options.identity = Identity{pair.certificate, pair.key};
    return Context::server(std::move(options)).value();
  }

  // The client is OpenSSL's own, since a Session never renegotiates.
  void connect(int version) {
    const ContextHandle context(SSL_CTX_new(TLS_client_method()));
    SSL_CTX_set_max_proto_version(context.get(), version);
    client_.reset(SSL_new(context.get()));
    SSL_set_bio(client_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    for (int round = 0; round < 4; ++round) {
      SSL_connect(client_.get());
      Bytes input = from_client();
      ASSERT_TRUE(server_.handshake(input).ok());
      const Bytes output = server_.output();
      BIO_write(SSL_get_rbio(client_.get()), output.data(), static_cast<int>(output.size()));
      server_.consume(output.size());
    }
    ASSERT_TRUE(server_.established());
  }

  void fill_output() { ASSERT_TRUE(server_.write(Bytes(std::vector<std::byte>(kMiB))).ok()); }

  Result<size_t> server_reads() {
    Bytes input = from_client();
    std::array<std::byte, 16> plain{};
    return server_.read(input, plain);
  }

  Result<size_t> renegotiate() {
    EXPECT_EQ(SSL_renegotiate(client_.get()), 1);
    SSL_do_handshake(client_.get());
    return server_reads();
  }

  Session server_{server_context()};
  SessionHandle client_;

 private:
  Bytes from_client() {
    const int got =
        BIO_read(SSL_get_wbio(client_.get()), sent_.data(), static_cast<int>(sent_.size()));
    return Bytes(sent_).first(static_cast<size_t>(std::max(got, 0)));
  }

  std::array<std::byte, 16 * kKiB> sent_{};
};

TEST_F(TlsFullOutput, a_renegotiation_gets_an_alert_while_there_is_space) {
  ASSERT_NO_FATAL_FAILURE(connect(TLS1_2_VERSION));
  EXPECT_TRUE(renegotiate().ok());
  EXPECT_FALSE(server_.output().empty());
}

TEST_F(TlsFullOutput, a_renegotiation_ends_the_session) {
  ASSERT_NO_FATAL_FAILURE(connect(TLS1_2_VERSION));
  fill_output();
  const Result<size_t> got = renegotiate();
  ASSERT_FALSE(got.ok());
  EXPECT_EQ(got.error().code, Code::kTooLarge);
}

TEST_F(TlsFullOutput, a_key_update_and_data_are_still_taken) {
  ASSERT_NO_FATAL_FAILURE(connect(TLS1_3_VERSION));
  fill_output();
  ASSERT_EQ(SSL_key_update(client_.get(), SSL_KEY_UPDATE_REQUESTED), 1);
  ASSERT_EQ(SSL_write(client_.get(), "more", 4), 4);
  const Result<size_t> got = server_reads();
  ASSERT_TRUE(got.ok());
  EXPECT_EQ(*got, 4u);
}

}  // namespace
}  // namespace strata::tls
