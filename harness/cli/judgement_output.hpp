// Shows the judgement of a run on the terminal. For the main thread.
#pragma once

#include "harness/cli/command.hpp"
#include "harness/session/judge.hpp"

namespace faultline::cli {

// Adds --verbose to a command that prints judgements. FAULTLINE_VERBOSE=1 does the same.
void add_verbose_option(Command& command);
bool is_verbose();

// Prints a line if the plan has --avoid, since a verdict says nothing about that.
void print_avoided(const TestPlan& plan);
// Prints a note for each step of the run that has tested less than it says.
void print_warnings(const RunDirectory& run);

// Prints the end of a run on standard output: what was not tested, the evidence, the story, the
// verdict, the report, and the next command. --verbose adds all checks, notes, files and commands.
void print_judgement(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run);

// Prints only the story of an invalid run, or its evidence if it has none, and the next commands.
void print_story(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run);

// Prints the reason and the folder of a run. A series does so once it has shown a violation.
void print_briefly(const Judgement& judgement, const RunDirectory& run);

}  // namespace faultline::cli
