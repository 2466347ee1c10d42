// Writes a table as Parquet: one row group, with one PLAIN page for each column. The numbers of
// fields and enums are those of the format's parquet.thrift.
#include <fmt/format.h>

#include "common/base/table/packing.h"
#include "common/base/table/table.h"

namespace strata::table {
namespace {

constexpr std::string_view kParquetMagic = "PAR1";
constexpr uint64_t kPlainEncoding = 0;
constexpr uint64_t kRleEncoding = 3;

struct ParquetType {
  uint64_t physical;
  std::string_view name;
  std::string_view annotation{};
  uint64_t converted = 0;  // the annotation's number
};

const ParquetType& parquet_type(const Column& column) {
  static constexpr ParquetType kByType[] = {{6, "binary", " (UTF8)", 0},
                                            {0, "boolean"},
                                            {2, "int64"},
                                            {2, "int64", " (TIMESTAMP_MILLIS)", 9}};
  return kByType[static_cast<size_t>(column.type)];
}

// A struct in Thrift's compact protocol. Field numbers ascend by 15 at most; no value is negative.
class ThriftStruct {
 public:
  enum Tag : uint8_t { kI32 = 5, kI64 = 6, kBinary = 8, kList = 9, kStruct = 12 };

  static std::string number(uint64_t value) {
    std::string out;
    append_varint(out, zigzag(static_cast<int64_t>(value)));
    return out;
  }
  static std::string binary(std::string_view value) {
    std::string out;
    append_varint(out, value.size());
    return out.append(value);
  }

  ThriftStruct& i32(int id, uint64_t value) { return field(id, kI32, number(value)); }
  ThriftStruct& i64(int id, uint64_t value) { return field(id, kI64, number(value)); }
  ThriftStruct& text(int id, std::string_view value) { return field(id, kBinary, binary(value)); }
  ThriftStruct& nested(int id, const ThriftStruct& value) {
    return field(id, kStruct, value.end());
  }
  ThriftStruct& list(int id, Tag tag, const std::vector<std::string>& items) {
    constexpr size_t kLongList = 15;
    std::string out(1, static_cast<char>(std::min(items.size(), kLongList) << 4 | tag));
    if (items.size() >= kLongList) append_varint(out, items.size());
    for (const std::string& item : items) out += item;
    return field(id, kList, out);
  }
  [[nodiscard]] std::string end() const { return bytes_ + '\0'; }

 private:
  ThriftStruct& field(int id, Tag tag, std::string_view value) {
    bytes_ += static_cast<char>((id - last_id_) << 4 | tag);
    bytes_ += value;
    last_id_ = id;
    return *this;
  }

  std::string bytes_;
  int last_id_ = 0;
};

void append_little_endian(std::string& out, uint64_t value, size_t bytes) {
  for (size_t i = 0; i < bytes; ++i) out += static_cast<char>(value >> (8 * i));
}

// One bit-packed run that says which cells are not null.
std::string definition_levels(const std::vector<bool>& present) {
  const std::string bits = pack_bits(present, FirstBit::kLowest);
  std::string run;
  append_varint(run, bits.size() << 1 | 1);
  std::string out;
  append_little_endian(out, run.size() + bits.size(), 4);
  return out + run + bits;
}

std::string parquet_page(const Column& column) {
  std::vector<bool> present;
  std::vector<bool> flags;
  std::string values;
  for (const Cell& cell : column.cells) {
    present.push_back(!is_null(cell));
    if (is_null(cell)) continue;
    if (const std::string* const text = std::get_if<std::string>(&cell)) {
      append_little_endian(values, text->size(), 4);
      values += *text;
    } else if (column.type == Type::kBoolean) {
      flags.push_back(std::get<int64_t>(cell) != 0);
    } else {
      append_little_endian(values, static_cast<uint64_t>(std::get<int64_t>(cell)), 8);
    }
  }
  std::string body = column.required ? std::string() : definition_levels(present);
  body.append(values).append(pack_bits(flags, FirstBit::kLowest));
  ThriftStruct data;  // DataPageHeader: the encodings of values, definitions and repetitions
  data.i32(1, present.size()).i32(2, kPlainEncoding).i32(3, kRleEncoding).i32(4, kRleEncoding);
  ThriftStruct header;  // PageHeader of a DATA_PAGE
  return header.i32(1, 0).i32(2, body.size()).i32(3, body.size()).nested(5, data).end() + body;
}

std::string column_chunk(const Column& column, size_t offset, size_t bytes) {
  ThriftStruct metadata;
  metadata.i32(1, parquet_type(column).physical);
  metadata.list(2, ThriftStruct::kI32,
                {ThriftStruct::number(kPlainEncoding), ThriftStruct::number(kRleEncoding)});
  metadata.list(3, ThriftStruct::kBinary, {ThriftStruct::binary(column.name)});
  metadata.i32(4, 0);  // UNCOMPRESSED
  metadata.i64(5, column.cells.size()).i64(6, bytes).i64(7, bytes).i64(9, offset);
  return ThriftStruct().i64(2, offset).nested(3, metadata).end();
}

std::string schema_element(const Column& column) {
  const ParquetType& type = parquet_type(column);
  ThriftStruct element;
  element.i32(1, type.physical).i32(3, column.required ? 0 : 1).text(4, column.name);
  if (!type.annotation.empty()) element.i32(6, type.converted);
  return element.end();
}

}  // namespace

std::string to_parquet(const Table& table, std::string_view message) {
  std::string out(kParquetMagic);
  std::vector<std::string> schema{ThriftStruct().text(4, message).i32(5, table.size()).end()};
  std::vector<std::string> chunks;
  for (const Column& column : table) {
    const std::string page = parquet_page(column);
    schema.push_back(schema_element(column));
    chunks.push_back(column_chunk(column, out.size(), page.size()));
    out += page;
  }
  const size_t rows = table.front().cells.size();
  ThriftStruct group;
  group.list(1, ThriftStruct::kStruct, chunks)
      .i64(2, out.size() - kParquetMagic.size())
      .i64(3, rows);
  ThriftStruct file;  // FileMetaData of version 1
  file.i32(1, 1).list(2, ThriftStruct::kStruct, schema).i64(3, rows);
  const std::string footer = file.list(4, ThriftStruct::kStruct, {group.end()}).end();
  out += footer;
  append_little_endian(out, footer.size(), 4);
  out += kParquetMagic;
  return out;
}

std::string parquet_schema(const Table& table, std::string_view message) {
  std::string out = fmt::format("message {} {{", message);
  for (const Column& column : table) {
    const ParquetType& type = parquet_type(column);
    out += fmt::format(" {} {} {}{};", column.required ? "required" : "optional", type.name,
                       column.name, type.annotation);
  }
  return out + "}";
}

}  // namespace strata::table
