// Stores a salvage's traces in a temporary index, and reads them back by key.
//
// A trace's key is the key with 0xff behind each NUL, two NULs, a letter for the kind of trace, and
// what orders the traces of that kind. Its value is the struct as it is in memory, then the text.
#include "objstore/services/salvage/traces.h"

#include <type_traits>

namespace strata::salvage {

namespace {

enum class TraceKind : char {
  kInTable = 't',
  kInHistory = 'h',
  kMention = 'm',
  kCopy = 'c',
  kReference = 'r',
  kFlaw = 'f',
};

std::string trace_prefix(std::string_view key) {
  std::string prefix;
  for (const char c : key) {
    prefix += c;
    if (c == '\0') prefix += '\xff';
  }
  return prefix.append(2, '\0');
}

std::string trace_key(std::string_view key, TraceKind kind,
                      std::initializer_list<uint64_t> order = {}) {
  std::string name = trace_prefix(key) + static_cast<char>(kind);
  for (const uint64_t number : order) {
    std::array<std::byte, sizeof number> big{};
    store_big(big.data(), number);
    name += as_text(big);
  }
  return name;
}

std::string key_of_trace(std::string_view name) {
  std::string key;
  for (size_t i = 0; i + 1 < name.size() && (name[i] != '\0' || name[i + 1] != '\0'); ++i) {
    key += name[i];
    if (name[i] == '\0') ++i;
  }
  return key;
}

template <typename Fields>
std::string_view image_of(const Fields& fields) {
  static_assert(std::is_trivially_copyable_v<Fields>);
  return as_text(std::as_bytes(std::span(&fields, 1)));
}

template <typename Fields>
Fields fields_of(std::string_view value) {
  CHECK(value.size() >= sizeof(Fields), "a trace is read as it was written");
  Fields fields;
  value.copy(reinterpret_cast<char*>(&fields), sizeof fields);
  return fields;
}

template <typename Fields>
WithText<Fields> with_text(std::string_view value) {
  return {fields_of<Fields>(value), std::string(value.substr(sizeof(Fields)))};
}

// Leaves the cursor after the key's traces.
Result<KeyTraces> take_traces(drive::Cursor& cursor, std::string key) {
  const std::string prefix = trace_prefix(key);
  KeyTraces traces;
  traces.key = std::move(key);
  for (; cursor.valid() && cursor.key().starts_with(prefix); cursor.next()) {
    const std::string_view value = cursor.value();
    switch (static_cast<TraceKind>(cursor.key()[prefix.size()])) {
      case TraceKind::kInTable:
        traces.in_table = with_text<InTable>(value);
        break;
      case TraceKind::kInHistory:
        traces.in_history = with_text<InHistory>(value);
        break;
      case TraceKind::kMention:
        traces.mention = fields_of<Mention>(value);
        break;
      case TraceKind::kCopy:
        traces.copies.push_back(with_text<Copy>(value));
        break;
      case TraceKind::kReference:
        traces.references.push_back(with_text<Reference>(value));
        break;
      case TraceKind::kFlaw:
        traces.flaw = fields_of<Flaw>(value);
        break;
    }
  }
  TRY(cursor.status());
  return traces;
}

}  // namespace

Status Traces::add(drive::Table table, std::string_view key, const InTable& trace,
                   std::string_view record) {
  return index_->put(table, trace_key(key, TraceKind::kInTable, {trace.write_number}),
                     image_of(trace), record);
}

Status Traces::add(drive::Table table, std::string_view key, const InHistory& trace,
                   std::string_view record) {
  return index_->put(table, trace_key(key, TraceKind::kInHistory), image_of(trace), record);
}

Status Traces::add(std::string_view row, const Mention& trace) {
  return index_->put(drive::Table::kRows, trace_key(row, TraceKind::kMention, {trace.sequence}),
                     image_of(trace));
}

Status Traces::add(std::string_view blob, const Copy& trace, std::string_view record) {
  const std::string name = trace_key(blob, TraceKind::kCopy,
                                     {static_cast<uint64_t>(trace.in), trace.file, trace.offset});
  return index_->put(drive::Table::kBlobs, name, image_of(trace), record);
}

Status Traces::add(std::string_view blob, const Reference& trace, std::string_view row) {
  return index_->put(drive::Table::kBlobs, trace_key(blob, TraceKind::kReference).append(row),
                     image_of(trace), row);
}

Status Traces::add(std::string_view row, Flaw flaw) {
  return index_->put(kFlaws, trace_key(row, TraceKind::kFlaw, {static_cast<uint64_t>(flaw)}),
                     image_of(flaw));
}

Status Traces::for_each(drive::Table table, const std::function<Status(const KeyTraces&)>& each) {
  TRY(index_->write_out(false));
  drive::Cursor cursor = index_->index().cursor(table, drive::Index::Keep::kNoCache);
  for (cursor.seek(""); cursor.valid();) {
    TRY_ASSIGN(const KeyTraces traces, take_traces(cursor, key_of_trace(cursor.key())));
    TRY(each(traces));
  }
  return cursor.status();
}

Result<KeyTraces> Traces::find(drive::Table table, std::string_view key) {
  drive::Cursor cursor = index_->index().cursor(table);
  cursor.seek(trace_prefix(key));
  return take_traces(cursor, std::string(key));
}

}  // namespace strata::salvage
