// `faultline record`: --env virtual has this command run a test, inside virtual time.
#include <fmt/format.h>

#include <cstdio>
#include <exception>
#include <memory>
#include <string>
#include <utility>

#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/verdict.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::cli {

void add_record_command(Command& program) {
  auto directory = std::make_shared<std::string>();
  Command& command = program.add_command("record", "");
  command.group = "";  // not in --help
  command.add_value("directory", *directory, "DIR", "of the run, with its plan").required = true;
  command.run = [directory] {
    const auto complain = [](const char* what, int code) {
      fmt::print(stderr, "{}", what);
      return code;
    };
    try {
      const RecordedRun recorded = open_recorded("record", "", *directory);
      const auto reread = [&] {
        RecordedRun now = open_recorded("record", "", *directory);
        const bool is_random = !now.schedule;
        return ScheduledTest{std::move(now.plan), std::move(now.schedule).value_or(Schedule()),
                             is_random};
      };
      record_run(recorded.plan, recorded.schedule ? &*recorded.schedule : nullptr, recorded.run,
                 reread);
      return 0;
    } catch (const UsageError& e) {
      return complain(e.what(), kExitUsage);
    } catch (const std::exception& e) {
      return complain(e.what(), kExitInternal);
    }
  };
}

}  // namespace faultline::cli
