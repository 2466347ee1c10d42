// Writes a table as ORC: one stripe of DIRECT columns, whose runs are all literal. The numbers of
// fields and enums are those of the format's orc_proto.proto.
#include <algorithm>

#include "common/base/table/packing.h"
#include "common/base/table/table.h"

namespace strata::table {
namespace {

constexpr std::string_view kOrcMagic = "ORC";
constexpr size_t kOrcLiteralsMax = 128;
constexpr int64_t kOrcEpochSeconds = 1'420'070'400;  // 1 January 2015
constexpr uint64_t kOrcStructKind = 12;

struct OrcType {
  uint64_t kind;
  std::string_view name;
};

const OrcType& orc_type(const Column& column) {
  static constexpr OrcType kByType[] = {
      {7, "string"}, {0, "boolean"}, {4, "bigint"}, {9, "timestamp"}};
  return kByType[static_cast<size_t>(column.type)];
}

// A message of Protocol Buffers.
struct ProtoMessage {
  std::string bytes{};

  ProtoMessage& number(uint64_t id, uint64_t value) {
    append_varint(bytes, id << 3);
    append_varint(bytes, value);
    return *this;
  }
  ProtoMessage& text(uint64_t id, std::string_view value) {
    append_varint(bytes, id << 3 | 2);
    append_varint(bytes, value.size());
    bytes += value;
    return *this;
  }
  ProtoMessage& nested(uint64_t id, const ProtoMessage& value) { return text(id, value.bytes); }
};

// A run of literals begins with its negated length.
char literal_run_header(size_t left) {
  return static_cast<char>(256 - std::min(left, kOrcLiteralsMax));
}

std::string orc_integers(const std::vector<uint64_t>& values) {
  std::string out;
  for (size_t i = 0; i < values.size(); ++i) {
    if (i % kOrcLiteralsMax == 0) out += literal_run_header(values.size() - i);
    append_varint(out, values[i]);
  }
  return out;
}

std::string orc_booleans(const std::vector<bool>& values) {
  const std::string bits = pack_bits(values, FirstBit::kHighest);
  std::string out;
  for (size_t i = 0; i < bits.size(); i += kOrcLiteralsMax) {
    out.append(1, literal_run_header(bits.size() - i)).append(bits, i, kOrcLiteralsMax);
  }
  return out;
}

struct OrcStream {
  enum Kind : uint8_t { kPresent = 0, kData = 1, kLength = 2, kSecondary = 5 };
  Kind kind;
  std::string bytes;
};

std::vector<OrcStream> orc_streams(const Column& column) {
  std::vector<bool> present;
  std::vector<bool> flags;
  std::vector<uint64_t> numbers;
  std::vector<uint64_t> nanoseconds;
  std::string texts;
  for (const Cell& cell : column.cells) {
    present.push_back(!is_null(cell));
    if (is_null(cell)) continue;
    if (const std::string* const text = std::get_if<std::string>(&cell)) {
      numbers.push_back(text->size());
      texts += *text;
    } else if (const int64_t value = std::get<int64_t>(cell); column.type == Type::kBoolean) {
      flags.push_back(value != 0);
    } else if (column.type == Type::kInteger) {
      numbers.push_back(zigzag(value));
    } else {
      numbers.push_back(zigzag(value / 1000 - kOrcEpochSeconds));
      // The low three bits say how many decimal zeros were dropped: none.
      nanoseconds.push_back(static_cast<uint64_t>(value % 1000) * 1'000'000 << 3);
    }
  }
  std::vector<OrcStream> streams{{OrcStream::kPresent, orc_booleans(present)}};
  if (column.type == Type::kText) {
    streams.push_back({OrcStream::kData, std::move(texts)});
    streams.push_back({OrcStream::kLength, orc_integers(numbers)});
  } else {
    streams.push_back({OrcStream::kData, column.type == Type::kBoolean ? orc_booleans(flags)
                                                                       : orc_integers(numbers)});
  }
  if (column.type == Type::kTime)
    streams.push_back({OrcStream::kSecondary, orc_integers(nanoseconds)});
  return streams;
}

// Column 0 is the struct that holds the others.
void add_orc_types(const Table& table, ProtoMessage& footer) {
  ProtoMessage root;
  root.number(1, kOrcStructKind);
  for (size_t i = 0; i < table.size(); ++i) root.number(2, i + 1).text(3, table[i].name);
  footer.nested(4, root).nested(7, ProtoMessage().number(1, table.front().cells.size()));
  for (const Column& column : table) {
    footer.nested(4, ProtoMessage().number(1, orc_type(column).kind));
    const auto nulls = static_cast<size_t>(std::ranges::count_if(column.cells, is_null));
    ProtoMessage statistics;
    footer.nested(7,
                  statistics.number(1, column.cells.size() - nulls).number(10, nulls != 0 ? 1 : 0));
  }
}

}  // namespace

std::string to_orc(const Table& table) {
  std::string out(kOrcMagic);
  const ProtoMessage direct = ProtoMessage().number(1, 0);
  ProtoMessage stripe_footer;
  stripe_footer.nested(2, direct).text(3, "GMT");
  for (size_t i = 0; i < table.size(); ++i) {
    stripe_footer.nested(2, direct);
    for (const OrcStream& stream : orc_streams(table[i])) {
      stripe_footer.nested(
          1, ProtoMessage().number(1, stream.kind).number(2, i + 1).number(3, stream.bytes.size()));
      out += stream.bytes;
    }
  }
  const size_t rows = table.front().cells.size();
  ProtoMessage stripe;  // its offset, the lengths of its index, data and footer, and its rows
  stripe.number(1, kOrcMagic.size()).number(2, 0).number(3, out.size() - kOrcMagic.size());
  stripe.number(4, stripe_footer.bytes.size()).number(5, rows);
  out += stripe_footer.bytes;

  ProtoMessage footer;
  footer.number(1, kOrcMagic.size()).number(2, out.size()).nested(3, stripe).number(6, rows);
  add_orc_types(table, footer);
  ProtoMessage postscript;  // no compression, version 0.11, no metadata
  postscript.number(1, footer.bytes.size()).number(2, 0).number(4, 0).number(4, 11).number(5, 0);
  postscript.text(8000, kOrcMagic);
  out.append(footer.bytes).append(postscript.bytes);
  out += static_cast<char>(postscript.bytes.size());
  return out;
}

std::string orc_schema(const Table& table) {
  std::string out = "struct<";
  for (const Column& column : table) {
    out.append(column.name).append(":").append(orc_type(column).name).append(",");
  }
  out.back() = '>';
  return out;
}

}  // namespace strata::table
