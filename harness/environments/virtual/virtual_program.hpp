// VirtualProgram: a program that the controller has started beside the nodes, such as a client. It
// is like LocalProgram, except that the supervisor is asked how it has ended.
#pragma once

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/limited_log.hpp"
#include "harness/environments/virtual/requests.hpp"

namespace faultline::virtual_time {

class VirtualProgram final : public RunningProgram {
 public:
  struct Place {
    int number;  // as the supervisor knows it
    local::FileDescriptor input;
    local::FileDescriptor output;
    std::optional<local::LimitedLog> log;
    std::string label;
    const Clock& clock;  // for notes
  };
  explicit VirtualProgram(Place place) : place_(std::move(place)) {}
  VirtualProgram(const VirtualProgram&) = delete;
  ~VirtualProgram() override { (void)ask({{"do", "end"}, {"program", place_.number}}); }

  bool send(std::string_view bytes) override {
    return ::write(place_.input.get(), bytes.data(), bytes.size()) == std::ssize(bytes);
  }
  bool has_read() const override {
    int unread = 0;
    return ::ioctl(place_.input.get(), FIONREAD, &unread) == 0 && unread == 0;
  }
  void close_input() override { place_.input.close(); }
  int output() const override { return place_.output.get(); }
  std::optional<End> ended() override {
    const std::uint64_t ended = count_ended_processes();
    if (end_ || std::exchange(ended_before_, ended) == ended) return end_;
    const nlohmann::json said = require_answer({{"do", "look"}, {"program", place_.number}});
    if (said.contains("status")) end_ = End{said["status"], said["last_lines"]};
    return end_;
  }
  void note(std::string_view line) override {
    if (place_.log) place_.log->note(place_.clock, place_.label, line);
  }

 private:
  Place place_;
  std::optional<End> end_;
  std::uint64_t ended_before_ = 0;  // So many processes had ended at the last question.
};

}  // namespace faultline::virtual_time
