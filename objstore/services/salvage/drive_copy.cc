// Copies the surviving rows, blobs and log entries to the new drive, and works out what is lost.
#include "objstore/services/salvage/drive_copy.h"

#include <algorithm>

#include "objstore/services/salvage/losses.h"
#include "objstore/services/salvage/resolution.h"
#include "objstore/services/salvage/row_names.h"
#include "objstore/store/local/drive/drive.h"

namespace strata::salvage {

namespace {

using drive::Table;

class DriveCopy {
 public:
  DriveCopy(const CopyJob& job, IndexWriter& index)
      : job_(job),
        survey_(job.survey),
        traces_(job.traces),
        seed_(drive::RecordSeed::of_cluster(job.identity.cluster)),
        index_(index),
        bytes_(job.from, job.to, seed_) {}

  Result<Salvaged> run() {
    TRY(walk(Table::kMeta, &DriveCopy::read_mark));
    TRY(walk(Table::kLog, &DriveCopy::read_log_entry));
    weigh_log();
    TRY(walk(Table::kRows, &DriveCopy::copy_row));
    TRY(walk(Table::kBlobs, &DriveCopy::copy_blob));
    if (lacks_unknown_table()) TRY(walk(Table::kRows, &DriveCopy::name_absent_row));
    // After the rows: names_every_row() of a later salvage relies on that.
    TRY(walk(Table::kLog, &DriveCopy::copy_log_entry));
    TRY(index_.write_out(false));
    TRY(walk(Traces::kFlaws, &DriveCopy::report_flaw));
    report_unnamed();
    TRY(write_marks());
    TRY(index_.write_out(true));
    index_.index().seal();
    result_.identity = job_.identity;
    result_.identity.format = drive::kDriveFormat;
    result_.unproven = survey_.unproven;
    result_.damage = survey_.damage;
    result_.damage_not_listed = survey_.damage_not_listed;
    return result_;
  }

 private:
  Status walk(Table table, Status (DriveCopy::*each)(const KeyTraces&, const Resolution&)) {
    return traces_.for_each(table, [&](const KeyTraces& traces) {
      return (this->*each)(traces, resolve(survey_, seed_, table, traces));
    });
  }

  // The scrub's progress records are not copied: it has verified nothing of the new drive.
  Status read_mark(const KeyTraces& traces, const Resolution& resolution) {
    if (!resolution.record) return {};
    if (traces.key == drive::kFillingName && resolution.holes.empty())
      filling_ = *resolution.record;
    if (traces.key == drive::kStraysName) strays_ = true;
    if (traces.key == drive::kLogStartName) {
      const Result<uint64_t> start = drive::decode_number(seed_, traces.key, *resolution.record);
      log_whole_ = start.ok();
      if (start.ok()) log_start_ = *start;
    }
    return {};
  }

  Result<bool> may_have_lost_mark(std::string_view name) {
    TRY_ASSIGN(const KeyTraces traces, traces_.find(Table::kMeta, name));
    return !resolve(survey_, seed_, Table::kMeta, traces).holes.empty();
  }

  [[nodiscard]] std::optional<drive::LogRecord> entry_of(const KeyTraces& traces,
                                                         const Resolution& resolution) const {
    const Result<uint64_t> sequence = drive::decode_log_key(traces.key);
    if (!resolution.record || !sequence.ok()) return std::nullopt;
    auto entry = drive::decode_log(seed_, *sequence, *resolution.record);
    return entry.ok() ? std::optional(std::move(entry).value()) : std::nullopt;
  }

  Status read_log_entry(const KeyTraces& traces, const Resolution& resolution) {
    const std::optional<drive::LogRecord> entry = entry_of(traces, resolution);
    if (!entry) {
      log_whole_ = log_whole_ && !resolution.record;
      return {};
    }
    if (last_entry_ == 0) log_from_first_start_ = entry->sequence == first_marker();
    last_entry_ = entry->sequence;
    if (!log_first_write_ && entry->sequence > log_start_ && traces.in_table &&
        traces.in_table->write_number > 0) {
      log_first_write_ = traces.in_table->write_number;
    }
    for (const std::string& row : entry->rows) {
      TRY(traces_.add(row, Mention{.sequence = entry->sequence}));
    }
    return {};
  }

