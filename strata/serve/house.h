// House: the whole running server, composed from its rooms. It decides nothing.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "common/async/blocking_pool.h"
#include "common/async/loop_threads.h"
#include "common/base/memory_account.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/cost/meter.h"
#include "common/cost/stock.h"
#include "common/emulation/emulator.h"
#include "common/front/web_server.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/metrics/metrics.h"
#include "common/post/poster.h"
#include "common/worker/crew.h"
#include "objstore/encryption/volume_keys.h"
#include "objstore/events/courier.h"
#include "objstore/transfer/move_worker.h"
#include "strata/base/data_folder.h"
#include "strata/base/drive_list.h"
#include "strata/console/console_handler.h"
#include "strata/control/admin_handler.h"
#include "strata/control/control_access.h"
#include "strata/control/control_api.h"
#include "strata/control/server_status.h"
#include "strata/serve/aws_port.h"
#include "strata/serve/banner.h"
#include "strata/serve/block_half.h"
#include "strata/serve/certificate_watch.h"
#include "strata/serve/cloud_front.h"
#include "strata/serve/listeners.h"
#include "strata/serve/memory_watch.h"
#include "strata/serve/object_half.h"
#include "strata/serve/other_clouds.h"

namespace strata::roof {

// Thread rule: started and stopped by one thread; status() from any thread in between.
class House {
 public:
  // Takes the data folder, recovers what is in it, and serves. kConflict with the reason
  // kDataInUseReason if another server has the folder.
  [[nodiscard]] static Result<std::unique_ptr<House>> start(ServeOptions options,
                                                            Credentials credentials);
  ~House();
  House(const House&) = delete;
  House& operator=(const House&) = delete;

  // Accepts nothing new, answers what is under way until the deadline, and closes the rooms.
  void stop(Deadline deadline) EXCLUDES(resetting_);

  [[nodiscard]] ServerStatus status() const;
  [[nodiscard]] BannerFacts facts() const;
  // A line for each, which is logged too.
  [[nodiscard]] std::vector<std::string> broken_attachments() const;
  // Ok if the data may be wiped and its time moved: the data folder and the drives were all new at
  // a start with --testing, and every start since had it too. Else kPermissionDenied.
  [[nodiscard]] Status check_testing_folder() const;

 private:
  static constexpr size_t kOperatorConnectionsMax = 256;

  House(ServeOptions options, Credentials credentials);
  [[nodiscard]] Status open_rooms();
  [[nodiscard]] Status choose_profiles();
  [[nodiscard]] Status open_servers();
  // The clouds' APIs: those that were asked for, or those that are there by default.
  [[nodiscard]] Status open_apis(bool by_default);
  // What the verbs ask of volumes, and of drives.
  [[nodiscard]] Status mount_volumes();
  void mount_drives();
  [[nodiscard]] Status mount_journal_and_cost();
  [[nodiscard]] Status take_stock(cost::Stock& stock);
  // Health and metrics, and the console if the options want it.
  [[nodiscard]] Status open_admin(const AccessGround& access);
  [[nodiscard]] http::ServerLimits web_limits() noexcept;
  [[nodiscard]] Readiness readiness() const;
  [[nodiscard]] std::vector<ListenerStatus> listeners() const;
  void look_at_folders();
  // Before the drives are opened, which makes those that are new.
  void warn_of_lost_folders();
  void warn_of_lists_set_aside();
  [[nodiscard]] std::vector<std::string> warnings() const;
  // After what a start writes to the store, and before anybody is served.
  [[nodiscard]] Status open_move();
  // A line for each volume that is not ok.
  [[nodiscard]] std::vector<std::string> failed_volumes() const;
  [[nodiscard]] Status advance_clock(std::chrono::seconds by);
  void add_gauges();
  // Before the APIs are opened, and after they are closed.
  [[nodiscard]] Status open_events();
  [[nodiscard]] Status open_hooks();
  void stop_events();
  [[nodiscard]] Status open_queues();
  // Before the S3 and GCS ports are opened.
  void make_doors();
  void mount_reset();
  // From a pool thread. Requests wait meanwhile.
  [[nodiscard]] Status reset() EXCLUDES(resetting_);
  [[nodiscard]] Status wipe_and_set_up();
  // At the start: --init, or the rest of a reset that was interrupted.
  [[nodiscard]] Status set_up();
  [[nodiscard]] Status carry_out_init(bool again);
  // Before the drives are opened.
  [[nodiscard]] bool is_all_new() const;
  // Makes, believes or removes the mark that check_testing_folder() goes by.
  [[nodiscard]] Status settle_testing_mark(bool all_new);
  // For the banner and `status`; empty without --testing.
  [[nodiscard]] std::string testing_words() const;

  // In the order in which they are made; destroyed the other way round.
  const ServeOptions options_;
  const Credentials credentials_;
  std::unique_ptr<io::FileSystem> files_;
  io::SystemClock clock_;
  SystemRandom random_;
  metrics::Registry registry_;
  MemoryAccount memory_;
  emulation::Emulator emulator_;
  std::unique_ptr<MemoryWatch> memory_watch_;
  std::unique_ptr<DataFolder> data_folder_;
  std::unique_ptr<DriveList> drive_list_;
  bool testing_folder_ = false;  // settled before anybody is served
  Mutex resetting_;
  front::Gate gate_;  // of the clouds' APIs, in a testing folder
  std::vector<std::string> missing_promises_;
  std::vector<std::string> warnings_;  // about the data folder; complete before anybody is served
  // Calls on pool_ wait for the store. With one pool they could take every thread that it needs.
  std::unique_ptr<async::BlockingPool> store_pool_;
  std::unique_ptr<async::BlockingPool> pool_;
  std::unique_ptr<async::LoopThreads> loops_;
  post::Poster poster_;
  std::unique_ptr<ObjectHalf> objects_;
  std::unique_ptr<queues::Service> queues_;
  std::unique_ptr<encryption::VolumeKeys> volume_keys_;
  std::unique_ptr<BlockHalf> blocks_;
  std::unique_ptr<transfer::MoveWorker> move_;
  std::unique_ptr<worker::Crew> crew_;
  std::unique_ptr<CloudFront> cloud_front_;
  std::unique_ptr<AdminHandler> admin_handler_;
  std::unique_ptr<AwsPort> aws_port_;
  OtherClouds other_clouds_;
  std::unique_ptr<ControlHandler> control_handler_;
  std::unique_ptr<front::Dialect> s3_doors_;
  std::unique_ptr<front::Dialect> gcs_doors_;  // null: no port for it
  front::Journal journal_;                     // of requests to the clouds' APIs
  cost::Meter meter_{journal_, clock_};
  std::unique_ptr<Comparison> comparison_;
  std::unique_ptr<ImageJobs> images_;
  std::unique_ptr<ConsoleHandler> console_;        // null: switched off
  std::unique_ptr<CertificateWatch> certificate_;  // null: S3 is served in the clear
  std::unique_ptr<Listeners> web_;
  std::unique_ptr<front::WebServer> control_server_;
  std::unique_ptr<events::Courier> courier_;  // after its targets
  std::atomic<bool> draining_{false};
  std::atomic<int64_t> ready_ms_{0};
};

}  // namespace strata::roof
