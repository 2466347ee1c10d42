// The first steps of a server's start: profiles, the data folder, the memory limit and threads.
#include "strata/serve/runtime.h"

#include <unistd.h>

#include <algorithm>

#include "common/base/codec/json.h"
#include "common/base/descriptors.h"
#include "common/base/thread.h"
#include "common/gateway/journal.h"
#include "common/runtime/io/text_file.h"
#include "objstore/object/records/names.h"
#include "strata/base/git_ignore.h"
#include "strata/base/temporary_folder.h"
#include "strata/options/json_syntax.h"
#include "strata/serve/operations.h"
#include "strata/serve/ports.h"
#include "strata/serve/process.h"

namespace strata::app {
namespace {

// Threads for code that blocks: drives wait for flushes, so more of them than cores.
constexpr size_t kPoolThreads = 16;
// The memory of an idle server, and that of the indexes' write buffers under load.
constexpr uint64_t kProgramBytes = 48 * kMiB + gateway::Journal::kMemoryBytes;
constexpr uint64_t kIndexWritesLikely = 64 * kMiB;

Status check_profile_choice(const std::string& choice) {
  const size_t equals = choice.find('=');
  if (equals == std::string::npos) return {};
  const std::string what = "--object-profile " + choice;
  if (choice.ends_with('='))
    return Error(Code::kInvalidArgument, what + ": the profile is missing");
  const std::string bucket = choice.substr(0, equals);
  const Status named =
      bucket == faults::kEveryBucket ? Status() : object::check_bucket_name(bucket);
  return named.ok() ? named : named.error().with_context(what);
}

}  // namespace

Runtime::Runtime(ServeOptions given_options, Credentials given_credentials,
                 InitScripts& given_scripts)
    : options(std::move(given_options)),
      credentials(std::move(given_credentials)),
      scripts(given_scripts),
      files(options.temporary ? options.data : std::string()),
      memory(options.memory_bytes),
      emulator(all_operations(), options.testing) {}

Status Runtime::choose_profiles() {
  Result<std::string> own = std::string();
  if (!options.profile_file.empty()) {
    own = io::read_text_file(files, options.profile_file, codec::kJsonRequestBytesMax);
  }
  if (!own.ok()) return Error(Code::kInvalidArgument, "--profile-file: " + own.error().message);
  const std::string syntax = own->empty() ? "" : json_syntax_error(*own, codec::kOwnJson);
  if (!syntax.empty()) {
    return Error(Code::kInvalidArgument, "--profile-file: " + options.profile_file + ": " + syntax);
  }
  for (const std::string& choice : options.object_profiles) TRY(check_profile_choice(choice));
  return emulator.choose_profiles(options.object_profiles, *own);
}

Status Runtime::open_data_folder() {
  TRY_ASSIGN(data_folder, DataFolder::open(files, options.data, getpid()));
  TRY(check_ports(options));
  const bool has_drives = options.store_pool.empty();
  const std::vector<std::string> drives = has_drives ? options.drives : std::vector<std::string>();
  const bool by_default = has_drives && !options.drives_given;
  TRY_ASSIGN(drive_list, DriveList::open(files, options.data, drives, by_default));
  std::vector<std::string> named = drive_list->paths();
  for (const std::string& drive : named) TRY(TemporaryFolder::keep_if_abandoned(drive));
  named.push_back(options.kms_key_file);
  write_gitignore(files, options.data, named);
  return check_descriptors(descriptors_max(), options.threads, drive_list->paths().size());
}

Status Runtime::start_threads() {
  const uint64_t writes = options.index_write_bytes * options.drives.size();
  TRY(monitor_memory(
      memory_monitor, memory,
      kProgramBytes + options.index_cache_bytes + std::min(writes, kIndexWritesLikely)));
  TRY_ASSIGN(std::thread trial, start_thread("the server", [] {}));
  trial.join();
  store_pool = std::make_unique<async::BlockingPool>("pool", kPoolThreads);
  TRY_ASSIGN(trial, start_thread("the server", [] {}));
  trial.join();
  pool = std::make_unique<async::BlockingPool>("calls", kPoolThreads);
  TRY_ASSIGN(loops, async::LoopThreads::start(options.threads));
  return {};
}

}  // namespace strata::app