  void weigh_log() {
    const std::string start = drive::encode_log_key(log_start_);
    const auto is_needed = [&](const Hole& hole) { return !hole.to || hole.to->key > start; };
    const auto hides_start = [](const Hole& hole) { return hole.has(drive::kLogStartName); };
    log_whole_ = log_whole_ && std::ranges::none_of(survey_.holes_of(Table::kLog), is_needed) &&
                 std::ranges::none_of(survey_.holes_of(Table::kMeta), hides_start) &&
                 !survey_.has_lost_changes();
    // Rows that are moved or filled in from other drives get no log entries.
    log_is_complete_ = log_whole_ && job_.identity.layout == 1 && !filling_;
  }

  // Whether the log names every row that the hole had.
  [[nodiscard]] bool names_every_row(const Hole& hole) const {
    if (!log_is_complete_ || survey_.unproven) return false;
    if (log_start_ == 0 && log_from_first_start_) return true;
    return job_.identity.replicas == 1 && log_first_write_ && hole.first_write > *log_first_write_;
  }

  // Whether a hole may hide a change of the row that the log does not show.
  [[nodiscard]] bool is_in_doubt(const Resolution& resolution) const {
    if (log_is_complete_ && resolution.sequence > log_start_) return false;
    return !std::ranges::all_of(resolution.holes,
                                [this](const Hole* hole) { return names_every_row(*hole); });
  }

  static bool is_dropped(const Resolution& blob) {
    return !blob.record && !blob.bad_record && blob.holes.empty();
  }

  // A blob is dropped with the last row that refers to it.
  Result<bool> has_dropped_blob(const std::vector<drive::BlobName>& blobs) {
    for (const drive::BlobName& blob : blobs) {
      TRY_ASSIGN(const KeyTraces traces, traces_.find(Table::kBlobs, blob.id.key()));
      if (is_dropped(resolve(survey_, seed_, Table::kBlobs, traces))) return true;
    }
    return false;
  }

  Status copy_row(const KeyTraces& traces, const Resolution& resolution) {
    const Mention& mention = traces.mention;
    const bool in_lost_record =
        mention.in_gap && mention.sequence > survey_.tables_sequence && survey_.has_lost_changes();
    const bool was_put = resolution.record || (traces.in_history && !traces.in_history->removed &&
                                               traces.in_history->sequence == mention.sequence);
    const bool lacks_change =
        mention.sequence > resolution.sequence &&
        (in_lost_record || !resolution.holes.empty() || (was_put && survey_.unproven));
    has_lost_row_ = has_lost_row_ || lacks_change || resolution.bad_record;
    const auto leave_out = [&] {
      return lacks_change || resolution.bad_record ? traces_.add(traces.key, Flaw::kMissing)
                                                   : Status();
    };
    if (!resolution.record) return leave_out();
    TRY_ASSIGN(const drive::RowRecord row,
               drive::decode_row(seed_, traces.key, *resolution.record));
    const std::vector<drive::BlobName> blobs = blobs_of_row(traces.key, row.value);
    if (!resolution.holes.empty() && (lacks_change || is_in_doubt(resolution))) {
      TRY_ASSIGN(const bool superseded, has_dropped_blob(blobs));
      if (superseded) return leave_out();
      TRY(traces_.add(traces.key, Flaw::kMaybeOutdated));
    }
    if (lacks_change) TRY(traces_.add(traces.key, Flaw::kOutdated));
    for (const drive::BlobName& blob : blobs) {
      TRY(traces_.add(blob.id.key(),
                      Reference{blob.size_bytes, row.sequence, row.placement, blob.in_index},
                      traces.key));
    }
    TRY(check_rows_needed_by(traces.key));
    ++result_.rows;
    last_sequence_ = std::max(last_sequence_, row.sequence);
    return index_.put(Table::kRows, traces.key, *resolution.record);
  }

