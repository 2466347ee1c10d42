// Random requests go to a recorded disk and to a model that knows, for each sector, everything that
// a disk with a volatile cache may hold there after a power cut.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>
#include <set>

#include "blockdev/crash_test/log_device.h"
#include "blockdev/crash_test/states.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kModelSector = 512;
constexpr uint64_t kModelSectors = 48;
constexpr uint64_t kModelBytes = kModelSector * kModelSectors;

// What the model knows after an entry of the workload.
struct Moment {
  std::vector<std::set<std::string>> possible;  // for each sector
  std::string latest;
  size_t marks = 0;
};

class RecordedRun {
 public:
  RecordedRun(uint64_t seed, int steps)
      : random_(seed), file_(memfd_create("recording", MFD_CLOEXEC)) {
    const VolumeSpec volume{kModelBytes, kModelSector, "none", ""};
    LogDevice disk(kModelBytes,
                   RecordingWriter::create(UniqueFd(dup(file_.get())), volume, kGiB).value());
    now_.latest.assign(kModelBytes, '\0');
    now_.possible.resize(kModelSectors);
    write(disk);
    const std::string pipe = ::testing::TempDir() + "strata-marks-" + std::to_string(getpid());
    disk.begin(harness::MarkPipe::create(pipe).value()).value();
    std::ofstream marks(pipe);
    std::filesystem::remove(pipe);
    settle(0, kModelSectors);
    moments.push_back(now_);
    for (int step = 0; step < steps; ++step) {
      const uint64_t kind = random_() % 8;
      if (kind == 0) {
        EXPECT_EQ(disk.serve(request(device::Op::kFlush)), 0);
        settle(0, kModelSectors);
      } else if (kind == 1) {
        marks << ++now_.marks << std::endl;
      } else {
        write(disk);
      }
      moments.push_back(now_);
    }
    disk.finish().value();
  }

  [[nodiscard]] std::string path() const { return "/proc/self/fd/" + std::to_string(file_.get()); }
  std::vector<Moment> moments;

 private:
  static device::IoRequest request(device::Op op) {
    device::IoRequest out;
    out.op = op;
    return out;
  }

  void settle(uint64_t first, uint64_t count) {
    for (uint64_t sector = first; sector < first + count; ++sector) {
      now_.possible[sector] = {now_.latest.substr(sector * kModelSector, kModelSector)};
    }
  }

  void write(LogDevice& disk) {
    const uint64_t first = random_() % kModelSectors;
    const uint64_t count = 1 + random_() % std::min<uint64_t>(8, kModelSectors - first);
    const uint64_t kind = random_() % 8;  // a trim, zeroes, a write of zeroes, or data
    std::string data(count * kModelSector, '\0');
    if (kind > 2) std::ranges::generate(data, [&] { return static_cast<char>(random_()); });
    using device::Op;
    device::IoRequest one = request(kind == 0   ? Op::kTrim
                                    : kind == 1 ? Op::kWriteZeroes
                                                : Op::kWrite);
    one.fua = random_() % 6 == 0;
    one.offset = first * kModelSector;
    one.length = data.size();
    one.buffer = std::as_writable_bytes(std::span(data));
    EXPECT_EQ(disk.serve(one), 0);
    now_.latest.replace(one.offset, data.size(), data);
    for (uint64_t i = 0; i < count; ++i) {
      now_.possible[first + i].insert(data.substr(i * kModelSector, kModelSector));
    }
    if (one.fua) settle(first, count);
    std::string seen(kModelBytes, 'x');
    device::IoRequest read = request(Op::kRead);
    read.buffer = std::as_writable_bytes(std::span(seen));
    EXPECT_EQ(disk.serve(read), 0);
    EXPECT_TRUE(seen == now_.latest);
  }

  std::mt19937_64 random_;
  UniqueFd file_;
  Moment now_;
};

std::string bytes_of_state(const CrashedDisk& disk) {
  std::string out(kModelBytes, 'x');
  // In two reads that begin and end inside pieces.
  const MutableBytes all = std::as_writable_bytes(std::span(out));
  disk.content.read(0, all.first(7001)).value();
  disk.content.read(7001, all.subspan(7001)).value();
  return out;
}

TEST(CrashStates, every_state_is_one_that_a_conforming_disk_may_leave) {
  size_t dropped = 0;
  size_t torn = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const RecordedRun run(seed, 60);
    const Recording recording = Recording::open(run.path()).value();
    ASSERT_EQ(recording.workload.size() + 1, run.moments.size());
    StatePicker picker(recording, seed);
    for (int i = 0; i < 60; ++i) {
      const CrashState state = picker.next().value();
      SCOPED_TRACE("seed " + std::to_string(seed) + ", state " + state_name(state));
      const CrashedDisk disk = build_state(recording, state).value();
      const Moment& moment = run.moments[state.point];
      const std::string bytes = bytes_of_state(disk);
      ASSERT_EQ(disk.marks, moment.marks);
      ASSERT_TRUE(!disk.lost.empty() || bytes == moment.latest);
      for (uint64_t sector = 0; sector < kModelSectors; ++sector) {
        ASSERT_TRUE(
            moment.possible[sector].contains(bytes.substr(sector * kModelSector, kModelSector)))
            << "sector " << sector;
      }
      for (const LostWrite& write : disk.lost) ++(write.kept_bytes == 0 ? dropped : torn);
    }
  }
  EXPECT_GT(dropped, 100U);
  EXPECT_GT(torn, 100U);
}

TEST(CrashStates, one_recording_and_seed_give_the_same_bytes_and_so_does_a_states_name) {
  const RecordedRun run(1, 100);
  const auto states_of = [&](uint64_t seed, bool by_name) {
    const Recording recording = Recording::open(run.path()).value();
    StatePicker picker(recording, seed);
    std::string all;
    for (int i = 0; i < 30; ++i) {
      CrashState state = picker.next().value();
      if (by_name) state = parse_state(state_name(state)).value();
      all += bytes_of_state(build_state(recording, state).value());
    }
    return all;
  };
  EXPECT_TRUE(states_of(5, false) == states_of(5, true));
  EXPECT_FALSE(states_of(5, false) == states_of(6, false));
}

TEST(CrashStates, a_recording_with_any_byte_changed_missing_or_added_is_refused) {
  const RecordedRun run(3, 6);
  const UniqueFd file(open(run.path().c_str(), O_RDWR | O_CLOEXEC));
  const auto size = static_cast<off_t>(Recording::open(run.path()).value().bytes);
  const auto refused = [&] {
    const Result<Recording> opened = Recording::open(run.path());
    return !opened.ok() && opened.error().code == Code::kCorrupt;
  };
  for (off_t at = 0; at < size; ++at) {
    unsigned char byte = 0;
    ASSERT_EQ(pread(file.get(), &byte, 1, at), 1);
    const auto changed = static_cast<unsigned char>(byte ^ (1U << (at % 8)));
    ASSERT_EQ(pwrite(file.get(), &changed, 1, at), 1);
    ASSERT_TRUE(refused()) << "byte " << at;
    ASSERT_EQ(pwrite(file.get(), &byte, 1, at), 1);
  }
  for (off_t length = size + 1; length >= 0; --length) {
    ASSERT_EQ(ftruncate(file.get(), length), 0);
    ASSERT_EQ(refused(), length != size) << "length " << length;
  }
}

}  // namespace
}  // namespace strata::crash_test
