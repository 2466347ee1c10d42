// Runs the steps of the survey, and decides which damage the other source makes up for.
#include "objstore/services/salvage/survey.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/parse.h"
#include "objstore/store/local/order.h"

namespace strata::salvage {

namespace {

constexpr size_t kDamageNotesMax = 1000;

// Only the manifest says which table files there were. Those that it does not list, as after a
// kill, need no proof if the history has all their records.
void weigh_manifest(Survey& survey) {
  const uint64_t listed_to = survey.listed_to.value_or(Survey::kEnd);
  const auto is_behind = [&](const Gap& gap) { return gap.in_tables && gap.to > listed_to; };
  survey.unproven =
      !survey.manifest.whole || listed_to == 0 || std::ranges::any_of(survey.gaps, is_behind);
  for (size_t family = 0; survey.unproven && family < drive::kFamilies; ++family) {
    std::vector<Hole>& holes = survey.holes[family];
    if (is_traced(family) && !survey.has_table[family] && holes.empty()) holes.emplace_back();
  }
}

// Decides which gaps the tables make up for, and which holes the history does.
void weigh_sources(Survey& survey) {
  uint64_t held = survey.tables_from;
  // The replay point may lag, but all tables are flushed together and so reach as far as `log`.
  if (!survey.has_exact_point || !survey.holes_of(drive::Table::kMeta).empty()) {
    held = std::max(held, survey.last_known_change);
  }
  survey.tables_from = held;
  const uint64_t beyond_tables = std::max({held, survey.tables_through, survey.first_new_change});
  for (Gap& gap : survey.gaps) {
    gap.in_tables = gap.in_tables || gap.to <= held;
    // From its end: a gap that was merged of many has good records inside.
    if (gap.from < beyond_tables) survey.unbroken_from = std::max(survey.unbroken_from, gap.to);
  }
  const bool has_everything =
      survey.gaps.empty() && !survey.has_write_ahead_log && survey.first_sequence == first_marker();
  if (has_everything) {
    survey.holes = {};
  } else {
    weigh_manifest(survey);
  }
}

}  // namespace

bool Hole::has(std::string_view key) const {
  if (from && (from->included ? key < from->key : key <= from->key)) return false;
  return !to || (to->included ? key <= to->key : key < to->key);
}

void Survey::record_damage(std::string text) {
  if (damage.size() < kDamageNotesMax) {
    damage.push_back(std::move(text));
  } else {
    ++damage_not_listed;
  }
}

bool Survey::has_lost_changes() const {
  return !std::ranges::all_of(gaps, &Gap::in_tables);
}

std::string numbered_name(uint64_t number, std::string_view suffix) {
  return fmt::format("{:06}{}", number, suffix);
}

std::vector<uint64_t> SurveyJob::numbered(std::string_view suffix) const {
  std::vector<uint64_t> numbers;
  for (const std::string& name : names) {
    const std::optional<uint64_t> number = parse_u64(name.substr(0, name.find('.')));
    if (number && numbered_name(*number, suffix) == name) numbers.push_back(*number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

Result<DamagedFile> SurveyJob::open(std::string_view name) const {
  return DamagedFile::open(files, io::join_path(folder, name));
}

bool is_traced(uint64_t table) {
  using drive::Table;
  return std::ranges::any_of(std::array{Table::kMeta, Table::kRows, Table::kBlobs, Table::kLog},
                             [&](Table one) { return static_cast<uint64_t>(one) == table; });
}

uint64_t first_marker() {
  return store::local::epoch_start(1);
}

Status run_survey(SurveyJob& job) {
  TRY(survey_tables(job));
  TRY(survey_format1(job));
  TRY(survey_segments(job));
  weigh_sources(job.survey);
  return {};
}

}  // namespace strata::salvage
