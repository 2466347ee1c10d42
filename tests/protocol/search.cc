// Lists the events that can follow a state, and remembers the states that they lead to.
#include "tests/protocol/search.h"

#include <fmt/format.h>

#include <bit>
#include <cstring>
#include <random>
#include <string_view>
#include <unordered_set>

#include "common/base/digest/checksum.h"

namespace strata::protocol_model {

namespace {

constexpr auto kActionNames = std::to_array<std::string_view>(
    {"start", "stop", "kill", "write", "receipt", "outage", "return", "resync", "add", "drain",
     "replace", "cancel", "accept-loss", "lose-index", "backup", "restore"});

// How a state was first reached.
struct Edge {
  uint32_t parent = 0;
  Event event;
  bool done = false;
  bool killed = false;
  uint8_t kill_step = 0;
  uint8_t identities = 0;
  bool repeatable = true;  // the whole history
};

std::string describe(const Edge& edge) {
  const Event& event = edge.event;
  // "start ab/c": with the drives a and b, and --accept-loss for c.
  std::string line =
      fmt::format("{} {}{} ", kActionNames[static_cast<size_t>(event.action)], letters(event.disks),
                  event.named == 0 ? "" : "/" + letters(event.named));
  line += edge.killed ? fmt::format("killed {}", edge.identities) : edge.done ? "done" : "refused";
  if (edge.repeatable) return line;
  if (edge.killed) line += fmt::format(", at step {}", edge.kill_step);
  if (event.fault == Fault::kLogsAreShort) return line + ", with short logs";
  if (event.fault == Fault::kNone) return line;
  return line + fmt::format(", a drive fails {} step {}",
                            event.fault == Fault::kFails ? "at" : "after", event.fault_step);
}

// The counter that an action uses up; null if it is free.
uint8_t* budget_of(Budget& budget, Action action) {
  switch (action) {
    case Action::kStart:
      return &budget.starts;
    case Action::kWrite:
      return &budget.writes;
    case Action::kOutage:
      return &budget.outages;
    case Action::kReturn:
      return &budget.returns;
    case Action::kLoseIndex:
      return &budget.lost_indexes;
    case Action::kRestore:
      return &budget.restores;
    case Action::kStop:
    case Action::kKill:
    case Action::kReceipt:
    case Action::kResync:
    case Action::kBackup:
      return nullptr;
    default:
      return &budget.commands;
  }
}

template <typename Function>
void for_subsets(Mask mask, Function function) {
  for (Mask subset = mask; subset != 0; subset = (subset - 1) & mask) function(subset);
}

// Of all that the last start of a history, with these disks, depends on.
uint64_t hash_of_probe(World world, Mask disks) {
  for_disks(drives_of(world.disks) & ~disks, [&](int disk) {
    world.disks[disk] = {.identity = UINT32_MAX, .writes = world.disks[disk].writes};
  });
  world.backup = {};
  world.budget = {};
  world.generations = 0;
  return digest::xxh3(std::as_bytes(std::span(&world, 1)));
}

class Search {
 public:
  Search(const Shape& shape, Budget budget, bool only_draws)
      : shape_(shape), only_draws_(only_draws) {
    add(Run::create(shape, pool_, budget), {});
  }

  Findings run(size_t samples, uint64_t seed) {
    for (current_ = 0; current_ < worlds_.size() && findings_.violation.empty(); ++current_) {
      const World& world = worlds_[current_];
      world.server.record == 0 ? expand_stopped(world) : expand_running(world);
    }
    findings_.states = worlds_.size();
    std::vector<uint32_t> ends;
    for (uint32_t state = 0; state < worlds_.size() && samples > 0; ++state) {
      const World& world = worlds_[state];
      if (edges_[state].repeatable && world.acknowledged != 0 && world.budget.starts == 0) {
        ends.push_back(state);
      }
    }
    std::mt19937_64 random(seed);
    while (!ends.empty() && findings_.samples.size() < samples) {
      const uint32_t state = ends[random() % ends.size()];
      findings_.samples.push_back(history_of(state) + ending_of(worlds_[state]));
    }
    return findings_;
  }

 private:
  struct ByBytes {
    const std::deque<World>* worlds;
    [[nodiscard]] std::string_view bytes(uint32_t state) const {
      return {reinterpret_cast<const char*>(&(*worlds)[state]), sizeof(World)};
    }
    size_t operator()(uint32_t state) const { return std::hash<std::string_view>()(bytes(state)); }
    bool operator()(uint32_t one, uint32_t other) const { return bytes(one) == bytes(other); }
  };

  void add(World world, const Edge& edge) {
    if (only_draws_ && !edge.repeatable) return;
    if (world.budget.restores == 0) world.backup = {};
    // Only the last starts follow, which use nothing up.
    if (world.server.record == 0 && world.budget.starts == 0) {
      world.budget = {.lost_indexes = world.budget.lost_indexes,
                      .restores = world.budget.restores,
                      .live = world.budget.live};
    }
    worlds_.push_back(world);
    if (seen_.insert(static_cast<uint32_t>(worlds_.size() - 1)).second) {
      edges_.push_back(edge);
    } else {
      worlds_.pop_back();
    }
  }

