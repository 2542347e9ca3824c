#include "harness/run/assertions.hpp"

#include <boost/asio/this_coro.hpp>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/assertion_powers.hpp"
#include "harness/core/directory_power.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/run/assertion_line.hpp"
#include "harness/run/assertion_watch.hpp"

namespace faultline {
namespace {

constexpr Duration kPatienceWithHosts = 10 * kSecond;
constexpr Duration kInvariantInterval = 500 * kMillisecond;

AssertionCopyingPower* copying_power(Environment& environment) {
  return dynamic_cast<AssertionCopyingPower*>(environment.powers().launching);
}

}  // namespace

RunAssertions::RunAssertions(Environment& environment, Target& target, bool is_virtual)
    : environment_(environment), target_(target), is_virtual_(is_virtual) {}

RunAssertions::~RunAssertions() = default;

Task<> RunAssertions::begin() {
  const LaunchingPower* const launching = environment_.powers().launching;
  if (launching == nullptr) co_return;
  std::vector<AssertionWatch::Directory> directories;
  directories.push_back({"clients", path_of_clients(*launching)});
  const auto* const local = dynamic_cast<const DirectoryPower*>(launching);
  sees_nodes_ = is_virtual_ || local != nullptr;
  for (NodeId node = 0; sees_nodes_ && node < environment_.size(); ++node) {
    std::string path = is_virtual_ ? directory_of_virtual_assertions(launching->directory(node))
                                   : local->path_of_directory(node);
    directories.push_back({node_name(node), std::move(path)});
  }
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  watch_ = std::make_unique<AssertionWatch>(executor, environment_.clock(), std::move(directories),
                                            log_);
  AssertionCopyingPower* const copying = copying_power(environment_);
  for (NodeId node = 0; copying != nullptr && node < environment_.size(); ++node) {
    const AssertionCopyingPower::Copies copies = co_await copying->copy_assertions(node);
    if (!copies.missing.empty()) log_.add_missing(node_name(node), copies.missing);
    for (const std::string& file : copies.files) {
      read_assertion_file(file, node_name(node), log_, /*is_earlier=*/true);
    }
  }
}

Task<> RunAssertions::watch_contents() {
  contents_ = target_.contents(environment_);
  invariant_ = dynamic_cast<InvariantPower*>(contents_.get());
  Clock& clock = environment_.clock();
  while (invariant_ != nullptr && !is_finished_) {
    co_await check_contents();
    co_await sleep_until(clock, clock.now() + kInvariantInterval);
  }
}

Task<> RunAssertions::check_contents() {
  is_checking_ = true;
  std::optional<AssertionMark> mark;
  try {
    mark = co_await invariant_->check_invariant();
  } catch (...) {
    is_checking_ = false;  // or else finish() would wait for ever
    throw;
  }
  is_checking_ = false;
  if (!mark) co_return;
  has_checked_ = true;
  if (mark->missing.empty()) {
    log_.add(mark->host, mark->line, mark->time);
  } else {
    log_.add_missing(mark->host, mark->missing, mark->line);
  }
}

Task<std::vector<AssertionMark>> RunAssertions::finish() {
  is_finished_ = true;
  Clock& clock = environment_.clock();
  while (is_checking_) co_await sleep_until(clock, clock.now() + kMillisecond);
  if (invariant_ != nullptr) co_await check_contents();
  if (invariant_ != nullptr && !has_checked_) {
    log_.add_missing("'contents'", "its 'always' never ran, since no node answered within a second",
                     assertion_without_outcome("contents"));
  }
  if (watch_) watch_->finish();
  if (watch_ && !sees_nodes_ && environment_.powers().programs != nullptr) {
    for (NodeId node = 0; node < environment_.size(); ++node) co_await ask(node);
  }
  co_return log_.marks();
}

Task<> RunAssertions::ask(NodeId node) {
  const std::string name = node_name(node);
  AssertionCopyingPower* const copying = copying_power(environment_);
  if (copying != nullptr) {
    const AssertionCopyingPower::Copies copies = co_await copying->copy_assertions(node);
    for (const std::string& file : copies.files) read_assertion_file(file, name, log_);
    if (!copies.missing.empty()) log_.add_missing(name, copies.missing);
    co_return;
  }
  AssertionReader file;
  bool is_first = true;
  CommandStreams streams;
  streams.output = [this, &name, &file, &is_first](std::string_view bytes) {
    for (;;) {
      const std::size_t end = bytes.find(kEndOfAssertionFile);
      for (const std::string& object : file.read(bytes.substr(0, end))) log_.add(name, object);
      if (end == std::string_view::npos) return;
      log_.end_file(name, std::exchange(file, {}), /*is_shared=*/std::exchange(is_first, false));
      bytes.remove_prefix(end + 1);
    }
  };
  ProgramStart start = printing_assertions(node);
  const Result<Finished> finished =
      co_await run_command(*environment_.powers().programs, environment_.clock(), std::move(start),
                           kPatienceWithHosts, std::move(streams));
  if (!finished) {
    log_.add_missing(name, finished.error().message);
  } else if (finished->status != 0) {
    log_.add_missing(name, finished->errors.empty() ? describe_exit_status(finished->status)
                                                    : printable(finished->errors));
  }
}

}  // namespace faultline
