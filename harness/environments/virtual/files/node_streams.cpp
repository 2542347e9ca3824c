#include "harness/environments/virtual/files/node_streams.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/files/pipes.hpp"

namespace faultline::virtual_time {
namespace {

// A pipe that ends in a log. Unlike a write to the log itself, a write to it needs no stop.
class ErrorPipe final : public File {
 public:
  // `grown` is called whenever something was appended to the log, with how long ago it was written.
  ErrorPipe(World& world, FileDescriptor log, std::function<void(Duration)> grown)
      : world_(world), log_(std::move(log)), grown_(std::move(grown)) {}

  std::uint32_t ready() const override { return kWritable; }
  std::size_t room() const override { return 1 << 20; }
  // All that a thread wrote until a stop is appended at once, before another thread runs.
  long write(std::string_view bytes) override {
    if (unwritten_.empty()) {
      written_ = world_.now();
      world_.quietly_at(world_.now(), [this, keep = shared_from_this()] { flush(); });
    }
    unwritten_.append(bytes);
    return std::ssize(bytes);
  }

 private:
  void close() override { flush(); }
  void flush() {
    if (unwritten_.empty()) return;
    log_.write(unwritten_);  // On a full disk the log goes without it.
    unwritten_.clear();
    grown_(world_.now() - written_);
  }

  World& world_;
  const FileDescriptor log_;
  const std::function<void(Duration)> grown_;
  std::string unwritten_;
  Time written_ = 0;  // when its first byte was
};

}  // namespace

std::vector<std::shared_ptr<File>> node_streams(Supervisor& supervisor, NodeId node,
                                                std::shared_ptr<File> input,
                                                std::shared_ptr<File> output, int log) {
  for (File* const end : {input.get(), output.get()}) {
    dynamic_cast<Pipe&>(*end).channel()->joins_programs = true;
  }
  const auto grown = [&supervisor, node](Duration ago) {
    supervisor.debugging.log_times.look_at(node, supervisor.run_time() - ago);
  };
  FileDescriptor own_log(::fcntl(log, F_DUPFD_CLOEXEC, 0));
  return {std::move(input), std::move(output),
          std::make_shared<ErrorPipe>(supervisor.world, std::move(own_log), grown)};
}

void let_go_poll_its_input(const Process& program) {
  const std::shared_ptr<File> input = program.file(STDIN_FILENO);
  if (input && program.image.monitor.end != 0) input->nonblocking = true;
}

}  // namespace faultline::virtual_time
