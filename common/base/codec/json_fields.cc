// Reads, writes and describes the structs that have JSON_FIELDS.
#include "common/base/codec/json_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace strata::codec {
namespace {

// Removes the first entry from "required(name), limits.iops", and returns its last identifier.
std::string_view take_entry_name(std::string_view& entries) {
  size_t end = 0;
  for (int depth = 0; end < entries.size() && (depth > 0 || entries[end] != ','); ++end) {
    if (entries[end] == '(' || entries[end] == '<') ++depth;
    if (entries[end] == ')' || entries[end] == '>') --depth;
  }
  std::string_view entry = entries.substr(0, end);
  entries.remove_prefix(std::min(end + 1, entries.size()));
  entry = entry.substr(0, entry.find_last_not_of(") ") + 1);
  return entry.substr(entry.find_last_of("(., ") + 1);
}

// A struct's fields with their names, flattened.
struct NamedFields {
  NamedFields(void* object, FieldsOf source) { add(object, source); }

  void add(void* object, FieldsOf source) {
    source(object, [this](std::string_view name, std::string_view entries,
                          std::initializer_list<JsonField> listed) {
      if (type.empty()) type = name;
      fields.reserve(fields.size() + listed.size());
      for (JsonField field : listed) {
        const std::string_view identifier = take_entry_name(entries);
        if (field.name.empty()) field.name = identifier;
        if (field.flat != nullptr) {
          add(field.value, field.flat);
        } else {
          fields.push_back(field);
        }
      }
    });
  }

  std::string_view type;
  std::vector<JsonField> fields;
};

bool is_omitted(const JsonField& field, const nlohmann::json& value) {
  if (field.omit == JsonField::Omit::kNever) return false;
  if (field.omit == JsonField::Omit::kNull) return value.is_null();
  if (value.is_string()) return value.get_ref<const std::string&>().empty();
  if (value.is_boolean()) return !value.get<bool>();
  return value.is_number() ? value == 0 : value.empty();
}

Status refuse_unknown(const nlohmann::json& object, const std::vector<JsonField>& fields) {
  for (const auto& member : object.items()) {
    if (std::ranges::count(fields, member.key(), &JsonField::name) != 0) continue;
    std::string known;
    for (const JsonField& field : fields) {
      known.append(known.empty() ? "; the members are " : ", ").append(field.name);
    }
    return Error(Code::kInvalidArgument,
                 fmt::format("there is no member '{}'{}", member.key(), known));
  }
  return {};
}

}  // namespace

namespace json_field {

JsonField required(JsonField field) {
  field.required = true;
  return field;
}

JsonField omit_empty(JsonField field) {
  field.omit = JsonField::Omit::kEmpty;
  return field;
}

JsonField nullable(JsonField field) {
  field.omit = JsonField::Omit::kNever;
  field.nullable = true;
  return field;
}

JsonField named(std::string_view name, JsonField field) {
  field.name = name;
  return field;
}

}  // namespace json_field

namespace detail {

Status read_struct(const JsonInput& in, void* object, FieldsOf fields) {
  if (!in.value.is_object()) return in.must_be("an object");
  const NamedFields all(object, fields);
  if (in.unknown == UnknownMembers::kRefuse) TRY(refuse_unknown(in.value, all.fields));
  const nlohmann::json null;
  for (const JsonField& field : all.fields) {
    const auto found = in.value.find(field.name);
    const nlohmann::json& value = found == in.value.end() ? null : *found;
    // For a required member, the codec's error says what was expected.
    if (value.is_null() && !field.required) continue;
    TRY(field.type->read({value, field.name, in.unknown}, field.value));
  }
  return {};
}

void write_struct(const void* object, FieldsOf fields, nlohmann::json& out) {
  // One list of fields serves both directions; nothing is changed through it here.
  const NamedFields all(const_cast<void*>(object), fields);  // NOLINT(*-const-cast)
  make_object(out);
  for (const JsonField& field : all.fields) {
    nlohmann::json value;
    field.type->write(field.value, value);
    if (!is_omitted(field, value)) out.emplace(field.name, std::move(value));
  }
}

void describe_struct(const JsonSchema& schema, void* object, FieldsOf fields) {
  const NamedFields all(object, fields);
  const bool written = schema.components != nullptr;
  nlohmann::json node = {{"type", "object"}, {"properties", nlohmann::json::object()}};
  for (const JsonField& field : all.fields) {
    nlohmann::json& property = node["properties"][std::string(field.name)];
    field.type->describe({property, schema.components});
    if (field.nullable) property = {{"anyOf", {property, {{"type", "null"}}}}};
    if (written ? field.omit == JsonField::Omit::kNever : field.required) {
      node["required"].push_back(field.name);
    }
  }
  if (!written) {
    node["title"] = all.type;
    schema.node = std::move(node);
    return;
  }
  nlohmann::json& component = (*schema.components)[std::string(all.type)];
  CHECK(component.is_null() || component == node);  // else two structs have one name
  component = std::move(node);
  schema.node = {{"$ref", fmt::format("#/components/schemas/{}", all.type)}};
}

}  // namespace detail
}  // namespace strata::codec
