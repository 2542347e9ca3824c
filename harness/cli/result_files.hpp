// --junit and --summary: files with what a command found out, for CI systems. They are there from
// the beginning, saying that nothing is known yet, and are replaced whole at the end, whatever it
// is: so a program that was killed leaves no verdict of an earlier time behind, and a place that
// cannot be written is found out before anything is run. For the main thread.
#pragma once

#include <exception>
#include <optional>
#include <string>

#include "harness/cli/command.hpp"
#include "harness/report/results.hpp"
#include "harness/session/judge.hpp"

namespace faultline::cli {

struct ResultFileOptions {
  std::optional<std::string> junit;
  std::optional<std::string> summary;

  void add_to(Command& command);
};

class ResultFiles {
 public:
  // `command`: "faultline test". Throws UsageError, naming the flag, if a file cannot be written.
  ResultFiles(std::string command, const ResultFileOptions& options);

  bool wanted() const { return options_.junit || options_.summary; }

  // Throws SystemError.
  void write(Results results) const;
  void write_texts(const std::string& junit, const std::string& summary) const;
  void add_to_summary(const std::string& markdown) const;

  // Does the work; if that throws, the files say so, and it is thrown on.
  template <class Work>
  auto watch(Work work) const {
    try {
      return work();
    } catch (const std::exception& e) {
      give_up(e.what());
      throw;
    }
  }

  // On standard output, where they are.
  void print_places() const;

 private:
  void give_up(const char* why) const;

  std::string command_;
  ResultFileOptions options_;
};

// Returns the result of a run that was judged, as the files show it.
RunResult result_of(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run,
                    double seconds);

}  // namespace faultline::cli
