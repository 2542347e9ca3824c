#include "harness/cli/program.hpp"

#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <array>
#include <boost/system/system_error.hpp>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <string_view>
#include <system_error>
#include <utility>

#include "checkers/linearizability/decide_all.hpp"
#include "harness/cli/command_line.hpp"
#include "harness/core/client.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/core/verdict.hpp"
#include "harness/report/content/report_json.hpp"

namespace faultline::cli {
namespace {

// Never throws, wherever standard error leads to.
void complain(std::string_view message) {
  // A message may have several lines, and quote any name of a file.
  std::string line = "faultline: ";
  std::string part;
  for (const char c : std::string(message) + '\n') {
    if (c == '\n' || c == '\t') {
      line += printable(std::exchange(part, {})) + c;
    } else {
      part += c;
    }
  }
  (void)std::fwrite(line.data(), 1, line.size(), stderr);
}

// Prints errors. With --json an error is a line of JSON, the last one.
struct Complainer {
  bool json = false;

  int operator()(const char* what, int code) const {
    complain(what);
    if (!json) return code;
    const std::string line = dump_line({{"error", what}, {"exit-code", code}}) + "\n";
    (void)std::fwrite(line.data(), 1, line.size(), stdout);
    (void)std::fflush(stdout);
    return code;
  }
};

bool wants_json(int argc, char** argv) {
  return std::any_of(argv, std::find(argv, argv + argc, std::string_view("--")),
                     [](const char* word) { return std::string_view(word) == "--json"; });
}

// The headings of --help: what most people do first, first.
void group_commands(Command& program) {
  const std::pair<const char*, std::vector<std::string_view>> groups[] = {
      {"Test a system", {"test", "run", "campaign", "sweep", "maelstrom", "new-target", "doctor"}},
      {"Judge histories recorded by other tools", {"check", "convert"}},
      {"Look into stored runs",
       {"serve", "report", "explain", "shrink", "replay", "debug", "diagram", "messages", "analyze",
        "verify", "export"}},
      {"Reference", {"list", "manual", "completion"}}};
  for (const auto& [title, names] : groups) {
    for (Command& command : program.commands) {
      if (std::ranges::find(names, command.name) != names.end()) command.group = title;
    }
  }
}

// Those that decide nothing.
void add_exit_codes(Command& program) {
  constexpr std::array<std::string_view, 9> kWithoutVerdict{"explain", "messages", "new-target",
                                                            "convert", "diagram",  "report",
                                                            "list",    "manual",   "export"};
  for (Command& command : program.commands) {
    if (std::ranges::find(kWithoutVerdict, command.name) == kWithoutVerdict.end()) continue;
    command.footer =
        "Exit codes: 0 done, 254 bad usage, 255 internal error or a disk that cannot be written.";
  }
}

int run(int argc, char** argv, void (*add_commands)(Command& program)) {
  Command program{
      "faultline",
      "Faultline tests the consistency of replicated systems: it runs clients against a "
      "cluster,\ninjects faults, records every operation, and decides whether the history is "
      "consistent.",
      "Exit codes: 0 valid, 1 invalid, 2 unknown, 3 a --require was not met, 254 bad usage, 255 "
      "internal\nerror, nodes that do not start, or a disk that cannot be written."};
  add_commands(program);
  group_commands(program);
  program.common = {"new-target", "doctor",   "test",    "campaign", "run",    "check",
                    "shrink",     "messages", "explain", "debug",    "replay", "serve"};
  add_exit_codes(program);
  program.examples = {{"test", "test the built-in Raft while faults are injected"},
                      {"test --bug stale-read", "the same with a known bug, and see it found"},
                      {"help campaign", "explain a command and its options"},
                      {"check history.edn", "judge a history recorded by Jepsen or another tool"}};
  const Command* const command = read_arguments(program, {argv + 1, argv + argc});
  const int exit_code = command == nullptr ? 0 : command->run();
  flush_output();  // a verdict that nobody can read is no success
  return exit_code;
}

int run_safely(int argc, char** argv, void (*add_commands)(Command& program)) {
  const Complainer end{wants_json(argc, argv)};
  try {
    return run(argc, argv, add_commands);
  } catch (const UsageError& e) {
    return end(e.what(), kExitUsage);
  } catch (const SystemError& e) {
    return end(e.what(), kExitInternal);
  } catch (const std::system_error& e) {  // fmt's, if standard output cannot be written
    const bool output = std::ferror(stdout) != 0;
    const std::string what =
        output ? "standard output cannot be written: " + e.code().message() : e.what();
    return end(what.c_str(), kExitInternal);
  } catch (const boost::system::system_error& e) {  // Asio's, if the kernel refuses it something
    return end(e.what(), kExitInternal);
  } catch (const UntrustedClient& e) {
    return end((std::string("no verdict: ") + e.what()).c_str(), exit_code(Verdict::unknown));
  } catch (const std::bad_alloc&) {
    return end("out of memory, so there is no verdict", exit_code(Verdict::unknown));
  } catch (const std::exception& e) {
    return end((std::string("internal error: ") + e.what()).c_str(), kExitInternal);
  }
}

// Freed memory will be needed again soon: giving it back to the kernel costs a page fault each
// time.
void keep_freed_memory() {
  constexpr int kMegabyte = 1 << 20;
  (void)::mallopt(M_MMAP_THRESHOLD, 32 * kMegabyte);
  (void)::mallopt(M_TRIM_THRESHOLD, 64 * kMegabyte);
  (void)::mallopt(M_TOP_PAD, kMegabyte);
}

}  // namespace

int run_program(int argc, char** argv, Registry registry, void (*add_commands)(Command& program)) {
  keep_freed_memory();
  use_registry(std::move(registry));
  const int exit_code = run_safely(argc, argv, add_commands);
  if (!has_given_up_threads()) return exit_code;
  // Such a thread still uses static objects, so they must not be destroyed under it.
  (void)std::fflush(nullptr);
  std::_Exit(exit_code);
}

}  // namespace faultline::cli
