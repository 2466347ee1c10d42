// Walks the headers of a tar archive.
#include "blockdev/device/image/tar.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "blockdev/device/image/image_type.h"
#include "common/base/codec/tar_header.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/zeros.h"

namespace strata::image {
namespace tar {
namespace {

using namespace codec::tar;

// GNU's sparse files: a header has four runs, and each block that continues it 21.
constexpr size_t kRunsAt = 386;
constexpr size_t kRealSizeAt = 483;
constexpr uint64_t kExtendedBytesMax = kMiB;  // of a long name, or the pax records of one member
constexpr size_t kNameBytesMax = 4096;

class Reader {
 public:
  explicit Reader(ImageFile& archive) : archive_(archive) {}

  [[nodiscard]] Result<std::vector<TarMember>> list() {
    for (size_t entries = 0; at_ < archive_.size_bytes(); ++entries) {
      TRY_ASSIGN(const std::string header, take(kTarBlockBytes));
      if (is_zero(as_bytes(header))) break;
      if (entries == kTarEntriesMax) {
        return Error(Code::kTooLarge,
                     fmt::format("the tar archive has more than {} entries", kTarEntriesMax));
      }
      TRY(check_header(header));
      TRY(read_entry(header));
    }
    return std::move(members_);
  }

 private:
  // Reads `length` bytes, and moves on to the next block.
  [[nodiscard]] Result<std::string> take(uint64_t length) {
    if (length > kExtendedBytesMax) return bad_tar("a header is too long");
    TRY_ASSIGN(const ByteVector bytes, read_up_to(archive_, at_, length));
    if (bytes.size() != length) return bad_tar("it is cut short");
    at_ += round_up(length, kTarBlockBytes);
    return to_string(bytes);
  }

  [[nodiscard]] Status read_entry(std::string_view header) {
    const char kind = header[kKindAt];
    TRY_ASSIGN(uint64_t stored, number_in(header.substr(kSizeAt, kNumberBytes)));
    if (is_one_of(kind, std::string_view("xLKg"))) {
      TRY_ASSIGN(const std::string text, take(stored));
      if (kind == 'L') pax_["path"] = up_to_zero(text);
      return kind == 'x' ? read_pax(text) : Status();
    }
    TRY_ASSIGN(stored, pax_number("size", stored));
    TarMember member{.name = name_in(header), .size_bytes = stored, .runs = {}};
    if (member.name.size() > kNameBytesMax) return bad_tar("a name is too long");
    if (kind == 'S') TRY(read_gnu_runs(header, member));
    if (at_ + stored > archive_.size_bytes()) return bad_tar("it is cut short");
    const uint64_t end = at_ + stored;
    if (pax_.contains("GNU.sparse.size")) {
      return Error(Code::kUnsupported,
                   "the tar archive has an old form of sparse files; unpack it first");
    }
    if (pax_.contains("GNU.sparse.realsize")) {
      TRY(read_pax_runs(member));
    } else if (kind != 'S') {
      member.runs.push_back({0, stored, 0});
    }
    TRY(locate_runs(member, end));
    if (kind == '0' || kind == '\0' || kind == '7' || kind == 'S')
      members_.push_back(std::move(member));
    at_ = round_up(end, kTarBlockBytes);
    pax_.clear();
    return {};
  }

  [[nodiscard]] std::string name_in(std::string_view header) const {
    for (const char* key : {"GNU.sparse.name", "path"}) {
      if (pax_.contains(key)) return pax_.at(key);
    }
    return path_in(header);
  }

  [[nodiscard]] Status read_pax(std::string_view text) {
    while (!text.empty()) {
      TRY_ASSIGN(const PaxRecord record, take_pax_record(text));
      const auto& [key, value] = record;
      if (is_one_of(
              key, {"path", "size", "GNU.sparse.name", "GNU.sparse.realsize", "GNU.sparse.size"})) {
        pax_[std::string(key)] = value;
      }
    }
    return {};
  }

  [[nodiscard]] Result<uint64_t> pax_number(const char* key, uint64_t otherwise) const {
    const auto value = pax_.contains(key) ? parse_u64(pax_.at(key)) : otherwise;
    if (!value || *value > 2 * kDiskBytesMax) return bad_tar("a size is not one");
    return *value;
  }

