#include "harness/environments/virtual/virtual_run.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/environments/virtual/network/decoder_program.hpp"
#include "harness/environments/virtual/world_process.hpp"

namespace faultline::virtual_time {
namespace {

using nlohmann::json;

std::vector<std::string> names_in(const std::string& directory) {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    names.push_back(entry.path().filename());
  }
  return names;
}

std::vector<std::string> machine_files_in(const local::Message& end) {
  std::vector<std::string> paths;
  if (end.files.size() < 2) return paths;
  std::istringstream list(read_extent(end.files[1], {0, length_of(end.files[1])}));
  for (std::string path; std::getline(list, path, '\0');) paths.push_back(path);
  return paths;
}

// One try to carry out a run, seen from outside of its world.
class Attempt {
 public:
  Attempt(const VirtualRun& run, const std::function<bool()>& should_stop)
      : run_(run), shelf_(run.sharing.shelf), should_stop_(should_stop) {}
  ~Attempt() { world_.end(); }
  Attempt(const Attempt&) = delete;
  Attempt& operator=(const Attempt&) = delete;

  Result<VirtualEnd> carry_out(std::vector<std::string> given) {
    auto channels = local::Channel::make_pair();
    if (!channels) return channels.error();
    Order order{std::filesystem::absolute(run_.directory), std::move(given), run_.has_points};
    if (run_.probes != nullptr) order.trial = run_.probes->trial;
    if (auto begun = begin(std::move(order), std::move(channels->second)); !begun) {
      return begun.error();
    }
    const std::optional<local::Message> end = await_end(channels->first);
    if (!end && told_) return VirtualEnd{.is_halted = true};
    if (!end) {
      const char* const why = "the supervisor of the virtual world was ended";
      if (lost_.empty() && !world_.checkpoints.empty() && !loop_) lost_ = why;
      return Error{why};
    }
    const json& told = end->body;
    if (told.contains("error")) {
      return Error{fmt::format("in virtual time: {}", told["error"].get<std::string>())};
    }
    if (shelf_ != nullptr) {
      shelf_->counts().resumed += is_resumed_ ? 1 : 0;
      shelf_->put(std::exchange(world_, {}));
    }
    const FileDescriptor& said = end->files.at(0);
    return VirtualEnd{told["status"],      read_extent(said, {0, length_of(said)}),
                      told["fingerprint"], told["stops"],
                      told["forced"],      told["refusals"],
                      told["run time"],    told["busy"],
                      told["why forced"],  told["halted"],
                      told["stall"],       machine_files_in(*end),
                      told["cpu"],         told["missed timer"],
                      told["nodes"],       told["clients"]};
  }

  // Returns why the run has to be done again without checkpoints, or an empty text.
  const std::string& lost() const { return lost_; }
  // Returns the loop because of which the run has to begin again.
  const std::optional<CountingLoop>& loop() const { return loop_; }

 private:
  using SteadyClock = std::chrono::steady_clock;

  Result<void> begin(Order order, local::Channel channel) {
    std::optional<Shelf::Loan> loan;
    if (shelf_ != nullptr) {
      loan = shelf_->borrow(run_.sharing.key_of_past, !run_.sharing.saves.empty());
      if (loan) world_ = std::move(loan->world);
      order.saves = wanted_saves();
      order.room = shelf_->max_bytes_of_world();
      order.room -= std::min(order.room, world_.bytes());
    }
    is_resumed_ = loan.has_value();
    if (loan) {
      // If the keeper is gone, the run's channel ends without a result.
      local::Channel keeper(FileDescriptor(::fcntl(loan->keeper, F_DUPFD_CLOEXEC, 0)));
      (void)keeper.send(order, {channel.fd()});
      return {};
    }
    auto made = make_world(run_, {std::move(order), std::move(channel)});
    if (!made) return made.error();
    world_ = std::move(*made);
    return {};
  }

  std::vector<Time> wanted_saves() const {
    std::vector<Time> saves = run_.sharing.saves;
    saves.push_back(0);
    std::erase_if(saves, [&](Time time) { return run_.sharing.key_of_past(time).empty(); });
    std::ranges::sort(saves);
    saves.erase(std::unique(saves.begin(), saves.end()), saves.end());
    saves.resize(std::min(saves.size(), Shelf::kMaxCheckpoints - world_.checkpoints.size()));
    return saves;
  }

  // A run that is to stop has a second to end in order. Then its world is halted, and if even that
  // takes too long, it is left.
  std::optional<local::Message> await_end(local::Channel& channel) {
    constexpr int kIntervalMs = 10;
    constexpr std::chrono::milliseconds kHaltAfter(1000);
    constexpr std::chrono::milliseconds kLeaveAfter(1400);
    bool is_halting = false;
    while (lost_.empty() && !loop_) {
      pollfd asked{channel.fd(), POLLIN, 0};
      if (::poll(&asked, 1, kIntervalMs) == 1) {
        auto message = channel.receive();
        if (!message) break;
        if (message->body.at("is") == "ended") return std::move(*message);
        take(*message, channel);
      } else if (told_) {
        const auto waited = SteadyClock::now() - *told_;
        if (waited > kLeaveAfter && is_halting) break;
        if (waited > kHaltAfter && !std::exchange(is_halting, true)) {
          (void)channel.send({{"is", "halt"}});
        }
      } else if (should_stop_()) {
        (void)channel.send({{"is", "stop"}});
        told_ = SteadyClock::now();
      }
    }
    return {};
  }

