// Parses and writes the lines of a VMDK descriptor.
#include "blockdev/device/image/vmdk_descriptor.h"

#include <fmt/format.h>

#include <charconv>

#include "blockdev/device/image/vmdk_layout.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"

namespace strata::image {
namespace {

constexpr uint64_t kDiskSectorsMax = kDiskBytesMax / kSectorBytes;
constexpr size_t kQuotedBytesMax = 100;

Error bad_descriptor_line(std::string_view line) {
  return {Code::kCorrupt, fmt::format("the VMDK is damaged: its descriptor has the line '{}'",
                                      line.substr(0, kQuotedBytesMax))};
}

std::string_view take_descriptor_word(std::string_view& text) {
  text = trim(text);
  const std::string_view word = text.substr(0, text.find_first_of(" \t"));
  text.remove_prefix(word.size());
  return word;
}

// Takes "NAME" with its quotes; empty if there is none.
std::string_view take_quoted_name(std::string_view& text) {
  text = trim(text);
  if (!text.starts_with('"') || text.find('"', 1) == std::string_view::npos) return {};
  text.remove_prefix(1);
  const std::string_view name = take_until(text, '"');
  return has_control_character(name) ? std::string_view() : name;
}

// ACCESS SECTORS TYPE "FILE" [FIRST-SECTOR]
Result<VmdkExtent> parse_extent_line(std::string_view line) {
  std::string_view rest = line;
  (void)take_descriptor_word(rest);
  const auto sectors = parse_u64(take_descriptor_word(rest));
  const std::string_view type = take_descriptor_word(rest);
  VmdkExtent out;
  if (is_one_of(type, {"SPARSE", "VMFSSPARSE"})) {
    out.kind = VmdkExtent::Kind::kSparse;
  } else if (type == "SESPARSE") {
    out.kind = VmdkExtent::Kind::kSeSparse;
  } else if (!is_one_of(type, {"FLAT", "VMFS"})) {
    return Error(Code::kUnsupported,
                 fmt::format("the VMDK has an extent of the type '{}', which is not a file",
                             type.substr(0, kQuotedBytesMax)));
  }
  out.file = take_quoted_name(rest);
  const std::string_view offset = take_descriptor_word(rest);
  const auto first = out.kind != VmdkExtent::Kind::kFlat || offset.empty() ? 0 : parse_u64(offset);
  if (!sectors || *sectors == 0 || *sectors > kDiskSectorsMax || !first ||
      *first > kDiskSectorsMax || out.file.empty()) {
    return bad_descriptor_line(line);
  }
  out.sectors = *sectors;
  out.first_sector = *first;
  return out;
}

// KEY = VALUE. Keys that do not say where the data is are ignored.
Status parse_setting_line(std::string_view line, VmdkDescriptor& into) {
  std::string_view value = line;
  const std::string key = ascii_lower(trim(take_until(value, '=')));
  value = trim(value);
  if (key == "parentfilenamehint") {
    if (value == "\"\"") return {};
    into.parent = take_quoted_name(value);
    return into.parent.empty() ? Status(bad_descriptor_line(line)) : Status();
  }
  if (key != "cid" && key != "parentcid") return {};
  uint32_t& id = key == "cid" ? into.id : into.parent_id;
  const auto parsed = std::from_chars(value.data(), value.data() + value.size(), id, 16);
  return parsed.ec == std::errc() ? Status() : Status(bad_descriptor_line(line));
}

}  // namespace

bool begins_vmdk_descriptor(std::string_view head) {
  if (head.starts_with(vmdk::kDescriptorMagic)) return true;
  while (!head.empty()) {
    const std::string_view line = trim_lines(take_until(head, '\n'));
    if (line.empty() || line.starts_with('#')) continue;
    return is_one_of(line, {"version=1", "version=2", "version=3"}) &&
           head.find("CID=") != std::string_view::npos;
  }
  return false;
}

Result<VmdkDescriptor> parse_vmdk_descriptor(std::string_view text) {
  text = text.substr(0, text.find('\0'));
  if (text.size() > kVmdkDescriptorBytesMax) {
    return Error(Code::kTooLarge, "the descriptor of the VMDK is longer than 1 MiB");
  }
  VmdkDescriptor out;
  while (!text.empty()) {
    const std::string_view line = trim_lines(take_until(text, '\n'));
    std::string_view rest = line;
    if (!is_one_of(take_descriptor_word(rest), {"RW", "RDONLY", "NOACCESS"})) {
      TRY(parse_setting_line(line, out));
      continue;
    }
    if (out.extents.size() == kVmdkExtentsMax) {
      return Error(Code::kTooLarge,
                   fmt::format("the VMDK has more than {} extents", kVmdkExtentsMax));
    }
    TRY_ASSIGN(out.extents.emplace_back(), parse_extent_line(line));
  }
  if (out.extents.empty()) {
    return Error(Code::kCorrupt,
                 "the VMDK has no descriptor that names an extent; if it is one of several files, "
                 "give the one that describes the others");
  }
  if (out.parent.empty() && out.parent_id != kVmdkNoParent) {
    return Error(Code::kCorrupt, "the VMDK has a parent, and does not name its file");
  }
  return out;
}

std::string write_vmdk_descriptor(const VmdkDescriptor& descriptor) {
  // QEMU reads every kind of extent under this createType.
  std::string out = fmt::format(
      "{}\nversion=1\nCID={:08x}\nparentCID={:08x}\ncreateType=\"twoGbMaxExtentSparse\"\n",
      vmdk::kDescriptorMagic, descriptor.id, descriptor.parent_id);
  if (!descriptor.parent.empty()) {
    out += fmt::format("parentFileNameHint=\"{}\"\n", descriptor.parent);
  }
  for (const VmdkExtent& one : descriptor.extents) {
    if (one.kind == VmdkExtent::Kind::kFlat) {
      out += fmt::format("RW {} FLAT \"{}\" {}\n", one.sectors, one.file, one.first_sector);
    } else {
      out += fmt::format("RW {} {} \"{}\"\n", one.sectors,
                         one.kind == VmdkExtent::Kind::kSparse ? "SPARSE" : "SESPARSE", one.file);
    }
  }
  return out;
}

}  // namespace strata::image
