// ListFile<T>: a short list of structs with JSON_FIELDS in one file: {"version": 1, MEMBER: [...]}.
//
// Thread rule: any thread that may block; one writer at a time.
#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/json_fields.h"
#include "common/runtime/io/quarantine.h"

namespace strata::records {

template <typename T>
struct ListFile {
  static constexpr uint64_t kVersion = 1;

  io::FileSystem& files;
  std::string path;
  const char* member = nullptr;
  size_t items_max = SIZE_MAX;
  size_t bytes_max = kMiB;
  Status (*check)(const T& item) = nullptr;  // validates an item that was read

  // A missing file is an empty list. After an error, `items` has those that can be read.
  [[nodiscard]] Status read(std::vector<T>& items) const {
    const Result<ByteVector> bytes = io::read_file(files, path, bytes_max);
    if (!bytes.ok()) return bytes.error().code == Code::kNotFound ? Status() : bytes.error();
    TRY_ASSIGN(const nlohmann::json whole, codec::parse_json(as_text(*bytes), bytes_max));
    TRY_ASSIGN(const uint64_t version, codec::json_u64(whole, "version"));
    if (version != kVersion) {
      return Error(Code::kUnsupported,
                   fmt::format("version {} is newer than this program's {}", version, kVersion));
    }
    const auto list = whole.find(member);
    if (list == whole.end() || !list->is_array() || list->size() > items_max) {
      return Error(Code::kInvalidArgument, fmt::format("the member '{}' must be a list", member));
    }
    const auto take = [&](const nlohmann::json& one) -> Status {
      TRY_ASSIGN(T item, codec::read_json<T>(one));
      if (check != nullptr) TRY(check(item));
      items.push_back(std::move(item));
      return {};
    };
    Status outcome;
    for (const nlohmann::json& one : *list) {
      if (const Status taken = take(one); !taken.ok()) outcome = taken;
    }
    return outcome;
  }

  // Reads the list. A damaged file is quarantined, and replaced by the items that can be read.
  [[nodiscard]] Result<std::vector<T>> recover() const {
    std::vector<T> items;
    if (const Status whole = read(items); !whole.ok()) {
      TRY(io::quarantine(files, path, whole.error()));
      if (!items.empty()) TRY(write(items));
    }
    return items;
  }

  // Atomic and durable.
  [[nodiscard]] Status write(const std::vector<T>& items) const {
    const nlohmann::json whole = {{"version", kVersion}, {member, codec::write_json(items)}};
    return io::write_file_atomic(files, path, as_bytes(codec::dump_json(whole, 2) + "\n"));
  }
};

}  // namespace strata::records
