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
  KnownNotes seen;
  std::string after;
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const KnownNotes> known = known_;
  lock.unlock();
  for (;;) {
    TRY_ASSIGN(const auto page, repository->store().place().list(prefix_, after));
    if (page.empty()) break;
    if (out.size() + page.size() > kNotesMax) {
      return Error(Code::kTooLarge, "there are too many volumes and snapshots; delete some");
    }
    for (const chunks::PlacedObject& object : page) {
      std::string name = object.key.substr(prefix_.size());
      const auto found = known->find(name);
      Known one{object, nullptr};
      if (found != known->end() && found->second.listed == object) {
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
  lock.lock();
  known_ = std::make_shared<KnownNotes>(std::move(seen));
  return out;
}

Result<std::shared_ptr<const CloudNote>> CloudNotes::find(const std::string& name) {
  return read(name);
}

Status CloudNotes::put(const std::string& name, const CloudNote& note) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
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
  // The compare-and-swap decides; this spares the threads of one server its retries.
  const std::lock_guard lock(changing_);
  return repository->store().place().update(prefix_ + name, kNoteObjectMax, edited);
}

Status CloudNotes::remove(const std::string& name) {
  TRY_ASSIGN(snapshot::Repository * repository, repository_());
  return repository->store().place().remove(prefix_ + name);
}

}  // namespace strata::cloud
