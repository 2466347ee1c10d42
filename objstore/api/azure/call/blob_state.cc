// The stored text encoding of BlobState, and the properties derived from it.
#include "objstore/api/azure/call/blob_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/shared/content_md5.h"
#include "objstore/object/records/version_id.h"

namespace strata::azure {

namespace {

// One line per attribute: a letter, then the value. The letters are stored, so never reuse one.
constexpr char kType = 't';
constexpr char kCreated = 'c';
constexpr char kChanged = 'm';
constexpr char kSequence = 'q';
constexpr char kAppended = 'n';
constexpr char kSealed = 's';
constexpr char kMd5 = 'h';
constexpr char kTier = 'r';
constexpr char kTierChanged = 'R';
constexpr char kKeptValidators = 'V';
constexpr char kLeaseId = 'l';
constexpr char kLeaseSeconds = 'd';
constexpr char kLeaseExpires = 'e';
constexpr char kLeaseBreaks = 'b';
constexpr char kCopyId = 'i';
constexpr char kCopySource = 'u';
constexpr char kCopyCompleted = 'z';
constexpr char kDirectory = 'D';
constexpr char kMode = 'o';
constexpr char kUntyped = 'y';
constexpr char kPathOwner = 'w';
constexpr char kPathGroup = 'g';
constexpr char kPathAcl = 'a';
constexpr char kFileExpires = 'x';
constexpr char kEncryptionContext = 'k';
constexpr char kTransactionId = 'T';

class StateText {
 public:
  void line(char letter, std::string_view value) {
    out_ += letter;
    out_.append(value).append("\n");
  }
  void line(char letter, int64_t value) { line(letter, std::to_string(value)); }
  void line(char letter, io::WallTime value) { line(letter, value.time_since_epoch().count()); }
  [[nodiscard]] std::string take() && { return std::move(out_); }

