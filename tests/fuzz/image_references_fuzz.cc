// fuzz-deps: blockdev_device_image common_base_digest common_base_codec common_base
// Whatever a header says, the names that it gives are text, and a VMDK's descriptor means the same
// after it is written out again.
#include <cstddef>
#include <cstdint>

#include "blockdev/device/image/completeness.h"
#include "blockdev/device/image/data_map.h"
#include "blockdev/device/image/references.h"
#include "common/base/strings.h"
#include "tests/support/memory_image.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const Bytes input(reinterpret_cast<const std::byte*>(data), size);
  testing::MemoryImage file(ByteVector(input.begin(), input.end()));
  (void)image::detect_type(file, "disk.dmg");
  (void)image::check_vmdk_extent(file, {image::VmdkExtent::Kind::kSparse, 1, "extent", 0});
  (void)image::has_sound_vdi_table(file);
  // A VHDX's tables follow its headers, which are longer than a fuzzer's input.
  ByteVector padded(192 * kKiB);
  padded.insert(padded.end(), input.begin(), input.end());
  testing::MemoryImage vhdx(std::move(padded));
  (void)image::read_data_map(vhdx, image::Type::kVhdx);
  // As every type, since --format and a backing file's recorded format need not be true.
  for (const std::string& name : image::type_names()) {
    const image::Type type = *image::type_named(name);
    (void)image::check_complete(file, type);
    if (const auto map = image::read_data_map(file, type); map.ok()) {
      CHECK(image::join_ranges(*map, 0).size() == map->size(), "its ranges touch each other");
    }
    const auto found = image::read_references(file, type);
    if (!found.ok()) continue;
    CHECK(!has_control_character(found->backing) && !has_control_character(found->data_file));
    if (!found->vmdk || found->vmdk->extents.empty()) continue;
    const auto again = image::parse_vmdk_descriptor(image::write_vmdk_descriptor(*found->vmdk));
    CHECK(again.ok() ? *again == *found->vmdk : again.error().code == Code::kTooLarge);
  }
  return 0;
}
