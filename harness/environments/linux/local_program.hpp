// LocalProgram: a program beside the nodes' own, as the controller has it: by the pipes and the
// channel that the guardian sent.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/limited_log.hpp"

namespace faultline::local {

class LocalProgram final : public RunningProgram {
 public:
  // `clock` says when, in notes.
  LocalProgram(Guardian::ProgramEnds ends, std::shared_ptr<const LimitedLog> log, std::string label,
               const Clock& clock);

  bool send(std::string_view bytes) override;
  bool has_read() const override;
  void close_input() override { ends_.input.close(); }
  int output() const override { return ends_.output.get(); }
  std::optional<End> ended() override;
  void note(std::string_view line) override;

 private:
  Guardian::ProgramEnds ends_;
  std::shared_ptr<const LimitedLog> log_;
  std::string label_;
  const Clock& clock_;
  std::optional<End> end_;
};

}  // namespace faultline::local
