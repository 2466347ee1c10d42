// Line: how the processes that serve one pool reach each other, through the cluster alone.
//
// Each watches one object; a call is a notification that all watchers acknowledge. Who is
// registered and does not is asked again until ceph::kSilenceMax has passed, and is cut off from
// the cluster before the call ends. Leases are Ceph's locks on objects, renewed while their owner
// lives.
//
// Who was cut off, because it stood still for a while, comes back as another gateway: what it had
// under way fails, it forgets what it knew, and only then it uses a new connection.
//
// Thread rule: join and leave by one thread, outside event loops; everything else from any thread.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "common/async/blocking_pool.h"
#include "common/async/event_loop.h"
#include "common/base/mutex.h"
#include "common/ceph/cluster.h"
#include "common/ceph/silences.h"
#include "objstore/replica/background.h"
#include "objstore/replica/store.h"

namespace strata::cluster {

// What a gateway says in the cluster, under its number in the object that all watch:
//
//   FIRST-BLOB " " LAST-BLOB " " ADDRESS [" " LIFE-SIGN]
struct Registration {
  std::string address;  // for cutting it off
  uint64_t first_blob = 0;
  uint64_t last_blob = 0;      // numbers of bodies that it may be writing: [first, last)
  std::string life_sign = {};  // ceph::LifeSign's text, or its kEnded
};
[[nodiscard]] std::string render_registration(const Registration& registration);
[[nodiscard]] Result<Registration> parse_registration(std::string_view text);
[[nodiscard]] std::string registration_name(uint64_t gateway);
// 0 for what is no such name.
[[nodiscard]] uint64_t gateway_of(std::string_view registration_name) noexcept;

class Line final : public replica::Gateways {
 public:
  inline static const std::string kObject = "gateways";

  // What answers run on, and what waits for them; all outlive this.
  struct Ground {
    ceph::Pool& pool;
    async::BlockingPool& blocking;
    async::EventLoop& loop;
    replica::Background& background;
    // Another connection to the same pool.
    std::function<Result<std::unique_ptr<ceph::Pool>>()> connect;
    // Tells the others the number and the address of this process.
    std::function<Status()> register_here;
  };
  explicit Line(Ground ground);
  ~Line() override;

  [[nodiscard]] Status join();
  void leave();
  // Another one after the others have cut this process off.
  [[nodiscard]] uint64_t number() const noexcept { return number_; }
  // False after the others have cut this process off, until it has read again what it must know.
  // Only the loop of the ground may use the store then.
  [[nodiscard]] bool serves() const noexcept { return !away_; }

  // Ends when this process is sure that no call has ended without it. The cluster confirms its
  // watch every few seconds, and a confirmation counts for less time than the others wait before
  // they cut a gateway off. So one that a broken network keeps from hearing of a revoked key stops
  // serving before the revocation is answered. kBusy if that lasts.
  [[nodiscard]] async::Task<Status> admit();

  void answer(std::string topic, Answer answer) override;
  [[nodiscard]] async::Task<Status> call(std::string topic, std::string text) override;
  [[nodiscard]] async::Task<Result<std::unique_ptr<replica::Lease>>> lease(
      std::string name) override;

  // Questions that need no wait: answered at once, by the asker's own process too.
  using Reply = std::function<std::string(const std::string& text)>;
  void reply(std::string topic, Reply reply);
  // By the number of the gateway. Who is silent has been cut off, and is not among them.
  // A gateway may get the question more than once.
  using Answers = std::map<uint64_t, std::string>;
  [[nodiscard]] async::Task<Result<Answers>> ask(std::string topic, std::string text);

 private:
  // The answer of one that lives but is not done.
  static constexpr std::string_view kNotYet = "not yet";
  // Stands for every topic, with an empty text. Nobody waits until that has been done.
  static constexpr std::string_view kEverything = "everything";

  struct Topic {
    Answer answer;
    size_t running = 0;
  };
  struct Watch;
  struct Held;
  class HeldLease;
  class Notified;
  static void notified(void* watch, uint64_t notify, uint64_t handle, uint64_t from, void* data,
                       size_t bytes);
  static void lost(void* watch, uint64_t cookie, int error);
  void take(const Watch& watch, uint64_t notify, uint64_t from, std::string message);
  async::detail::Detached answer_it(Answer answer, std::string topic, std::string text,
                                    std::unique_ptr<Notified> notified);
  // Over that connection, in the place of the watch before.
  [[nodiscard]] Status watch(std::shared_ptr<ceph::PoolConnection> connection);
  static void unwatch(std::unique_ptr<Watch> watch);
  // As if others had called every topic; returns when that has been done.
  void hear_everything();
  // The same without the wait.
  void begin_to_hear_everything() REQUIRES(mutex_);
  // The watch is there, and nothing from before it is remembered.
  void note_listening();
  [[nodiscard]] bool hears();
  // Renews leases, and the watch when it was lost.
  void keep();
  void watch_again();
  [[nodiscard]] Status come_back();
  static void renew(Held& held);
  void release(const std::shared_ptr<Held>& held);

  // gateways_calls.cc
  using Registered = std::map<uint64_t, Registration>;  // by number
  [[nodiscard]] async::Task<Result<Registered>> registered();
  // Cuts off those that are known to have ended, and gives the rest.
  [[nodiscard]] async::Task<Result<Registered>> others_alive();
  [[nodiscard]] async::Task<Status> cut_off(uint64_t gateway, const char* why);
  // Has all gateways read again what they remember.
  async::detail::Detached tell_news();
  // Before this process says that it has started: so that gateways on other machines need not wait
  // for the one whose place it takes.
  [[nodiscard]] async::Task<Status> cut_off_ended();

  const Ground ground_;
  ceph::Pool& pool_;
  std::atomic<uint64_t> number_{0};
  std::atomic<bool> away_{false};
  std::atomic<SteadyTime> hears_until_{};
  std::atomic<SteadyTime> watch_returned_{};  // zero: it was never lost
  // Something may have been changed that the others were not told of.
  std::atomic<bool> owes_news_{false};
  std::atomic<bool> tells_news_{false};
  std::thread keeper_;

  mutable Mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Topic, std::less<>> topics_ GUARDED_BY(mutex_);
  std::map<std::string, Reply, std::less<>> replies_ GUARDED_BY(mutex_);
  std::vector<std::shared_ptr<Held>> leases_ GUARDED_BY(mutex_);
  std::set<uint64_t> cut_off_ GUARDED_BY(mutex_);  // by this process
  uint64_t last_cookie_ GUARDED_BY(mutex_) = 0;
  std::unique_ptr<Watch> watch_ GUARDED_BY(mutex_);
  bool watch_lost_ GUARDED_BY(mutex_) = false;
  bool listening_ GUARDED_BY(mutex_) = false;
  bool leaving_ GUARDED_BY(mutex_) = false;
};

}  // namespace strata::cluster
