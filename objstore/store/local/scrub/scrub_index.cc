// Verifies each drive's identity and index files, and marks a damaged index for rebuilding.
#include "objstore/store/local/scrub/scrub_index.h"

#include <fmt/format.h>

#include <algorithm>

#include "objstore/store/local/healer.h"

namespace strata::store::local {

namespace {

// Names that sort as the scrub goes: DRIVE/ for all but the tables, then DRIVE/NUMBER for each
// file.
std::string name_of_file(const std::string& head, const drive::IndexFile& file) {
  return fmt::format("{}{:020}", head, file.number);
}

}  // namespace

std::optional<std::string> IndexVerifier::step(const std::vector<size_t>& drives,
                                               const std::string& from) {
  if (work_) {
    step_file();
    return work_ ? from : from + '\0';
  }
  std::vector<std::pair<std::string, size_t>> heads;
  for (const size_t member : drives) {
    const Assignment* const assignment = core_.view().current.assignment_of(member);
    if (assignment != nullptr) heads.emplace_back(assignment->member.drive.to_hex() + "/", member);
  }
  std::ranges::sort(heads);
  for (const auto& [head, member] : heads) {
    if (from <= head) {
      check_identity(member);
      check_manifest(member);
      check_replay(member);
      return head + '\0';
    }
    if (!from.starts_with(head)) continue;  // this one was done before
    if (std::string next = next_on(member, head, from); !next.empty()) return next;
  }
  return std::nullopt;
}

// Begins with the drive's next file; empty when there is none.
std::string IndexVerifier::next_on(size_t member, const std::string& head,
                                   const std::string& from) {
  const auto files = core_.drive(member).index().files();
  if (!files.ok()) return {};
  for (const drive::IndexFile& file : *files) {
    std::string name = name_of_file(head, file);
    if (name < from) continue;
    begin(member, file);
    return work_ ? name : name + '\0';
  }
  return {};
}

void IndexVerifier::begin(size_t member, const drive::IndexFile& file) {
  auto check = core_.drive(member).check_index_file(file);
  if (check.ok()) {
    work_.emplace(Work{.member = member, .file = file, .check = std::move(*check)});
    return;
  }
  if (check.error().code == Code::kBusy) return;  // out of descriptors, not damage
  damaged(member, check.error(), file.name);
}

void IndexVerifier::step_file() {
  const uint64_t before = work_->check.bytes_read();
  const Result<bool> last = work_->check.step();
  bytes_ += work_->check.bytes_read() - before;
  if (last.ok() && !*last) return;
  const Work done = *std::exchange(work_, std::nullopt);
  ++counts_->index_files;
  if (!last.ok()) damaged(done.member, last.error(), done.file.name);
}

void IndexVerifier::damaged(size_t member, const Error& error, const std::string& what) {
  drive::Drive& drive = core_.drive(member);
  if (!drive.in_service()) return;
  // Damage does not matter if the file has been merged away since.
  const auto files = drive.index().files();
  const auto is_it = [&](const drive::IndexFile& file) { return file.name == what; };
  if (!files.ok() || std::ranges::none_of(*files, is_it)) return;
  ++counts_->index;
  const Error index_damage(Code::kCorrupt, drive::kReasonIndexDamaged, error.message);
  report_bad(core_, {BadCopy{member, index_damage}}, "file", what);
}

void IndexVerifier::check_manifest(size_t member) {
  const Status checked = core_.drive(member).index().verify_manifest();
  if (checked.ok() || !is_damage(member, checked.error())) return;
  ++counts_->index;
  const Error index_damage(Code::kCorrupt, drive::kReasonIndexDamaged, checked.error().message);
  report_bad(core_, {BadCopy{member, index_damage}}, "file", "manifest");
}

void IndexVerifier::check_replay(size_t member) {
  drive::Drive& drive = core_.drive(member);
  const Result<uint64_t> read = drive.index().verify_replay();
  if (read.ok()) bytes_ += *read;
  if (read.ok() || !is_damage(member, read.error())) return;
  ++counts_->bad;
  report_bad(core_, {BadCopy{member, Error(Code::kCorrupt, read.error().message)}}, "file",
             "segment");
  if (drive.checkpoint().ok() && drive.index().verify_replay().ok()) {
    ++counts_->repaired;
    ++core_.corrupt_healed;
    return;
  }
  ++counts_->failed;
  drive.mark_index_damaged(read.error());
}

bool IndexVerifier::is_damage(size_t member, const Error& error) const {
  core_.drive(member).health().check_folder();
  return core_.drive(member).in_service() &&
         (error.code == Code::kCorrupt || error.code == Code::kIo);
}

void IndexVerifier::check_identity(size_t member) {
  const auto repaired = core_.drive(member).check_identity();
  if (!repaired.ok() || *repaired == 0) return;
  counts_->bad += *repaired;
  core_.corrupt_found += *repaired;
  core_.corrupt_healed += *repaired;
}

}  // namespace strata::store::local
