// What the line protocol costs: a client program that answers at once, one op after the other, and
// 50 of them at 5,000 ops a second.
//
// usage: line_client_bench [COMMAND...]; without a command, a client in C++ (this program).
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/tools/all_of.hpp"
#include "targets/engine/folder/line_client.hpp"
#include "tests/harness/environments/local/local_run.hpp"

namespace faultline {
namespace {

constexpr int kOps = 20'000;  // one after the other
constexpr int kCrowd = 50;
constexpr Duration kInterval = 10 * kMillisecond;  // between two ops of each of them
constexpr int kRounds = 1'000;

int answer() {
  std::string answer = "{\"type\":\"ok\"}\n";
  for (int c = 0; (c = std::getchar()) != EOF;) {
    if (c != '\n') continue;
    std::fputs(answer.c_str(), stdout);
    std::fflush(stdout);
  }
  return 0;
}

double cpu_seconds() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(used.ru_utime) + seconds(used.ru_stime);
}

// How long each op took; nothing if one was not ok.
Task<std::vector<Duration>> ask(Client& client, Clock& clock, int ops, Duration interval,
                                Time first) {
  std::vector<Duration> took;
  const Op write = invocation(f::kWrite, 3, 7);
  for (int i = 0; i < ops; ++i) {
    if (interval > 0) co_await sleep_until(clock, first + i * interval);
    const Time asked = clock.now();
    const Op done = co_await client.invoke(write);
    if (done.type != OpType::ok) {
      fmt::print("{}\n", to_string(done));
      co_return std::vector<Duration>();
    }
    took.push_back(clock.now() - asked);
  }
  co_return took;
}

void report(std::string_view what, std::vector<Duration> took, double seconds, double cpu) {
  if (took.empty()) return;
  std::ranges::sort(took);
  const auto quantile = [&took](double part) {
    const auto index = static_cast<std::size_t>(part * static_cast<double>(took.size() - 1));
    return static_cast<double>(took[index]) / kMicrosecond;
  };
  fmt::print(
      "{}: {} ops, {:.0f} a second; {:.0f} us (median), {:.0f} us (99 %); {:.0f} us of our "
      "CPU an op\n",
      what, took.size(), static_cast<double>(took.size()) / seconds, quantile(0.5), quantile(0.99),
      cpu * 1e6 / static_cast<double>(took.size()));
}

Task<int> measure(Environment& environment, folder::LineClientOptions options) {
  Clock& clock = environment.clock();
  std::vector<std::unique_ptr<Client>> clients;
  for (Process process = 0; process < kCrowd; ++process) {
    clients.push_back(folder::make_line_client(environment, 0, process, options));
    // Their start is not what is measured.
    const std::vector<Duration> first = co_await ask(*clients.back(), clock, 1, 0, 0);
    if (first.empty()) co_return 1;
  }
  double cpu = cpu_seconds();
  Time begin = clock.now();
  std::vector<Duration> took = co_await ask(*clients[0], clock, kOps, 0, 0);
  report("1 client", took, to_seconds(clock.now() - begin), cpu_seconds() - cpu);

  cpu = cpu_seconds();
  begin = clock.now();
  std::vector<Task<std::vector<Duration>>> tasks;
  for (int i = 0; i < kCrowd; ++i) {
    const Time first = begin + i * kInterval / kCrowd;
    tasks.push_back(ask(*clients[static_cast<std::size_t>(i)], clock, kRounds, kInterval, first));
  }
  const std::vector<std::vector<Duration>> all = co_await all_of(std::move(tasks));
  took.clear();
  for (const auto& each : all) took.insert(took.end(), each.begin(), each.end());
  report(fmt::format("{} clients", kCrowd), took, to_seconds(clock.now() - begin),
         cpu_seconds() - cpu);
  co_return 0;
}

}  // namespace
}  // namespace faultline

int main(int argc, char** argv) {
  using namespace faultline;
  const std::string_view command = argc > 1 ? argv[1] : "";
  if (command == "guardian") return local::guard(local::FileDescriptor(std::stoi(argv[3])));
  if (command == "answer") return answer();
  local::LocalRun run;
  if (!run.prepared()) {
    fmt::print("{}\n", run.prepared().error().message);
    return 1;
  }
  folder::LineClientOptions options;
  options.argv.assign(argv + 1, argv + argc);
  if (options.argv.empty()) options.argv = {"/proc/self/exe", "answer"};
  options.functions = {f::kWrite};
  return run.run(measure(run.environment(), options));
}