  [[nodiscard]] std::string history_of(uint32_t state) const {
    std::string history;
    for (; state != 0; state = edges_[state].parent) {
      history.insert(0, describe(edges_[state]) + "\n");
    }
    return history;
  }

  // A start with all drives, and the acknowledged writes that it serves.
  [[nodiscard]] std::string ending_of(World world) {
    world.server = {};
    const Event event{.action = Action::kStart, .disks = drives_of(world.disks)};
    Run start(shape_, pool_, world, event);
    const bool done = start.carry_out();
    std::string lines = "kill - done\n" + describe({.event = event, .done = done}) + "\n";
    if (!done) return lines;
    Mask served = 0;
    const Server& server = start.world().server;
    for_disks(server.in_service & ~server.joining,
              [&](int disk) { served |= start.world().disks[disk].writes & world.acknowledged; });
    return fmt::format("{}serves {} done\n", lines, letters(served));
  }

  void report(const std::string& promise, const Edge& edge) {
    if (promise.empty() || !findings_.violation.empty()) return;
    findings_.violation = fmt::format("{}:\n{}{}\n", promise, history_of(current_), describe(edge));
  }

  // Adds the state after the event, and those after a kill at each step behind its fault. Returns
  // the steps.
  std::vector<Cut> follow(const World& world, Event event) {
    Run run(shape_, pool_, world, event);
    const bool may_kill = world.budget.faults > 0;
    if (!may_kill) run.skip_cuts();
    // A real server does not hold its receipt back.
    const bool skips_receipt = world.server.owes_receipt != 0 && event.action != Action::kReceipt;
    const bool done = run.carry_out();
    const bool repeatable = edges_[current_].repeatable && event.fault == Fault::kNone &&
                            !skips_receipt && run.is_certain();
    Edge edge{.parent = current_, .event = event, .done = done, .repeatable = repeatable};
    // From outside, a resync that cannot end looks like one that has not ended yet.
    if (event.action == Action::kResync && !edge.done) edge.repeatable = false;
    ++findings_.runs;
    report(run.violation(), edge);
    // An event that changes nothing leads to no state that a shorter history does not reach.
    const bool same = std::memcmp(&run.world(), &world, sizeof(World)) == 0;
    if (!same) add(run.world(), edge);
    for (const Cut& cut : run.cuts()) {
      if (cut.step <= event.fault_step) continue;
      World killed = cut.world;
      killed.server = {};
      --killed.budget.faults;
      edge.killed = true;
      edge.kill_step = cut.step;
      edge.identities = cut.identities;
      edge.repeatable = repeatable && cut.at_identity;
      add(killed, edge);
    }
    if (!run.is_certain() && event.fault == Fault::kNone) {
      event.fault = Fault::kLogsAreShort;
      follow(world, event);
    }
    return run.cuts();
  }

  void attempt(World world, Action action, Mask disks = 0, Mask named = 0) {
    uint8_t* const left = budget_of(world.budget, action);
    if (left != nullptr && (*left)-- == 0) return;
    if (named != 0) --world.budget.losses;
    const std::vector<Cut> steps =
        follow(world, {.action = action, .disks = disks, .named = named});
    if (steps.empty() || only_draws_) return;
    --world.budget.faults;
    for (const Cut& cut : steps) {
      follow(world, {action, disks, Fault::kFails, cut.step, named});
      follow(world, {action, disks, Fault::kFailsAfter, cut.step, named});
    }
    if (action == Action::kStart) follow(world, {action, disks, Fault::kLogsAreShort, 0, named});
  }

  // Whether the drives that are whole must be enough: at most one has suffered a mishap, and it has
  // not met a drive that is being filled.
  [[nodiscard]] bool must_come_back(const World& world) const {
    Mask harmed = world.restored;
    Mask filling = 0;
    for_disks(drives_of(world.disks), [&](int disk) {
      const Disk& one = world.disks[disk];
      const bool is_member = disk < shape_.drives || one.position > 0;
      if (one.mark == Mark::kIndexLost || (is_member && one.position == 0)) harmed |= bit(disk);
      if (one.mark != Mark::kNone) filling |= bit(disk);
    });
    if (world.may_refuse != 0) return false;
    return harmed == 0 ||
           (shape_.replicas > 1 && world.given_up == 0 && std::popcount(harmed | filling) == 1);
  }

  // A start, and the end of all joins and moves.
  void probe(const World& world, Mask disks) {
    const Event event{.action = Action::kStart, .disks = disks};
    Run start(shape_, pool_, world, event);
    start.skip_cuts();
    const Edge edge{.event = event, .done = start.carry_out()};
    ++findings_.runs;
    report(start.violation(), edge);
    const bool must = disks == drives_of(world.disks) && must_come_back(world);
    if (must && start.world().server.has_epoch == 0) report("the server does not come back", edge);
    if (!edge.done) return;
    Run resync(shape_, pool_, start.world(), {.action = Action::kResync});
    resync.skip_cuts();
    const bool ended = resync.carry_out();
    report(resync.violation(), edge);
    if (must && !ended && world.given_up == 0) report("a join or a move does not end", edge);
  }

