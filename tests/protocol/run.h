// Run: one event of a history, carried out in the order of recovery.cc and members/, step by step.
// Every decision is made by the functions of objstore/store/local/protocol. What the model stands
// in for is the copying of data.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/protocol/authority.h"
#include "objstore/store/local/protocol/branch.h"
#include "objstore/store/local/protocol/generation.h"
#include "objstore/store/local/protocol/history.h"
#include "objstore/store/local/protocol/loss.h"
#include "objstore/store/local/protocol/receipts.h"
#include "tests/protocol/world.h"

namespace strata::protocol_model {

// A rule that is taken out, by withholding from the real functions what they need for it.
enum class Without : uint8_t {
  kNothing,
  kReadQuorum,      // any drive may start
  kTrueMajority,    // half of the drives begin generations
  kOldMajority,     // a move ends in one generation, which needs only the new list
  kNewMajority,     // a start undoes a switch without the drives of the new list
  kPromise,         // the first round
  kConfirmation,    // the third round
  kSeparateRounds,  // the second round confirms too
  kWithdrawal,      // a proposal that fails stays on the drives in service
  kRandomIds,       // a generation is a bare number
  kAttendance,      // no drive says who took part
  kOlderCopyMark,   // an older copy gets its promise before it is marked
  kEmptyLogCheck,   // a drive with an empty log is complete
  kReturnCheck,     // any drive may return
  kLastGeneration,  // a stop begins none
  kBranches,        // no start notes where it found the logs
  kRecount,         // a drive that fails during a start still counts in its branch
  kFailures,        // no log says that a write failed
  kReceipts,        // no marker says what the other drives have
  kLaggardsFirst,   // drives are brought up in the order of the list
  kIncompleteCopy,  // an older copy that is named counts as complete
  kDrivesToName,    // a start goes on although only a union would keep everything
  kLastHolder,      // nobody asks how far an incomplete drive has got
  kSkippedWrite,    // a start that only reads brings drives up without a true read quorum
};

struct Shape {
  int drives = 0;
  uint32_t replicas = 0;
  int spares = 0;
  Without without = Without::kNothing;
};

enum class Action : uint8_t {
  kStart,
  kStop,
  kKill,
  kWrite,
  kReceipt,
  kOutage,
  kReturn,
  kResync,
  kAdd,
  kDrain,
  kReplace,
  kCancel,
  kAcceptLoss,
  kLoseIndex,
  kBackup,
  kRestore,
};

enum class Fault : uint8_t {
  kNone,
  kFails,         // the drive fails at the step, which has no effect
  kFailsAfter,    // it fails, but what was written is there
  kLogsAreShort,  // they were trimmed, so drives that lag must be compared in full
};

struct Event {
  Action action = Action::kStart;
  Mask disks = 0;  // or the write
  Fault fault = Fault::kNone;
  uint8_t fault_step = 0;
  Mask named = 0;  // by --accept-loss at a start
};

// A moment at which the server could be killed.
struct Cut {
  World world;
  uint8_t step = 0;
  uint8_t identities = 0;  // written so far in this event
  bool at_identity = false;
};

class Run {
 public:
  Run(const Shape& shape, IdentityPool& pool, const World& world, Event event)
      : shape_(shape), pool_(pool), world_(world), event_(event) {}

  // A new store, whose server runs.
  [[nodiscard]] static World create(const Shape& shape, IdentityPool& pool, Budget budget);

  // False if the program refuses the event, or cannot finish it.
  bool carry_out();
  [[nodiscard]] const World& world() const noexcept { return world_; }
  [[nodiscard]] const std::vector<Cut>& cuts() const noexcept { return cuts_; }
  // False if a real server may also act as with Fault::kLogsAreShort.
  [[nodiscard]] bool is_certain() const noexcept { return is_certain_; }
  void skip_cuts() noexcept { keeps_cuts_ = false; }
  // The first promise that was broken; empty: none.
  [[nodiscard]] const std::string& violation() const noexcept { return violation_; }

