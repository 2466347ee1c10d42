// The binary encoding of TreeIntent.
#include "objstore/object/records/tree_intent.h"

#include "objstore/object/records/bucket_record.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/record_io.h"
#include "objstore/object/records/types.h"

namespace strata::object {

bool TreeIntent::overlaps(std::string_view bucket, KeyRange keys) const {
  const auto meets = [bucket, keys](const TreeName& tree) {
    const bool has_root = keys.is_prefix ? tree.path.starts_with(keys.key) : tree.path == keys.key;
    return tree.bucket == bucket && (has_root || keys.key.starts_with(tree.prefix()));
  };
  return meets(source) || meets(destination);
}

std::string encode(const TreeIntent& intent) {
  RecordWriter out;
  out.varint(intent.id);
  out.varint(intent.holder);
  out.varint(static_cast<uint8_t>(intent.stage));
  out.boolean(intent.recursive);
  for (const TreeName* const tree : {&intent.source, &intent.destination}) {
    out.text(tree->bucket);
    out.text(tree->path);
  }
  out.varint(intent.generation);
  out.text(intent.owner);
  return std::move(out).take();
}

Result<std::optional<TreeIntent>> tree_intent_of(const BucketSettings& settings) {
  const std::string* const document = settings.find(BucketSetting::kTreeIntent);
  if (document == nullptr) return std::optional<TreeIntent>();
  constexpr auto kLastStage = static_cast<uint8_t>(TreeIntent::Stage::kUndoing);
  RecordReader in(*document);
  TreeIntent intent;
  intent.id = in.varint();
  intent.holder = in.varint();
  intent.stage = static_cast<TreeIntent::Stage>(in.varint(kLastStage));
  intent.recursive = in.boolean();
  for (TreeName* const tree : {&intent.source, &intent.destination}) {
    tree->bucket = in.text(kKeyBytesMax);
    tree->path = in.text(kKeyBytesMax);
  }
  intent.generation = in.varint();
  intent.owner = in.text(kAccountBytesMax);
  if (!in.ok() || !in.at_end()) return record_corrupt("an unfinished change of a directory");
  return std::optional(std::move(intent));
}

}  // namespace strata::object
