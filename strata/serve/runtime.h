// Runtime: the resources that all parts of a server share: options, data folder, memory and
// threads.
#pragma once

#include <atomic>
#include <memory>

#include "common/base/memory_account.h"
#include "common/base/metrics/metrics.h"
#include "common/base/random.h"
#include "common/gateway/fault_test/injector.h"
#include "common/gateway/faults/emulator.h"
#include "common/gateway/pause_barrier.h"
#include "common/net/http_client/http_client.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_threads.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/data_folder.h"
#include "strata/base/drive_list.h"
#include "strata/init/init_scripts.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"
#include "strata/serve/memory_monitor.h"

namespace strata::app {

// Thread rule: one thread calls the three steps, in this order. Then any thread may use the
// members.
struct Runtime {
  Runtime(ServeOptions given_options, Credentials given_credentials, InitScripts& given_scripts);

  [[nodiscard]] Status choose_profiles();
  // Locks the data folder, and checks that ports and descriptors are available. kConflict with the
  // reason kDataInUseReason if another server has the folder.
  [[nodiscard]] Status open_data_folder();
  [[nodiscard]] Status start_threads();

  // Destroyed in reverse, so the data folder stays locked until the threads have ended.
  const ServeOptions options;
  const Credentials credentials;
  InitScripts& scripts;  // outlives the server
  io::PosixFileSystem files;
  io::SystemClock clock;
  SystemRandom random;
  metrics::Registry registry;
  MemoryAccount memory;
  faults::Emulator emulator;
  fault_test::Injector injector{emulator};
  worker::JobQueue memory_monitor{"memory checks"};
  std::unique_ptr<DataFolder> data_folder;
  std::unique_ptr<DriveList> drive_list;
  gateway::PauseBarrier barrier;      // holds the clouds' requests back during a reset
  std::atomic<bool> draining{false};  // the server is stopping
  // The store's own pool. Calls on `pool` wait for the store, so sharing one could starve it.
  std::unique_ptr<async::BlockingPool> store_pool;
  std::unique_ptr<async::BlockingPool> pool;
  std::unique_ptr<async::LoopThreads> loops;
  http_client::HttpClient http_client;
};

}  // namespace strata::app
