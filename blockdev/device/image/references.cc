// Reads the names of other files from the headers of qcow, qcow2, QED and VMDK images.
// Source: docs/interop/qcow2.txt and qed_spec.txt of QEMU.
#include "blockdev/device/image/references.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/image/vmdk_layout.h"
#include "common/base/strings.h"

namespace strata::image {
namespace {

constexpr uint64_t kReferenceBytesMax = 4095;

Error bad_header(Type type, std::string_view what) {
  return {Code::kCorrupt, fmt::format("the {} image is damaged: {}", type_title(type), what)};
}

Result<ByteVector> read_header(ImageFile& file, Type type, uint64_t offset, uint64_t length) {
  TRY_ASSIGN(ByteVector out, read_up_to(file, offset, length));
  if (out.size() != length) return bad_header(type, "it is cut short");
  return out;
}

Result<std::string> read_name(ImageFile& file, Type type, uint64_t offset, uint64_t length) {
  if (length > kReferenceBytesMax) return bad_header(type, "a name in it is too long");
  TRY_ASSIGN(const ByteVector name, read_header(file, type, offset, length));
  if (has_control_character(as_text(name))) return bad_header(type, "a name in it is not text");
  return to_string(name);
}

// Version 1 and version 2 have the backing file in the same fields.
Result<References> qcow_references(ImageFile& file, Type type) {
  constexpr size_t kBackingOffsetAt = 8;
  constexpr size_t kBackingBytesAt = 16;
  const size_t encryption_at = type == Type::kQcow ? 36 : 32;
  TRY_ASSIGN(const ByteVector head, read_header(file, type, 0, encryption_at + 4));
  if (!as_text(head).starts_with("QFI\xfb")) {
    return Error(Code::kCorrupt, fmt::format("the file is no {} image", type_title(type)));
  }
  if (const auto method = load_big<uint32_t>(&head[encryption_at]); method != 0) {
    constexpr uint32_t kLuks = 2;
    return Error(
        Code::kUnsupported,
        fmt::format("the image is encrypted{}; decrypt it first, with its passphrase and no "
                    "newline in the file KEY: "
                    "`qemu-img convert --object secret,id=key,file=KEY --image-opts "
                    "driver={},encrypt.key-secret=key,file.filename=IMAGE -O qcow2 plain.qcow2`",
                    method == kLuks ? " with LUKS" : "", qemu_driver(type)));
  }
  References out;
  if (const auto offset = load_big<uint64_t>(&head[kBackingOffsetAt]); offset != 0) {
    TRY_ASSIGN(out.backing,
               read_name(file, type, offset, load_big<uint32_t>(&head[kBackingBytesAt])));
  }
  return out;
}

// The extensions lie from `at` to `end`, each a type, a length, and data padded to 8 bytes.
Status read_qcow2_extensions(ImageFile& file, uint64_t at, uint64_t end, References& into) {
  constexpr uint32_t kBackingFormat = 0xe2792aca;
  constexpr uint32_t kDataFile = 0x44415441;
  while (at < end) {
    TRY_ASSIGN(const ByteVector head, read_header(file, Type::kQcow2, at, 8));
    const auto kind = load_big<uint32_t>(head.data());
    const auto length = load_big<uint32_t>(&head[4]);
    at += head.size();
    if (kind == 0) break;
    if (kind == kDataFile) {
      TRY_ASSIGN(into.data_file, read_name(file, Type::kQcow2, at, length));
    } else if (kind == kBackingFormat && !into.backing.empty()) {
      TRY_ASSIGN(const std::string name, read_name(file, Type::kQcow2, at, length));
      into.backing_type = is_one_of(name, {"file", "host_device"}) ? Type::kRaw : type_named(name);
      if (!into.backing_type) {
        return Error(Code::kUnsupported,
                     fmt::format("its backing file has the unknown format '{}'", name));
      }
    }
    at += round_up(length, 8);
  }
  return {};
}

Result<References> qcow2_references(ImageFile& file) {
  constexpr uint64_t kVersion2Bytes = 72;
  constexpr uint64_t kVersion3Bytes = 104;
  constexpr uint64_t kHasDataFile = 4;
  constexpr uint32_t kClusterBitsMax = 21;
  TRY_ASSIGN(References out, qcow_references(file, Type::kQcow2));
  TRY_ASSIGN(const ByteVector head, read_header(file, Type::kQcow2, 0, kVersion3Bytes));
  const bool has_features = load_big<uint32_t>(&head[4]) >= 3;
  const auto backing_at = load_big<uint64_t>(&head[8]);
  uint64_t end = uint64_t{1} << std::min(load_big<uint32_t>(&head[20]), kClusterBitsMax);
  if (backing_at != 0) end = std::min(end, backing_at);
  const uint64_t first = has_features ? load_big<uint32_t>(&head[100]) : kVersion2Bytes;
  TRY(read_qcow2_extensions(file, first, end, out));
  if (has_features && (load_big<uint64_t>(&head[72]) & kHasDataFile) != 0 &&
      out.data_file.empty()) {
    return Error(Code::kUnsupported, "it needs other files: a data file, which it does not name");
  }
  return out;
}

Result<References> qed_references(ImageFile& file) {
  constexpr uint64_t kHasBacking = 1;
  constexpr uint64_t kBackingIsRaw = 4;
  TRY_ASSIGN(const ByteVector head, read_header(file, Type::kQed, 0, 64));
  const auto features = load_little<uint64_t>(&head[16]);
  References out;
  if ((features & kHasBacking) == 0) return out;
  TRY_ASSIGN(out.backing, read_name(file, Type::kQed, load_little<uint32_t>(&head[56]),
                                    load_little<uint32_t>(&head[60])));
  if ((features & kBackingIsRaw) != 0) out.backing_type = Type::kRaw;
  return out;
}

Result<References> vmdk_references(ImageFile& file) {
  TRY_ASSIGN(const ByteVector head, read_up_to(file, 0, vmdk::kHeaderBytes));
  const bool holds_data = as_text(head).starts_with("KDMV");
  uint64_t offset = 0;
  uint64_t length = kVmdkDescriptorBytesMax + 1;
  if (holds_data) {
    if (head.size() < vmdk::kHeaderBytes) return bad_header(Type::kVmdk, "it is cut short");
    const auto sectors = [&](size_t at, uint64_t bytes_max) {
      return std::min(load_little<uint64_t>(&head[at]), bytes_max / kSectorBytes) * kSectorBytes;
    };
    offset = sectors(vmdk::kDescriptorOffsetAt, kDiskBytesMax);
    length = sectors(vmdk::kDescriptorLengthAt, kVmdkDescriptorBytesMax);
  }
  TRY_ASSIGN(const ByteVector text, read_up_to(file, offset, length));
  References out;
  TRY_ASSIGN(out.vmdk, parse_vmdk_descriptor(as_text(text)));
  if (holds_data && out.vmdk->extents.size() > 1) {
    return Error(Code::kUnsupported,
                 "the VMDK needs other files, and is not their descriptor; give that one");
  }
  // The one extent is this file, under the name that it once had.
  if (holds_data) out.vmdk->extents.clear();
  out.backing = out.vmdk->parent;
  if (!out.backing.empty()) out.backing_type = Type::kVmdk;
  return out;
}

}  // namespace

Result<References> read_references(ImageFile& file, Type type) {
  if (type == Type::kQcow) return qcow_references(file, type);
  if (type == Type::kQcow2) return qcow2_references(file);
  if (type == Type::kQed) return qed_references(file);
  if (type == Type::kVmdk) return vmdk_references(file);
  // QEMU opens no parent of a VHD, VHDX or VDI, and the other types have none.
  return References{};
}

bool names_protocol(std::string_view name) noexcept {
  const size_t first = name.find_first_of(":/");
  return first != std::string_view::npos && name[first] == ':';
}

}  // namespace strata::image
