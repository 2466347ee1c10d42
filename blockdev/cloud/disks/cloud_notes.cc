#include "blockdev/cloud/disks/cloud_notes.h"

#include "common/base/log.h"

namespace strata::cloud {
namespace {

constexpr uint64_t kNoteObjectMax = 256 * kKiB;
constexpr size_t kNotesMax = 200'000;

}  // namespace

Result<std::shared_ptr<const CloudNote>> CloudNotes::read(const std::string& name) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const auto bytes = repository->store().place().get(prefix_ + name, kNoteObjectMax);
  if (!bytes.ok()) {
    if (bytes.error().code != Code::kNotFound) return bytes.error();
    return std::shared_ptr<const CloudNote>();
  }
  TRY_ASSIGN(CloudNote note, decode_note(*bytes));
  return std::shared_ptr<const CloudNote>(std::make_shared<CloudNote>(std::move(note)));
}

Result<CloudNotes::All> CloudNotes::all() {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  All out;
  std::map<std::string, Known, std::less<>> seen;
  std::string after;
  const std::lock_guard lock(mutex_);
  for (;;) {
    TRY_ASSIGN(const auto page, repository->store().place().list(prefix_, after));
    if (page.empty()) break;
    if (out.size() + page.size() > kNotesMax) {
      return Error(Code::kTooLarge, "there are too many volumes and snapshots; delete some");
    }
    for (const chunks::PlacedObject& object : page) {
      std::string name = object.key.substr(prefix_.size());
      const auto found = known_.find(name);
      Known one{object.modified_ms, object.size_bytes, nullptr};
      if (found != known_.end() && found->second.modified_ms == one.modified_ms &&
          found->second.size_bytes == one.size_bytes) {
        one.note = found->second.note;
      } else {
        auto note = read(name);
        if (!note.ok()) {
          // A damaged note harms only itself. One that cannot be reached now is not absent.
          const Code why = note.error().code;
          if (why == Code::kIo || why == Code::kBusy || why == Code::kClosed ||
              why == Code::kTimeout) {
            return note.error();
          }
          log::warning("disks.note_unreadable", {{"name", name}, {"error", note.error().message}});
          continue;
        }
        one.note = std::move(*note);
      }
      if (one.note == nullptr) continue;
      out.emplace(name, one.note);
      seen.emplace(std::move(name), std::move(one));
    }
    after = page.back().key;
  }
  known_ = std::move(seen);
  return out;
}

Result<std::shared_ptr<const CloudNote>> CloudNotes::find(const std::string& name) {
  const std::lock_guard lock(mutex_);
  return read(name);
}

Status CloudNotes::put(const std::string& name, const CloudNote& note) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const std::lock_guard lock(mutex_);
  known_.erase(name);
  return repository->store().place().put(prefix_ + name, as_bytes(encode_note(note)), false);
}

Status CloudNotes::change(const std::string& name, const CloudNote& otherwise,
                          const std::function<Status(CloudNote& note)>& edit) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const auto edited = [&](const ByteVector* before) -> Result<std::string> {
    CloudNote note = otherwise;
    if (before != nullptr) {
      TRY_ASSIGN(note, decode_note(*before));
    } else if (otherwise.made_ms != 0) {
      // It was stored once: writing it again would undo a delete.
      return Error(Code::kNotFound, name + " was deleted meanwhile");
    }
    TRY(edit(note));
    return encode_note(note);
  };
  const std::lock_guard lock(mutex_);
  known_.erase(name);
  return repository->store().place().update(prefix_ + name, kNoteObjectMax, edited);
}

Status CloudNotes::remove(const std::string& name) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  const std::lock_guard lock(mutex_);
  known_.erase(name);
  return repository->store().place().remove(prefix_ + name);
}

}  // namespace strata::cloud
