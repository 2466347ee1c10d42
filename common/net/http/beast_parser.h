// A base class for Boost.Beast's HTTP parser, with a no-op for every callback.
//
// Include it only in sources that parse messages, because Boost's headers are large. Beast's size
// limits are disabled; derived classes enforce their own.
#pragma once

#include <boost/beast/http/basic_parser.hpp>
#include <boost/version.hpp>
#include <cstdint>
#include <limits>
#include <string_view>

namespace strata::http {

inline std::string_view to_std(boost::beast::string_view text) noexcept {
  return {text.data(), text.size()};
}

template <bool kRequest>
class BeastParser : public boost::beast::http::basic_parser<kRequest> {
 protected:
  using ErrorCode = boost::beast::error_code;
  using Field = boost::beast::http::field;
  using Text = boost::beast::string_view;
  using Method = boost::beast::http::verb;

  BeastParser() {
    this->eager(false);
    // Half the maximum, because newer Beast versions count slightly past the limit.
    this->header_limit(std::numeric_limits<uint32_t>::max() / 2);
    this->body_limit(std::numeric_limits<uint64_t>::max());
  }

  // Parses as much as possible and returns the number of bytes consumed.
  size_t feed(std::string_view bytes, ErrorCode& error) {
    return this->put(boost::asio::const_buffer(bytes.data(), bytes.size()), error);
  }

  void on_request_impl(Method /*id*/, Text /*method*/, Text /*target*/, int /*version*/,
                       ErrorCode& /*error*/) override {}
  void on_response_impl(int /*status*/, Text /*reason*/, int /*version*/,
                        ErrorCode& /*error*/) override {}
  void on_field_impl(Field /*field*/, Text /*name*/, Text /*value*/,
                     ErrorCode& /*error*/) override {}
#if BOOST_VERSION >= 109000
  // Older versions report trailers as fields.
  void on_trailer_field_impl(Field field, Text name, Text value, ErrorCode& error) override {
    on_field_impl(field, name, value, error);
  }
#endif
  void on_header_impl(ErrorCode& /*error*/) override {}
  void on_body_init_impl(const boost::optional<uint64_t>& /*length*/,
                         ErrorCode& /*error*/) override {}
  size_t on_body_impl(Text body, ErrorCode& /*error*/) override { return body.size(); }
  void on_chunk_header_impl(uint64_t /*size*/, Text /*extensions*/, ErrorCode& /*error*/) override {
  }
  size_t on_chunk_body_impl(uint64_t /*left*/, Text body, ErrorCode& /*error*/) override {
    return body.size();
  }
  void on_finish_impl(ErrorCode& /*error*/) override {}
};

}  // namespace strata::http