 private:
  std::string out_;
};

bool take_number(char letter, int64_t value, BlobState& state) {
  const io::WallTime time{std::chrono::milliseconds(value)};
  const auto count = static_cast<uint64_t>(value);
  switch (letter) {
    case kType:
      state.type = static_cast<BlobType>(value);
      return value == 1 || value == 2;
    case kCreated:
      state.created = time;
      return true;
    case kChanged:
      state.changed = time;
      return true;
    case kSequence:
      state.sequence = count;
      return value > 0;
    case kAppended:
      state.appended = count;
      return value > 0;
    case kMode:
      state.mode = static_cast<uint16_t>(value);
      return count <= 01777;
    case kFileExpires:
      state.expires = time;
      return true;
    case kTierChanged:
      state.tier_changed = time;
      return true;
    case kLeaseSeconds:
      state.lease.duration_seconds = static_cast<int32_t>(value);
      return true;
    case kLeaseExpires:
      state.lease.expires = time;
      return true;
    case kLeaseBreaks:
      state.lease.breaks = time;
      return true;
    case kCopyCompleted:
      if (!state.copy) return false;
      state.copy->completed = time;
      return true;
    default:
      return false;
  }
}

bool take_validators(std::string_view value, BlobState& state) {
  const std::string_view etag = take_until(value, ' ');
  const std::optional<int64_t> time = parse_i64(value);
  if (time) state.kept = {std::string(etag), io::WallTime(std::chrono::milliseconds(*time))};
  return time.has_value();
}

bool may_keep_validators(const object::ObjectInfo& info) {
  return info.metageneration == 1 && info.version_id != object::kNullVersion;
}

bool take_line(char letter, std::string_view value, BlobState& state) {
  switch (letter) {
    case kSealed:
      state.sealed = true;
      return value.empty();
    case kDirectory:
      state.directory = true;
      return value.empty();
    case kUntyped:
      state.untyped = true;
      return value.empty();
    case kKeptValidators:
      return take_validators(value, state);
    case kMd5:
      state.md5 = codec::from_hex(value);
      return state.md5.has_value();
    case kTier:
      state.tier = value;
      return true;
    case kPathOwner:
      state.owner = value;
      return !value.empty();
    case kPathGroup:
      state.group = value;
      return !value.empty();
    case kPathAcl:
      state.acl = value;
      return !value.empty();
    case kEncryptionContext:
      state.encryption_context = value;
      return !value.empty();
    case kTransactionId:
      state.transaction_id = value;
      return !value.empty();
    case kLeaseId:
      state.lease.id = value;
      return true;
    case kCopyId:
      state.copy.emplace();
      state.copy->id = value;
      return true;
    case kCopySource:
      if (!state.copy) return false;
      state.copy->source = value;
      return true;
    default: {
      const std::optional<int64_t> number = parse_i64(value);
      return number && take_number(letter, *number, state);
    }
  }
}

void write_lease(const Lease& lease, StateText& out) {
  if (lease.id.empty()) return;
  out.line(kLeaseId, lease.id);
  if (lease.duration_seconds != -1) {
    out.line(kLeaseSeconds, int64_t{lease.duration_seconds});
    out.line(kLeaseExpires, lease.expires);
  }
  if (lease.breaks) out.line(kLeaseBreaks, *lease.breaks);
}

}  // namespace

std::string_view blob_type_name(BlobType type) noexcept {
  constexpr std::string_view kTypeNames[] = {"BlockBlob", "AppendBlob", "PageBlob"};
  return kTypeNames[static_cast<size_t>(type)];
}

std::optional<BlobType> parse_blob_type(std::string_view name) noexcept {
  for (const BlobType type : {BlobType::kBlock, BlobType::kAppend, BlobType::kPage}) {
    if (ascii_iequals(blob_type_name(type), name)) return type;
  }
  return std::nullopt;
}

std::string encode(const BlobState& state) {
  StateText out;
  if (state.type != BlobType::kBlock) out.line(kType, static_cast<int64_t>(state.type));
  if (state.created) out.line(kCreated, *state.created);
  if (state.changed) out.line(kChanged, *state.changed);
  if (state.sequence > 0) out.line(kSequence, static_cast<int64_t>(state.sequence));
  if (state.appended > 0) out.line(kAppended, static_cast<int64_t>(state.appended));
  if (state.sealed) out.line(kSealed, "");
  if (state.md5) out.line(kMd5, codec::to_hex(std::string_view(*state.md5)));
  if (!state.tier.empty()) {
    out.line(kTier, state.tier);
    out.line(kTierChanged, state.tier_changed);
  }
  if (state.kept) {
    out.line(kKeptValidators, fmt::format("{} {}", state.kept->etag,
                                          state.kept->modified.time_since_epoch().count()));
  }
  write_lease(state.lease, out);
  if (state.copy) {
    out.line(kCopyId, state.copy->id);
    out.line(kCopySource, state.copy->source);
    out.line(kCopyCompleted, state.copy->completed);
  }
  if (state.directory && !state.only_marked) out.line(kDirectory, "");
  if (state.mode) out.line(kMode, int64_t{*state.mode});
  if (state.untyped) out.line(kUntyped, "");
  if (!state.owner.empty()) out.line(kPathOwner, state.owner);
  if (!state.group.empty()) out.line(kPathGroup, state.group);
  if (!state.acl.empty()) out.line(kPathAcl, state.acl);
  if (state.expires) out.line(kFileExpires, *state.expires);
  if (!state.encryption_context.empty()) out.line(kEncryptionContext, state.encryption_context);
  if (!state.transaction_id.empty()) out.line(kTransactionId, state.transaction_id);
  return std::move(out).take();
}

Result<BlobState> decode_state(std::string_view text) {
  BlobState state;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    const bool taken = end != std::string_view::npos && end > 0 &&
                       take_line(text.front(), text.substr(1, end - 1), state);
    if (!taken) return Error(Code::kCorrupt, "what Azure's clients said of a blob is not readable");
    text.remove_prefix(end + 1);
  }
  return state;
}

Result<BlobState> state_of(const object::ObjectInfo& info) {
  TRY_ASSIGN(BlobState state, decode_state(info.extras.azure));
  state.only_marked = !state.directory && has_directory_mark(info.attributes);
  state.directory = info.size_bytes == 0 && state.type == BlobType::kBlock &&
                    (state.directory || state.only_marked);
  return state;
}

std::string etag_of(const object::ObjectInfo& info) {
  if (info.metageneration == 0) return "0x8";  // an implied directory
  if (may_keep_validators(info)) {
    const Result<BlobState> state = state_of(info);
    if (state.ok() && state->kept) return state->kept->etag;
  }
  return fmt::format("0x8{:012X}{:X}", info.generation, info.metageneration);
}

io::WallTime modified_of(const object::ObjectInfo& info, const BlobState& state) {
  if (state.kept && may_keep_validators(info)) return state.kept->modified;
  return std::max(info.modified, state.changed.value_or(info.modified));
}

std::string_view content_type_of(const object::ObjectInfo& info, const BlobState& state) noexcept {
  const std::string_view type = info.attributes.content_type;
  return type.empty() && !state.untyped ? "application/octet-stream" : type;
}

std::string md5_of(const object::ObjectInfo& info, const BlobState& state) {
  return state.md5 ? *state.md5 : api::content_md5(info);
}

}  // namespace strata::azure