  void take(local::Message& message, local::Channel& channel) {
    const json& body = message.body;
    const std::string is = body.at("is");
    if (is == "still") {
      run_.stopped(world_.guardian);
      (void)channel.send({{"is", "go on"}});
    } else if (is == "inspected") {
      (void)channel.send({{"is", "debugger"}}, {run_.debugger});
    } else if (is == "note") {
      if (run_.note) run_.note(body.at("text"));
    } else if (is == "decode") {
      decode(message.files.at(0), body.at("from the start"), channel);
    } else if (is == "loop") {
      const std::vector<char> path = body.at("executable");  // It need not be UTF-8.
      loop_ = {body.at("since"), {path.begin(), path.end()}, body.at("address"), body.at("length")};
    } else if (is == "lost") {
      lost_ = body.at("why");
    } else if (is == "refused") {
      shelf_->note_obstacle(body.at("why"));
    } else if (is == "restored") {
      ++shelf_->counts().restores;
      ++shelf_->own_restores();
      shelf_->counts().restoring += body.at("took").get<Duration>();
    } else if (is == "saved") {
      ++shelf_->counts().saves;
      shelf_->counts().saving += body.at("took").get<Duration>();
      const Time moment = body.at("moment");
      world_.checkpoints.push_back({moment, run_.sharing.key_of_past(moment), body.at("bytes"),
                                    shelf_->next_use(), std::move(message.files.at(0))});
    }
  }

  // The answers take the place of the lines in their file.
  void decode(const FileDescriptor& file, bool is_from_start, local::Channel& channel) {
    if (is_from_start || !decoder_) decoder_.emplace(run_.messages.mapping->decoder);
    const Result<std::string> answers = decoder_->answer(read_extent(file, {0, length_of(file)}));
    json reply{{"is", "decoded"}};
    if (!answers) reply["error"] = answers.error().message;
    if (answers && (::ftruncate(file.get(), 0) != 0 || ::lseek(file.get(), 0, SEEK_SET) != 0 ||
                    file.write(*answers) != 0))
      reply["error"] = "the decoder's answers do not fit into the memory";
    (void)channel.send(reply);
  }

  const VirtualRun& run_;
  Shelf* const shelf_;  // null: the run has no checkpoints
  const std::function<bool()>& should_stop_;
  HeldWorld world_;
  bool is_resumed_ = false;
  std::optional<SteadyClock::time_point> told_;  // to stop
  std::string lost_;
  std::optional<CountingLoop> loop_;
  std::optional<DecoderProgram> decoder_;  // A checkpoint cannot save it, so each run has its own.
};

}  // namespace

Result<VirtualEnd> run_in_virtual_time(const VirtualRun& run,
                                       const std::function<bool()>& should_stop) {
  Shelf* const shelf = run.sharing.shelf;
  if (shelf != nullptr) ++shelf->counts().runs;
  const std::vector<std::string> given = names_in(run.directory);
  VirtualRun next = run;
  if (shelf == nullptr || shelf->has_given_up(run.sharing.family)) next.sharing = {};
  for (;; next.sharing = {}) {
    std::optional<CountingLoop> loop;
    {
      Attempt attempt(next, should_stop);
      Result<VirtualEnd> end = attempt.carry_out(given);
      loop = attempt.loop();
      const bool is_lost = next.sharing.shelf != nullptr && !attempt.lost().empty();
      if (is_lost) shelf->note_obstacle(attempt.lost(), run.sharing.family);
      if ((!is_lost && !loop) || (end && end->is_halted)) return end;
    }
    if (loop) next.counting_loops.push_back(std::move(*loop));
    for (const std::string& name : names_in(run.directory)) {
      if (std::ranges::count(given, name) == 0) {
        std::filesystem::remove_all(std::filesystem::path(run.directory) / name);
      }
    }
  }
}

std::string explain_slowness(const VirtualEnd& end) {
  constexpr Duration kLong = 10 * kSecond;
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::pair<std::string, Duration>> programs(end.busy.begin(), end.busy.end());
  Duration taken = 0;
  for (const auto& [name, its] : programs) taken += its;
  if (taken < kLong || taken <= end.run_time) return {};
  std::ranges::stable_sort(programs,
                           [](const auto& a, const auto& b) { return a.second > b.second; });
  programs.resize(std::min(programs.size(), kMostNamed));
  std::string names;
  for (const auto& [name, its] : programs) {
    names +=
        fmt::format("{}{} ({} %)", names.empty() ? "" : ", ", printable(name), 100 * its / taken);
  }
  return fmt::format("{:.1f} s of virtual time took {:.0f} s; the busiest programs were {}",
                     to_seconds(end.run_time), to_seconds(taken), names);
}

}  // namespace faultline::virtual_time