  // Whether the start takes changes again, and every drive that is left comes to serve.
  [[nodiscard]] bool recovers(const World& world, const Event& event) {
    Run start(shape_, pool_, world, event);
    start.skip_cuts();
    if (!start.carry_out() || start.world().server.has_epoch == 0) return false;
    Run resync(shape_, pool_, start.world(), {.action = Action::kResync});
    resync.skip_cuts();
    resync.carry_out();
    const Server& server = resync.world().server;
    return (server.joining & disks_of(pool_[server.record].members)) == 0;
  }

  // If only these drives are left, some use of --accept-loss brings the store back.
  void check_way_out(const World& world, Mask disks) {
    bool has_data = true;
    for_disks(disks, [&](int disk) {
      const Disk& one = world.disks[disk];
      has_data = has_data && one.position > 0 && has(disks_of(pool_[one.identity].members), disk);
    });
    if (!has_data) return;
    pool_.use_scratch(true);
    bool found = recovers(world, {.disks = disks});
    for_subsets(drives_of(world.disks), [&](Mask named) {
      found = found || recovers(world, {.disks = disks, .named = named});
    });
    pool_.use_scratch(false);
    if (!found) report("no accepted loss brings the server back", {.event = {.disks = disks}});
  }

  void expand_stopped(const World& world) {
    const Mask drives = drives_of(world.disks);
    for_subsets(drives, [&](Mask disks) {
      pool_.use_scratch(true);
      if (!only_draws_ && probed_.insert(hash_of_probe(world, disks)).second) probe(world, disks);
      pool_.use_scratch(false);
      attempt(world, Action::kStart, disks);
      if (world.budget.losses == 0 || world.budget.starts == 0) return;
      for_subsets(drives, [&](Mask named) { attempt(world, Action::kStart, disks, named); });
      if (!only_draws_) check_way_out(world, disks);
    });
    for_disks(drives, [&](int disk) { attempt(world, Action::kLoseIndex, bit(disk)); });
    if (world.budget.restores == 0) return;
    if (world.has_backup == 0 && world.budget.live == 0) return attempt(world, Action::kBackup);
    Mask changed = 0;
    for_disks(drives_of(world.backup), [&](int disk) {
      if (world.disks[disk] != world.backup[disk]) changed |= bit(disk);
    });
    for_subsets(changed, [&](Mask disks) { attempt(world, Action::kRestore, disks); });
  }

  void expand_commands(const World& world, const drive::Identity& record) {
    const bool has_spare = std::popcount(drives_of(world.disks)) < shape_.drives + shape_.spares;
    if (has_spare) attempt(world, Action::kAdd);
    if (!record.next.empty()) attempt(world, Action::kCancel);
    for (const drive::MemberRecord& member : record.members) {
      const Mask disk = bit(disk_of(member.drive));
      if (has_spare) attempt(world, Action::kReplace, disk);
      attempt(world, Action::kDrain, disk);
      // With one copy, that gives writes up.
      if (shape_.replicas > 1 && !member.is_lost() && (disk & world.server.in_service) == 0) {
        attempt(world, Action::kAcceptLoss, disk);
      }
    }
  }

  void expand_running(const World& world) {
    const drive::Identity& record = pool_[world.server.record];
    attempt(world, Action::kStop);
    for (int write = 0; write < kWritesMax; ++write) {
      if (world.sequences[write] == 0) attempt(world, Action::kWrite, bit(write));
      if (record.members.size() == shape_.replicas && world.sequences[write] == 0) break;
    }
    if (world.server.owes_receipt != 0) attempt(world, Action::kReceipt);
    attempt(world, Action::kKill);
    attempt(world, Action::kResync);
    const Mask absent =
        (disks_of(record.members) | disks_of(record.next)) & ~world.server.in_service;
    for_disks(world.server.in_service,
              [&](int disk) { attempt(world, Action::kOutage, bit(disk)); });
    for_disks(absent, [&](int disk) {
      attempt(world, Action::kReturn, bit(disk));
      if (world.budget.returns > 0) attempt(world, Action::kLoseIndex, bit(disk));
    });
    if (world.budget.live != 0 && world.has_backup == 0) {
      attempt(world, Action::kBackup);
    }
    if (world.budget.commands > 0) expand_commands(world, record);
  }

  const Shape shape_;
  const bool only_draws_;
  IdentityPool pool_;
  std::deque<World> worlds_;
  std::vector<Edge> edges_;
  std::unordered_set<uint32_t, ByBytes, ByBytes> seen_{0, ByBytes{&worlds_}, ByBytes{&worlds_}};
  std::unordered_set<uint64_t> probed_;
  uint32_t current_ = 0;
  Findings findings_;
};

}  // namespace

Findings search(const Shape& shape, Budget budget, size_t samples, uint64_t seed) {
  return Search(shape, budget, samples > 0).run(samples, seed);
}

}  // namespace strata::protocol_model
