#include "harness/session/halt.hpp"

#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/run_loop.hpp"

namespace faultline {
namespace {

constexpr const char* kHaltFile = "halted.json";

Journal* journal_to_flush = nullptr;

void flush_and_exit(int /*signal*/) {
  (void)journal_to_flush->flush();
  ::_exit(EXIT_SUCCESS);
}

void look_for_interruption(Clock& clock, std::function<bool()> may_halt, Time end) {
  constexpr Duration kInterval = 50 * kMillisecond;
  if (!may_halt()) return;
  if (clock.now() >= end) throw Halted();
  if (end == kNever && interrupted()) end = clock.now() + kSecond;
  clock.call_at(clock.now() + kInterval, [&clock, may_halt = std::move(may_halt), end] {
    look_for_interruption(clock, may_halt, end);
  });
}

}  // namespace

Halt Halt::by_interruption() {
  return {"the run was interrupted before its time limit, and ended without its final checks",
          true};
}

void store_halt(const RunDirectory& run, const Halt& halt) {
  const std::filesystem::path history = run.file(kHistoryFile);
  std::error_code error;
  if (std::filesystem::file_size(history, error) == 0) std::filesystem::remove(history, error);
  if (!std::filesystem::exists(history, error)) require(Journal::create(history));
  require(run.write_json(kHaltFile,
                         Json{{"reason", halt.reason}, {"interrupted", halt.is_interruption}}));
}

std::optional<Halt> stored_halt(const RunDirectory& run) {
  const auto stored = run.read_json(kHaltFile);
  if (!stored || !stored->is_object()) return std::nullopt;
  const Json reason = stored->value("reason", Json());
  if (!reason.is_string()) return std::nullopt;
  return Halt{reason.get<std::string>(), stored->value("interrupted", Json()) == true};
}

void halt_after_interruption(Clock& clock, std::function<bool()> may_halt) {
  look_for_interruption(clock, std::move(may_halt), kNever);
}

FlushOnHalt::FlushOnHalt(Journal& journal) {
  journal_to_flush = &journal;
  std::signal(SIGUSR1, flush_and_exit);
}

FlushOnHalt::~FlushOnHalt() {
  std::signal(SIGUSR1, SIG_DFL);
  journal_to_flush = nullptr;
}

}  // namespace faultline
