#include "harness/environments/linux/program_starter.hpp"

#include <fmt/format.h>

#include <utility>

#include "harness/environments/linux/local_program.hpp"

namespace faultline::local {

Result<std::unique_ptr<RunningProgram>> ProgramStarter::start(const ProgramStart& start) {
  std::shared_ptr<const LimitedLog> log;
  if (!start.log.empty()) {
    std::shared_ptr<const LimitedLog>& known = logs_[start.log];
    if (!known) {
      auto opened = LimitedLog::open(fmt::format("{}/{}", directory_, start.log));
      if (!opened) return opened.error();
      known = std::make_shared<LimitedLog>(std::move(*opened));
    }
    log = known;
  }
  auto ends = guardian_.start_program(start, log ? log->fd() : -1);
  if (!ends) return ends.error();
  return std::make_unique<LocalProgram>(std::move(*ends), std::move(log), start.label, clock_);
}

}  // namespace faultline::local