 private:
  // run.cc
  [[nodiscard]] bool step(int disk, bool at_identity = false);
  bool store_identity(int disk, const drive::Identity& identity);
  [[nodiscard]] bool is_left_out(const drive::Identity& now, const drive::Identity& next) const;
  void set_mark(int disk, Mark mark);
  void set_writes(int disk, Mask writes, const std::vector<drive::MemberRecord>& list);
  void append_entry(int disk, Position position);
  [[nodiscard]] drive::LogRecord last_marker_of(int disk) const;
  [[nodiscard]] store::local::ChangeLog log_of(int disk) const;
  [[nodiscard]] bool has_diverged(int disk, const drive::Identity& record, bool read_only) const;
  [[nodiscard]] Mask protected_on(int disk) const;
  void write_marker(Mask disks, Position position);
  [[nodiscard]] store::local::Decision begin_generation(store::local::Proposal& proposal,
                                                        Position last);
  [[nodiscard]] drive::Identity read_identity(int disk) const;
  [[nodiscard]] std::vector<drive::Identity> identities(Mask disks) const;
  [[nodiscard]] Mask holders_in(const std::vector<drive::MemberRecord>& list, int write) const;
  [[nodiscard]] Mask writes_of(int disk, const std::vector<drive::MemberRecord>& list) const;
  [[nodiscard]] const drive::Identity& record() const { return pool_[world_.server.record]; }
  [[nodiscard]] Mask serving() const;
  void check_reads(Mask given, bool may_be_stale);
  void violate(const std::string& promise);
  bool dispatch();

  // start.cc
  struct Start;
  bool start();
  [[nodiscard]] bool examine(Start& start, Mask disks);
  [[nodiscard]] bool open_members(Start& start);
  void rebuild_indexes(Start& start);
  void survey(Start& start);
  [[nodiscard]] bool knows_everything(Start& start) const;
  [[nodiscard]] bool meets_receipts(const Start& start);
  [[nodiscard]] bool has_named_enough(const Start& start) const;
  void note_cost_of_losses(const Start& start);
  void settle_members(Start& start);
  void begin_epoch(Start& start);
  [[nodiscard]] bool recount(Start& start);
  [[nodiscard]] bool unite(Start& start);
  [[nodiscard]] bool logs_reach(const Start& start, int target);
  void bring_up(Start& start);
  void catch_up(const Start& start, int disk, Position at_least);

  // serve.cc
  [[nodiscard]] bool covers_everything() const;
  [[nodiscard]] bool may_change(store::local::Proposal proposal) const;
  [[nodiscard]] bool change(store::local::Proposal proposal);
  [[nodiscard]] bool begin(store::local::Proposal proposal);
  void fill(int disk, const std::vector<drive::MemberRecord>& list);
  void end_fill(Mask disks);
  bool write(int number);
  void write_receipt();
  bool bring_back(int disk);
  bool resync();
  bool end_move();
  bool command(int disk);
  bool move_to(std::vector<drive::MemberRecord> next, std::optional<int> spare);
  void stop();

  const Shape& shape_;
  IdentityPool& pool_;
  World world_;
  const Event event_;
  std::vector<Cut> cuts_;
  Mask failed_ = 0;  // in this event
  bool keeps_cuts_ = true;
  bool is_certain_ = true;
  uint8_t steps_ = 0;
  uint8_t identities_written_ = 0;
  std::string violation_;
};

[[nodiscard]] uint64_t sequence_of(Position position);
[[nodiscard]] constexpr Position epoch_position(uint64_t epoch) noexcept {
  return static_cast<Position>(epoch << 8);
}

// Calls function(disk) for each disk of the mask.
template <typename Function>
void for_disks(Mask disks, Function function) {
  for (int disk = 0; disk < kDisksMax; ++disk) {
    if (has(disks, disk)) function(disk);
  }
}

}  // namespace strata::protocol_model
