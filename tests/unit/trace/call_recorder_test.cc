// Real commands are traced, and their events compared with what they did.
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "blockdev/crash_test/trace/system_calls.h"
#include "tests/support/seeds.h"
#include "tests/support/source_path.h"
#include "tests/unit/trace/traced_folder.h"

namespace strata::crash_test {
namespace {

constexpr uid_t kNobodyId = 65534;

void become_ordinary_user() {
  if (geteuid() != 0) return;
  ASSERT_TRUE(setgid(kNobodyId) == 0 && setuid(kNobodyId) == 0);
  prctl(PR_SET_DUMPABLE, 1);
  unsetenv("TMPDIR");
}

// Root as in a container with default settings.
void drop_tracing_capabilities() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, 2> sets{};
  ASSERT_EQ(syscall(SYS_capget, &header, sets.data()), 0);
  for (const int capability : {CAP_SYS_PTRACE, CAP_SYS_ADMIN, CAP_DAC_READ_SEARCH}) {
    prctl(PR_CAPBSET_DROP, capability);
    sets[0].effective = sets[0].permitted &= ~(1U << capability);
  }
  sets[1] = {};
  ASSERT_EQ(syscall(SYS_capset, &header, sets.data()), 0);
  unsetenv("TMPDIR");
}

TEST(CallRecorder, TheLogOfRandomCallsEqualsTheFolder) {
  const std::string script = whole_file(tests::source_path("tests/unit/trace/random_workload.py"));
  in_own_process([&] {
    become_ordinary_user();
    tests::for_seeds(1, [&](uint64_t seed) {
      TracedFolder folder("mkdir -p a/b; echo old > c; ln c a/d; ln -s c e; mkfifo pipe");
      std::ofstream(folder.top / "workload.py") << script;
      folder.record(fmt::format("python3 -S ../workload.py {} {}", seed, seed % 2 == 0 ? 3 : 1));
      EXPECT_GT(folder.recording.log.workload.size(), 20U);
      EXPECT_FALSE(folder.names_as_unseen("No traced call")) << folder.recording.unseen.front();
      folder.expect_log_equals_folder();
      EXPECT_TRUE(run_user_command(folder.command("chmod -R u+rwx ..")).ok());
    });
  });
}

TEST(CallRecorder, MarksAndSyncsAreInOrder) {
  TracedFolder folder("mkdir d");
  EXPECT_EQ(
      folder.record("echo 1 > d/new; sync d/new; echo one > ../marks; mv d/new d/conf; sync -d d; "
                    "echo 2 > ../outside; sync ../outside; sync -f .; sync; echo two > ../marks"),
      "open(d/new, O_TRUNC); write(d/new) 0+2; fsync(d/new) synced; one; rename(d/new, d/conf); "
      "fdatasync(d) synced; syncfs(.); sync(); two");
  EXPECT_TRUE(folder.recording.unseen.empty());
}

TEST(CallRecorder, OnlyRealSyncsCount) {
  TracedFolder folder("echo 1 > f");
  EXPECT_EQ(folder.record(python_command(R"(
pwrite(open("f", O_WRONLY | O_DSYNC | O_APPEND), b"a", 0)
write(open("f", O_WRONLY | O_SYNC), b"b")
f = open("f", O_RDWR)
data = ctypes.create_string_buffer(b"c")
libc.pwritev2(f, struct.pack("PN", ctypes.addressof(data), 1), 1, ctypes.c_long(5), RWF_DSYNC)
write(f, b"d")
libc.sync_file_range(f, 0, 0, 7)
assert libc.fsync(open("f", O_PATH)) == -1
libc.syncfs(open("/proc", O_RDONLY)))")),
            "write(f) 2+1 synced; write(f) 0+1 synced; write(f) 5+1 synced; write(f) 0+1");
}

TEST(CallRecorder, ANumberThatIsUsedAgainIsAnotherFile) {
  TracedFolder folder("touch f");
  EXPECT_EQ(folder.record(
                "exec 3>> f; rm f; echo 1 >&3; exec 3>&-; echo 2 > ../other; rm ../other; touch g"),
            "unlink(f); write(f (deleted)) 0+2; open(g, O_CREAT)");
  EXPECT_EQ(folder.recording.log.inodes.size(), 3U);
}

TEST(CallRecorder, FollowsStoppedChildrenPassedDescriptorsAndExecFromAThread) {
  TracedFolder folder("touch f");
  EXPECT_EQ(folder.record("setsid tail -f f & " + python_command(R"(
import signal, socket, threading
ours, theirs = socket.socketpair()
child = fork()
if child == 0:
    f = socket.recv_fds(theirs, 1, 1)[1][0]
    kill(getpid(), signal.SIGSTOP)
    _exit(write(f, b"22"))
f = open("f", O_WRONLY)
socket.send_fds(ours, [b"x"], [f])
assert WIFSTOPPED(waitpid(child, WUNTRACED)[1])
write(f, b"1")
kill(child, signal.SIGCONT)
waitpid(child, 0)
threading.Thread(target=execvp, args=["mkdir", ["mkdir", "d"]]).start()
signal.pause())")),
            "write(f) 0+1; write(f) 1+2; mkdir(d)");
}

TEST(CallRecorder, CallsThatWaitForAnotherProcessDoNotHoldItUp) {
  TracedFolder folder("mkfifo pipe; touch f");
  EXPECT_EQ(folder.record("echo 1 > pipe & : > g; cat pipe; " + python_command(R"py(
(source, sink), f = pipe(), open("f", O_WRONLY)
child = fork()
if child == 0:
    _exit(splice(source, f, 9))
state = open(f"/proc/{child}/stat", O_RDONLY)
while b") S" not in pread(state, 99, 0):
    sched_yield()
mkdir("d")
write(sink, b"12")
waitpid(child, 0))py")),
            "open(g, O_TRUNC); mkdir(d); splice(f) 0+2");
}

TEST(CallRecorder, RecordsWhatAKilledCallHasDone) {
  TracedFolder folder("touch f");
  folder.record(python_command(R"(
child = fork()
if child == 0:
    _exit(write(open("f", O_WRONLY), b"x" * (32 << 20)))
while stat("f").st_size == 0:
    sched_yield()
kill(child, 9))"));
  EXPECT_TRUE(folder.recording.unseen.empty());
  folder.expect_log_equals_folder();
}

TEST(CallRecorder, FindsMappedWritesBeforeSyncsAndMarks) {
  for (const char* setup : {"truncate -s 1G f", "yes | head -c 70M > f"}) {
    TracedFolder folder(setup);
    folder.plan.limit_bytes = kMiB;
    EXPECT_EQ(folder.record(python_command(R"(
f, marks = open("f", O_RDWR), open("../marks", O_WRONLY)
m = mmap.mmap(f, 0)
m[65536] = m[0] = 1
m.flush(65536, 65536)
write(marks, b"one\n")
m[50 << 20] = 1
fsync(f)
m[4096] = 1)")),
              "mmap(f) 0+4096; mmap(f) 65536+4096; msync(f) 65536+65536; one; mmap(f) "
              "52428800+4096; fsync(f) synced; mmap(f) 4096+4096");
    EXPECT_TRUE(folder.names_as_unseen("mmap to `f`"));
  }
}

TEST(CallRecorder, SeesAMappingBecomeWritableAndIgnoresAFailedMsync) {
  TracedFolder folder("echo 1 > f");
  EXPECT_EQ(folder.record(python_command(R"(
libc.mmap.restype = pointer = ctypes.c_void_p
at = libc.mmap(None, 2, mmap.PROT_READ, mmap.MAP_SHARED, open("f", O_RDWR), ctypes.c_long(0))
libc.mprotect(pointer(at), 2, mmap.PROT_WRITE)
ctypes.memset(at, 7, 1)
assert libc.msync(pointer(at + 1), 1, 4) == -1)")),
            "mmap(f) 0+2");
}

TEST(CallRecorder, RecordsLibaioAndRefusesIoUring) {
  TracedFolder folder("touch f");
  EXPECT_EQ(folder.record(python_command(fmt::format(R"(
assert libc.syscall({}, 1, bytes(120)) == -1 and ctypes.get_errno() == {}
context, data, f = ctypes.c_long(), ctypes.create_string_buffer(b"abc"), open("f", O_RDWR)
assert libc.syscall({}, 8, ctypes.byref(context)) == 0
request = struct.Struct("12xIH2xiQQQ16x").pack
requests = [request(0, 1, f, ctypes.addressof(data), 3, 10), request(0, 2, f, 0, 0, 0),
            request(RWF_DSYNC, 1, f, ctypes.addressof(data), 2, 0),
            request(0, 1, open("f", O_RDONLY), ctypes.addressof(data), 3, 20)]
assert libc.syscall({}, context, 4, (ctypes.c_char_p * 4)(*requests)) == 3)",
                                                     SYS_io_uring_setup, ENOSYS, SYS_io_setup,
                                                     SYS_io_submit))),
            "io_submit(f) 10+3; io_submit(f) synced; io_submit(f) 0+2 synced");
  EXPECT_TRUE(folder.names_as_unseen("libaio") && folder.names_as_unseen("io_uring"));
  folder.expect_log_equals_folder();
}

TEST(CallRecorder, NamesWhatAnotherProcessChanged) {
  TracedFolder folder("mkdir d; echo 1 > f");
  harness::UserCommand workload = folder.command("until [ -e d/new ]; do :; done; sync f");
  workload.watch = [&] {
    if (std::filesystem::exists(folder.top / "folder/d/new")) return Status();
    std::ofstream(folder.top / "folder/f") << "other";
    std::filesystem::create_directory(folder.top / "folder/d/new");
    return Status();
  };
  EXPECT_EQ(folder.record(workload), "unseen(f) 0+5; fsync(f) synced; unseen(d/new)");
  EXPECT_TRUE(folder.names_as_unseen("`d/new` and `f`"));
}

TEST(CallRecorder, FollowsAFolderThatIsMadeAgainAndTreesThatMoveIn) {
  TracedFolder folder("touch old");
  folder.record(
      "cd ..; rm -r folder; mkdir -p folder t/u; echo 1 > t/u/f; mv t folder; echo 2 >> "
      "folder/t/u/f");
  EXPECT_EQ(folder.recording.unseen.size(), 1U);
  EXPECT_TRUE(folder.names_as_unseen("`t` was written outside"));
  folder.expect_log_equals_folder();
}

TEST(CallRecorder, RootOfAContainerFollowsAnotherUser) {
  if (geteuid() != 0) GTEST_SKIP() << "needs root";
  in_own_process([] {
    drop_tracing_capabilities();
    for (const bool execs : {true, false}) {
      TracedFolder folder("chmod 777 . ..");
      const std::string events =
          folder.record(python_command(fmt::format("setgid({0}); setuid({0}); {1}", kNobodyId,
                                                   execs ? "system('echo 1 > f')" : "mkdir('d')")));
      EXPECT_EQ(events, execs ? "open(f, O_TRUNC); write(f) 0+2" : "unseen(d)");
      EXPECT_EQ(folder.names_as_unseen("not dumpable"), !execs);
    }
  });
}

TEST(CallRecorder, ARunThatFailsLeavesNoRecording) {
  TracedFolder folder;
  folder.plan.limit_bytes = kMiB;
  const auto run = [&](const std::string& text) {
    return record_calls(folder.command(text), folder.plan);
  };
  EXPECT_EQ(run("exit 3")->end.status, 3);
  EXPECT_EQ(run("yes > f").error().code, Code::kNoSpace);
  EXPECT_EQ(run("printf half > ../marks").error().code, Code::kInvalidArgument);
  EXPECT_EQ(run(python_command("libc.ptrace(0, 0, 0, 0)")).error().code, Code::kUnsupported);
  harness::UserCommand endless = folder.command("yes > /dev/null");
  endless.timeout = std::chrono::milliseconds(20);
  EXPECT_TRUE(record_calls(endless, folder.plan)->end.timed_out);
  in_own_process([&] {
    std::vector<sock_filter> no_ptrace = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, 0},
                                          {BPF_JMP | BPF_JEQ, 0, 1, SYS_ptrace},
                                          {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | EPERM},
                                          {BPF_RET, 0, 0, SECCOMP_RET_ALLOW}};
    ASSERT_EQ(install_filter(no_ptrace, 0), 0);
    EXPECT_EQ(run("true").error().code, Code::kUnsupported);
  });
  EXPECT_FALSE(std::filesystem::exists(folder.plan.recording));
}

}  // namespace
}  // namespace strata::crash_test
