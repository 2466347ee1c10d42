// The table of image types, and their magic bytes.
#include "blockdev/device/image/image_type.h"

#include <algorithm>
#include <array>

#include "blockdev/device/image/qcow2.h"
#include "blockdev/device/image/vmdk_descriptor.h"

namespace strata::image {
namespace {

using std::string_view_literals::operator""sv;

struct TypeNames {
  std::string_view name;
  std::string_view title;
  std::string_view driver;
};
// In the order of Type.
constexpr std::array kTypeNames = {
    TypeNames{"raw", "raw", "raw"},       TypeNames{"qcow2", "qcow2", "qcow2"},
    TypeNames{"vhd", "VHD", "vpc"},       TypeNames{"vhdx", "VHDX", "vhdx"},
    TypeNames{"vdi", "VDI", "vdi"},       TypeNames{"vmdk", "VMDK", "vmdk"},
    TypeNames{"qed", "QED", "qed"},       TypeNames{"parallels", "Parallels", "parallels"},
    TypeNames{"qcow", "qcow", "qcow"},    TypeNames{"dmg", "DMG", "dmg"},
    TypeNames{"bochs", "Bochs", "bochs"}, TypeNames{"cloop", "cloop", "cloop"}};

struct TypeMagic {
  Type type;
  size_t offset = 0;
  std::string_view mark;
};
// The first match counts.
constexpr std::array kTypeMarks = {TypeMagic{Type::kQcow, 0, "QFI\xfb\0\0\0\1"sv},
                                   TypeMagic{Type::kQcow2, 0, kQcow2Magic},
                                   TypeMagic{Type::kVhdx, 0, "vhdxfile"},
                                   TypeMagic{Type::kVdi, 64, "\x7f\x10\xda\xbe"},
                                   TypeMagic{Type::kVmdk, 0, "COWD"},
                                   TypeMagic{Type::kQed, 0, "QED\0"sv},
                                   TypeMagic{Type::kParallels, 0, "WithoutFreeSpace"},
                                   TypeMagic{Type::kParallels, 0, "WithouFreSpacExt"},
                                   TypeMagic{Type::kBochs, 0, "Bochs Virtual HD Image"},
                                   TypeMagic{Type::kCloop, 0, "#!/bin/sh\n#V2.0 Format\n"}};

}  // namespace

std::vector<std::string> type_names() {
  std::vector<std::string> out;
  out.reserve(kTypeNames.size());
  for (const TypeNames& one : kTypeNames) out.emplace_back(one.name);
  return out;
}

std::optional<Type> type_named(std::string_view name) {
  for (size_t i = 0; i < kTypeNames.size(); ++i) {
    if (name == kTypeNames.at(i).name || name == kTypeNames.at(i).driver)
      return static_cast<Type>(i);
  }
  return std::nullopt;
}

std::string_view type_title(Type type) {
  return kTypeNames.at(static_cast<size_t>(type)).title;
}

std::string_view qemu_driver(Type type) {
  return kTypeNames.at(static_cast<size_t>(type)).driver;
}

Result<Type> detect_type(ImageFile& file, std::string_view name) {
  TRY_ASSIGN(const ByteVector first, read_up_to(file, 0, kSectorBytes));
  const std::string_view head = as_text(first);
  for (const TypeMagic& one : kTypeMarks) {
    if (head.size() >= one.offset && head.substr(one.offset).starts_with(one.mark)) return one.type;
  }
  if (begins_vmdk_descriptor(head)) return Type::kVmdk;
  if (name.ends_with(".dmg") && file.size_bytes() >= kSectorBytes) {
    TRY_ASSIGN(const ByteVector last, read_up_to(file, file.size_bytes() - kSectorBytes, 4));
    if (as_text(last) == "koly") return Type::kDmg;
  }
  TRY_ASSIGN(const Format format, detect_format(file, name));
  if (format == Format::kRaw) return Type::kRaw;
  return format == Format::kVhd ? Type::kVhd : Type::kVmdk;
}

Result<ByteVector> read_up_to(ImageFile& file, uint64_t offset, uint64_t length) {
  if (offset >= file.size_bytes()) return ByteVector();
  ByteVector out(std::min(length, file.size_bytes() - offset));
  if (!out.empty()) TRY(file.read(offset, out));
  return out;
}

}  // namespace strata::image