  // Whether `row`, which sorts before the row being copied, is missing from the new drive. False if
  // `row` is empty or was also the last one checked.
  Result<bool> is_newly_missed(std::string row) {
    if (row.empty() || row == checked_row_) return false;
    if (!checked_row_.starts_with(row.front())) TRY(index_.write_out(false));
    checked_row_ = std::move(row);
    TRY_ASSIGN(const drive::Index::Found found,
               index_.index().get(Table::kRows, checked_row_, drive::Tier::kDisk));
    return found.value.empty();
  }

  Status check_rows_needed_by(std::string_view key) {
    // With more drives than copies, a bucket's row may belong on other drives.
    if (survey_.unproven && job_.identity.members.size() == job_.identity.replicas) {
      TRY_ASSIGN(const bool lacks_bucket, is_newly_missed(bucket_row_of(key)));
      has_lost_row_ = has_lost_row_ || lacks_bucket;
    }
    const bool may_be_lost = has_lost_row_ || survey_.unproven || survey_.has_lost_changes() ||
                             !survey_.holes_of(Table::kRows).empty();
    if (!may_be_lost) return {};
    // A server finds older versions only through the current one.
    TRY_ASSIGN(const bool hidden, is_newly_missed(current_row_of(key)));
    return hidden ? traces_.add(checked_row_, Flaw::kHidesVersions) : Status();
  }

  // Whether rows are lost that no hole or gap accounts for.
  [[nodiscard]] bool lacks_unknown_table() const {
    return survey_.unproven && (has_lost_row_ || unnamed_blobs_ > 0) &&
           survey_.holes_of(Table::kRows).empty() && !survey_.has_lost_changes();
  }

  Status name_absent_row(const KeyTraces& traces, const Resolution& resolution) {
    if (resolution.record || traces.mention.sequence <= resolution.sequence) return {};
    return traces_.add(traces.key, Flaw::kMissing);
  }

  Result<bool> copy_bytes(const drive::BlobName& blob, const KeyTraces& traces) {
    if (!blob.in_index) return bytes_.copy_file(blob);
    TRY_ASSIGN(const std::optional<std::string> record, bytes_.read_small(blob, traces.copies));
    if (record) TRY(index_.put(Table::kData, traces.key, *record));
    return record.has_value();
  }

  Status copy_blob(const KeyTraces& traces, const Resolution& resolution) {
    const std::optional<drive::Id128> id = drive::Id128::from_key(traces.key);
    const bool wanted = !traces.references.empty();
    if (!id || (!wanted && (!resolution.record || !resolution.holes.empty()))) return {};
    drive::BlobRecord record;
    if (resolution.record) {
      TRY_ASSIGN(record, drive::decode_blob(seed_, *id, *resolution.record));
    } else {
      // Rebuild the blob record from a row. The original's sequence may have been lower.
      const Reference& row = traces.references.front();
      record = {row.size_bytes, row.in_index, row.sequence, row.placement};
    }
    TRY_ASSIGN(const bool whole, copy_bytes({*id, record.size_bytes, record.in_index}, traces));
    if (whole) {
      ++result_.blobs;
      result_.blob_bytes += record.size_bytes;
    }
    if (!wanted) {
      ++unnamed_blobs_;
      unnamed_bytes_ += record.size_bytes;
      has_bad_unnamed_ = has_bad_unnamed_ || !whole;
    }
    for (const WithText<Reference>& row : traces.references) {
      if (!whole) TRY(traces_.add(row.text, Flaw::kDamaged));
      if (!is_dropped(resolution)) continue;
      TRY(traces_.add(row.text, Flaw::kMaybeOutdated));
      lost_records_ = true;
      has_lost_row_ = true;  // or the blob's record was lost, and perhaps its rows too
    }
    last_sequence_ = std::max(last_sequence_, record.sequence);
    // Keep the record even if the data is lost, so that reads report it and a scrub repairs it.
    return index_.put(Table::kBlobs, traces.key, drive::encode_blob(seed_, *id, record));
  }

  // The last entry is the drive's position.
  Status copy_log_entry(const KeyTraces& traces, const Resolution& resolution) {
    const std::optional<drive::LogRecord> entry = entry_of(traces, resolution);
    if (!entry || (entry->sequence <= log_start_ && entry->sequence != last_entry_)) return {};
    return index_.put(Table::kLog, traces.key, *resolution.record);
  }

