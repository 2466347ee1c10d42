// The control API's routes for background workers, among them the scrub and `strata move`.
#pragma once

#include "common/gateway/route.h"
#include "common/runtime/worker/scheduler.h"
#include "objstore/services/migration/move_worker.h"

namespace strata::app::routes {

struct WorkerList {
  std::vector<worker::WorkerStatus> workers;
  JSON_FIELDS(WorkerList, workers)
};

enum class WorkerAction : uint8_t { kStart, kPause, kResume, kRate };
JSON_NAMES(WorkerAction, "start", "pause", "resume", "rate")

struct WorkerChange {
  std::string name;
  WorkerAction action{};
  std::optional<uint64_t> rate;  // bytes a second; 0: no limit; absent: the default
  JSON_FIELDS(WorkerChange, name, required(action), rate)
};

// The counts are since the server's start.
struct Scrub {
  worker::WorkerStatus worker;
  int64_t period_ms = 0;
  struct Verified {
    uint64_t records = 0;
    uint64_t small_blobs = 0;
    uint64_t blob_files = 0;
    JSON_FIELDS(ScrubVerified, records, small_blobs, blob_files)
  } verified;
  std::map<std::string, uint64_t> findings;  // by kind
  uint64_t repaired = 0;
  uint64_t failed = 0;
  JSON_FIELDS(Scrub, worker, period_ms, verified, findings, repaired, failed)
};

enum class MoveAction : uint8_t { kFinish, kCancel };
JSON_NAMES(MoveAction, "finish", "cancel")

struct MoveChange {
  std::optional<std::string> to;  // begins a move, or goes on with it
  std::optional<std::string> data_pool;
  std::optional<MoveAction> action;  // without `to`
  JSON_FIELDS(MoveChange, to, data_pool, action)
};

struct Move : migration::MoveStatus {
  bool paused = false;
  std::string warning{};  // after a cancel
  // Once it is finished: what the new server needs, and the ids of its volumes by name.
  std::vector<std::string> options{};
  std::optional<std::string> key_file{};
  std::optional<std::vector<std::string>> files{};
  std::optional<std::map<std::string, std::string>> volumes{};
  JSON_FIELDS(Move, state, to, error, rows, removed, bytes, passes, failures, interrupted, paused,
              omit_empty(warning), omit_empty(options), key_file, files, volumes)
};

inline constexpr gateway::Route<gateway::Empty, WorkerList> kListWorkers{
    {"listWorkers", "GET", "/v1/workers", "List the background workers"}};
inline constexpr gateway::Route<gateway::Named, worker::WorkerStatus> kGetWorker{
    {"getWorker", "GET", "/v1/workers/{name}", "Show a worker"}};
inline constexpr gateway::Route<WorkerChange, worker::WorkerStatus> kChangeWorker{
    {"changeWorker", "POST", "/v1/workers/{name}", "Start, pause, resume or throttle a worker"}};
inline constexpr gateway::Route<gateway::Empty, Scrub> kGetScrub{
    {"getScrub", "GET", "/v1/scrub", "Show the scrub's progress and findings"}};
inline constexpr gateway::Route<gateway::Empty, Scrub> kStartScrub{
    {"startScrub", "POST", "/v1/scrub", "Begin a pass now, or speed up the running one"}};
inline constexpr gateway::Route<gateway::Empty, Move> kGetMove{
    {"getMove", "GET", "/v1/move", "Show the move to another store"}};
inline constexpr gateway::Route<MoveChange, Move> kChangeMove{
    {"changeMove", "POST", "/v1/move", "Begin, finish or cancel a move"}};

}  // namespace strata::app::routes
