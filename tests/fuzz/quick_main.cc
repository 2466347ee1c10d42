// A driver for the fuzz targets where no fuzzing engine is at hand: the test build runs each for
// some seconds on its corpus, on texts of every length, and on changes of both. The same seed gives
// the same inputs. `./dev fuzz` searches further, with libFuzzer and sanitizers.
//
//   quick_fuzz TARGET SECONDS CORPUS-FOLDER
//
// The build gives each target's function the target's name, and lists them in STRATA_FUZZ_TARGETS.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#define STRATA_TARGET(name) extern "C" int name(const uint8_t* data, size_t size);
STRATA_FUZZ_TARGETS
#undef STRATA_TARGET

namespace {

struct Target {
  std::string_view name;
  int (*run)(const uint8_t* data, size_t size);
};
#define STRATA_TARGET(name) {#name, &name},
constexpr Target kTargets[] = {STRATA_FUZZ_TARGETS};
#undef STRATA_TARGET

constexpr size_t kInputBytesMax = 4096;
constexpr size_t kPoolMax = 2000;
constexpr uint64_t kRunsPerClockRead = 16;  // reading it is a system call

using Random = std::mt19937_64;

size_t below(Random& random, size_t bound) {
  return bound == 0 ? 0 : random() % bound;
}

std::vector<std::string> first_inputs(const std::filesystem::path& folder) {
  std::vector<std::string> inputs = {"", std::string(1, '\0'), "a", std::string(64, 'A'),
                                     std::string(300, '\xff')};
  if (!std::filesystem::is_directory(folder)) return inputs;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    std::ifstream file(entry.path(), std::ios::binary);
    inputs.emplace_back(std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>());
  }
  return inputs;
}

// A few changes of the kinds that parsers trip over.
std::string changed(Random& random, std::string text, const std::string& other) {
  for (size_t changes = 1 + below(random, 4); changes > 0; --changes) {
    const size_t at = below(random, text.size() + 1);
    const size_t length = below(random, std::min<size_t>(text.size() - at, 64) + 1);
    switch (below(random, 5)) {
      case 0:
        text.insert(at, 1, static_cast<char>(random()));
        break;
      case 1:
        text.erase(at, length);
        break;
      case 2:
        if (at < text.size()) text[at] = static_cast<char>(text[at] ^ (1 << below(random, 8)));
        break;
      case 3:
        text.insert(at, text.substr(at, length));
        break;
      default:
        text.insert(at, other.substr(below(random, other.size() + 1), 64));
    }
  }
  if (text.size() > kInputBytesMax) text.resize(kInputBytesMax);
  return text;
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view name = count == 4 ? arguments[1] : "";
  const auto target = std::ranges::find(kTargets, name, &Target::name);
  if (target == std::end(kTargets)) {
    std::fprintf(stderr, "usage: quick_fuzz TARGET SECONDS CORPUS-FOLDER\n");
    return 2;
  }
  const auto run = [target](const std::string& input) {
    target->run(reinterpret_cast<const uint8_t*>(input.data()), input.size());
  };
  const int seconds = std::atoi(arguments[2]);
  std::vector<std::string> pool = first_inputs(arguments[3]);
  for (const std::string& input : pool) run(input);
  Random random(1);
  uint64_t runs = pool.size();
  // CPU time, so that a busy machine tries as many inputs as an idle one.
  const std::clock_t end = std::clock() + seconds * CLOCKS_PER_SEC;
  while (runs % kRunsPerClockRead != 0 || std::clock() < end) {
    std::string next =
        changed(random, pool[below(random, pool.size())], pool[below(random, pool.size())]);
    run(next);
    ++runs;
    // Changes pile up, so that inputs get far from where they began.
    if (pool.size() < kPoolMax) {
      pool.push_back(std::move(next));
    } else {
      pool[below(random, pool.size())] = std::move(next);
    }
  }
  std::printf("%llu inputs\n", static_cast<unsigned long long>(runs));
  return 0;
}