  void report_loss(const Loss& loss) {
    ++result_.losses;
    lost_records_ = lost_records_ || loss.kind != Loss::Kind::kDamaged;
    job_.lost(loss);
  }

  Status report_flaw(const KeyTraces& traces, const Resolution&) {
    TRY_ASSIGN(const drive::Index::Found found,
               index_.index().get(Table::kRows, traces.key, drive::Tier::kDisk));
    const Result<drive::RowRecord> row = drive::decode_row(seed_, traces.key, found.value);
    report_loss(loss_of_row(traces.key, row.ok() ? row->value : "", *traces.flaw));
    return {};
  }

  void report_unnamed() {
    for (const Hole& hole : survey_.holes_of(Table::kRows)) {
      if (!names_every_row(hole)) report_loss(loss_of_hole(hole));
    }
    if (lacks_unknown_table()) report_loss(loss_of_hole({}));
    for (const Gap& gap : survey_.gaps) {
      if (!gap.in_tables) report_loss(loss_of_changes(gap.what));
    }
    lost_records_ = lost_records_ || survey_.unproven;
    if (unnamed_blobs_ > 0 && (lost_records_ || has_bad_unnamed_)) {
      report_loss(loss_of_bodies(unnamed_blobs_, unnamed_bytes_));
    }
  }

  Status write_marks() {
    const bool in_doubt = lost_records_ || !log_whole_;
    if (in_doubt) log_start_ = std::max({log_start_, last_entry_, last_sequence_});
    if (log_start_ > 0) {
      TRY(index_.put(Table::kMeta, drive::kLogStartName,
                     drive::encode_number(seed_, drive::kLogStartName, log_start_)));
    }
    // The next start assigns sequences after the last log entry.
    if (in_doubt && last_sequence_ > last_entry_) {
      drive::LogRecord marker;
      marker.sequence = last_sequence_;
      marker.marker = true;
      TRY(index_.put(Table::kLog, drive::encode_log_key(last_sequence_),
                     drive::encode_log(seed_, marker)));
    }
    // Bad blob data alone leaves the drive authoritative: those reads go to another drive.
    TRY_ASSIGN(const bool may_have_filled, may_have_lost_mark(drive::kFillingName));
    if (job_.identity.replicas > 1 && (in_doubt || may_have_filled) && !filling_) filling_ = "1";
    result_.filling = filling_.has_value();
    if (filling_) TRY(index_.put(Table::kMeta, drive::kFillingName, *filling_));
    if (strays_ || (in_doubt && job_.identity.layout > 1)) {
      TRY(index_.put(Table::kMeta, drive::kStraysName, "1"));
    }
    TRY_ASSIGN(const bool may_have_strays, may_have_lost_mark(drive::kStraysName));
    return may_have_strays ? index_.put(Table::kMeta, drive::kStraysName, "1") : Status();
  }

  const CopyJob& job_;
  const Survey& survey_;
  Traces& traces_;
  const drive::RecordSeed seed_;
  IndexWriter& index_;
  BlobBytes bytes_;
  Salvaged result_;

  std::optional<std::string> filling_;  // the mark's value
  bool strays_ = false;
  uint64_t log_start_ = 0;
  uint64_t last_entry_ = 0;  // sequences
  uint64_t last_sequence_ = 0;
  bool log_whole_ = true;  // from log_start_ on
  bool log_from_first_start_ = false;
  bool log_is_complete_ = false;             // it names every change of a row after log_start_
  std::optional<uint64_t> log_first_write_;  // and so every write to the tables after this one
  bool lost_records_ = false;
  bool has_lost_row_ = false;
  std::string checked_row_;     // by is_newly_missed
  uint64_t unnamed_blobs_ = 0;  // that no row refers to
  uint64_t unnamed_bytes_ = 0;
  bool has_bad_unnamed_ = false;
};

}  // namespace

Result<Salvaged> copy_drive(const CopyJob& job) {
  TRY_ASSIGN(const auto index,
             IndexWriter::create(job.to.files, io::join_path(job.to.path, drive::kIndexFolder)));
  return DriveCopy(job, *index).run();
}

}  // namespace strata::salvage