  [[nodiscard]] Status add_run(TarMember& member, uint64_t offset, uint64_t length) {
    if (++runs_ > kTarRunsMax) {
      return Error(
          Code::kTooLarge,
          fmt::format("the sparse files in the tar archive have more than {} parts", kTarRunsMax));
    }
    member.runs.push_back({offset, length, 0});
    return {};
  }

  [[nodiscard]] Status read_gnu_runs(std::string_view header, TarMember& member) {
    constexpr size_t kRunBytes = 2 * kNumberBytes;
    TRY_ASSIGN(member.size_bytes, number_in(header.substr(kRealSizeAt, kNumberBytes)));
    // The byte after the runs says whether another block of them follows.
    std::string block(header.substr(kRunsAt, 4 * kRunBytes + 1));
    for (;;) {
      const std::string_view runs = block;
      size_t at = 0;
      for (; at + kRunBytes < runs.size(); at += kRunBytes) {
        TRY_ASSIGN(const uint64_t offset, number_in(runs.substr(at, kNumberBytes)));
        TRY_ASSIGN(const uint64_t length, number_in(runs.substr(at + kNumberBytes, kNumberBytes)));
        TRY(add_run(member, offset, length));
      }
      if (runs[at] == '\0') return {};
      TRY_ASSIGN(block, take(kTarBlockBytes));
    }
  }

  // The data begins with lines of decimal numbers: a count, then each run's offset and length.
  [[nodiscard]] Status read_pax_runs(TarMember& member) {
    TRY_ASSIGN(member.size_bytes, pax_number("GNU.sparse.realsize", 0));
    std::string text;
    const auto next = [&]() -> Result<uint64_t> {
      if (text.find('\n') == std::string::npos) {
        TRY_ASSIGN(const std::string block, take(kTarBlockBytes));
        text += block;
      }
      const size_t end = text.find('\n');
      const auto value = parse_u64(std::string_view(text).substr(0, end));
      if (end == std::string::npos || !value) return bad_tar("a sparse file has no good map");
      text.erase(0, end + 1);
      return *value;
    };
    TRY_ASSIGN(const uint64_t count, next());
    for (uint64_t i = 0; i < count; ++i) {
      TRY_ASSIGN(const uint64_t offset, next());
      TRY_ASSIGN(const uint64_t length, next());
      TRY(add_run(member, offset, length));
    }
    return {};
  }

  // The runs are stored one after the other, from here to `end`.
  [[nodiscard]] Status locate_runs(TarMember& member, uint64_t end) const {
    std::erase_if(member.runs, [](const TarRun& run) { return run.length == 0; });
    uint64_t from = at_;
    uint64_t covered = 0;
    for (TarRun& run : member.runs) {
      if (run.offset < covered || run.offset > member.size_bytes ||
          run.length > member.size_bytes - run.offset || from + run.length > end) {
        return bad_tar("a sparse file has no good map");
      }
      run.archive_offset = from;
      from += run.length;
      covered = run.offset + run.length;
    }
    return {};
  }

  ImageFile& archive_;
  uint64_t at_ = 0;
  size_t runs_ = 0;
  std::map<std::string, std::string> pax_;  // for the next member
  std::vector<TarMember> members_;
};

}  // namespace
}  // namespace tar

Result<std::vector<TarMember>> list_tar(ImageFile& archive) {
  return tar::Reader(archive).list();
}

Status TarMemberFile::read(uint64_t offset, MutableBytes to) {
  std::ranges::fill(to, std::byte{0});
  const uint64_t end = offset + to.size();
  const auto end_of = [](const TarRun& run) { return run.offset + run.length; };
  auto run = std::ranges::upper_bound(member_.runs, offset, {}, end_of);
  for (; run != member_.runs.end() && run->offset < end; ++run) {
    const uint64_t from = std::max(offset, run->offset);
    TRY(archive_.read(run->archive_offset + (from - run->offset),
                      to.subspan(from - offset, std::min(end, end_of(*run)) - from)));
  }
  return {};
}

}  // namespace strata::image
