// Reads texts, counts, sizes, times and fractions from numbers or strings.
#include "common/gateway/lenient.h"

#include <fmt/format.h>

#include "common/base/parse.h"

namespace strata::lenient {
namespace {

using codec::JsonField;
using codec::JsonInput;
using codec::json_field::via;

Result<std::string> read_filled_text(const JsonInput& in) {
  TRY_ASSIGN(std::string given, read_text(in));
  if (given.empty()) return in.must_be("left out if it is empty");
  return given;
}

Result<std::vector<std::string>> read_names(const JsonInput& in) {
  if (in.value.is_string()) return std::vector{in.value.get<std::string>()};
  std::vector<std::string> list;
  TRY(codec::JsonCodec<std::vector<std::string>>::read(in, list));
  return list;
}

Result<uint64_t> read_size(const JsonInput& in) {
  TRY_ASSIGN(const std::string given, read_text(in));
  const Result<uint64_t> bytes = parse_size(given);
  return bytes.ok() ? bytes : bytes.error().with_context(fmt::format("'{}'", in.member));
}

Result<double> read_time(const JsonInput& in, int unit_ms) {
  if (in.value.is_number()) return in.value.get<double>();
  if (!in.value.is_string()) return in.must_be("a number, or a time such as 250ms or 40d");
  const Result<uint64_t> ms = parse_duration_ms(in.value.get<std::string>());
  if (!ms.ok()) return ms.error().with_context(fmt::format("'{}'", in.member));
  return static_cast<double>(*ms) / unit_ms;
}

Result<double> read_fraction(const JsonInput& in) {
  TRY_ASSIGN(const std::string given, read_text(in));
  const Result<double> share = parse_fraction(given);
  return share.ok() && *share <= 1 ? share : in.must_be("from 0 to 1, or as in 5%");
}

}  // namespace

Result<std::string> read_text(const JsonInput& in) {
  if (in.value.is_number()) return in.value.dump();
  if (in.value.is_string()) return in.value.get<std::string>();
  return in.must_be("a number or a string");
}

Result<uint64_t> read_count(const JsonInput& in, uint64_t least, uint64_t most) {
  TRY_ASSIGN(const std::string given, read_text(in));
  const std::optional<uint64_t> number = parse_u64(given);
  if (number && *number >= least && *number <= most) return *number;
  return in.must_be(fmt::format("a whole number from {} to {}", least, most));
}

JsonField text(std::string& member) {
  return codec::json_field::omit_empty(via<Codec<std::string, read_filled_text>>(member));
}

JsonField text(std::optional<std::string>& member) {
  return via<Codec<std::optional<std::string>, read_text>>(member);
}

JsonField names(std::vector<std::string>& member) {
  return via<Codec<std::vector<std::string>, read_names>>(member);
}

JsonField size(std::optional<uint64_t>& member) {
  return via<Codec<std::optional<uint64_t>, read_size>>(member);
}

JsonField milliseconds(std::optional<double>& member) {
  return via<Codec<std::optional<double>, read_time, 1>>(member);
}

JsonField seconds(double& member) {
  return via<Codec<double, read_time, 1000>>(member);
}

JsonField fraction(std::optional<double>& member) {
  return via<Codec<std::optional<double>, read_fraction>>(member);
}

}  // namespace strata::lenient
