// The attachment's JSON, and the checks of its parts.
#include "strata/serve/state_attachment.h"

#include "common/base/log.h"
#include "objstore/services/states/saved_states.h"

namespace strata::app {
namespace {

constexpr uint64_t kAttachmentVersion = 1;

struct StateAttachment {
  uint64_t version = kAttachmentVersion;
  std::string clock{};
  std::string workers{};  // as their file has them
  faults::SavedEmulation emulation{};
  exports::SavedVolumes block{};
  JSON_FIELDS(StateAttachment, required(version), clock, workers, emulation, block)
};

Result<StateAttachment> decode_attachment(const std::string& text) {
  TRY_ASSIGN(auto saved, codec::decode_json<StateAttachment>(text, codec::kOwnJson));
  if (saved.version == kAttachmentVersion) return saved;
  return Error(Code::kConflict, "it is from a newer Strata; save it again with this one");
}

}  // namespace

Result<std::string> make_attachment(Services& services) {
  StateAttachment saved{.clock = services.objects->clock().save(),
                        .workers = worker::render_settings(services.scheduler->all_settings()),
                        .emulation = faults::save_emulation(services.runtime.emulator)};
  TRY_ASSIGN(saved.block,
             exports::save_volumes(services.blocks->saved_volume_deps(services.runtime.options)));
  std::string text = codec::encode_json(saved);
  TRY(check_attachment(services, text));  // what a restore would refuse must not count as saved
  return text;
}

Result<CheckedAttachment> check_attachment(Services& services, const std::string& text) {
  TRY_ASSIGN(StateAttachment saved, decode_attachment(text));
  TRY(services.objects->clock().check_saved(saved.clock));
  TRY(faults::check_emulation(services.runtime.emulator, saved.emulation));
  CheckedAttachment checked{.clock = std::move(saved.clock),
                            .emulation = std::move(saved.emulation)};
  TRY_ASSIGN(checked.workers, worker::parse_settings(saved.workers));
  const auto deps = services.blocks->saved_volume_deps(services.runtime.options);
  TRY_ASSIGN(checked.volumes, exports::CheckedVolumes::check(deps, saved.block));
  return checked;
}

void free_unused_volume_data(Services& services) {
  const auto needed = [&services]() -> Result<std::set<std::string>> {
    TRY_ASSIGN(states::SavedStates* const store, services.objects->states());
    std::set<std::string> names;
    for (const states::StateInfo& state : store->list()) {
      TRY_ASSIGN(const std::string text, store->prepare(state.name));
      TRY_ASSIGN(const StateAttachment saved, decode_attachment(text));
      names.insert(saved.block.extents);
    }
    return names;
  };
  const auto deps = services.blocks->saved_volume_deps(services.runtime.options);
  const Status freed = exports::remove_extent_files(deps, needed);
  if (!freed.ok()) log::warning("state.volume_data_stays", {{"error", freed.error().to_string()}});
}

}  // namespace strata::app
