#include "harness/debug/gdb_server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/debug/target_description.hpp"
#include "harness/plan/flag_values.hpp"

namespace faultline::debug {
namespace {

using inspection::Event;

constexpr const char* kFailed = "E01";
constexpr const char* kRefused = "E.that would change the run";
constexpr std::size_t kMaxWatched = 4;  // The processor has so many debug registers.

// Removes the prefix if the text has it.
bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// Returns 0 for "any thread" and "all threads".
int thread_in(std::string_view text) {
  const std::vector<std::uint64_t> numbers = hex_numbers(text, 1);
  return numbers.empty() ? 0 : static_cast<int>(numbers[0]);
}

// The protocol numbers signals as BSD does.
int remote_signal(int signal) {
  constexpr int kBus = 10;
  constexpr int kSystemCall = 12;
  if (signal == SIGBUS) return kBus;
  return signal == SIGSYS ? kSystemCall : signal;
}

// Splits the bytes into pieces that a debug register can watch. It stops if they get too many.
std::vector<Event> watchable_pieces(Event::Kind kind, std::uint64_t address, std::uint64_t size) {
  std::vector<Event> pieces;
  while (size > 0 && pieces.size() <= kMaxWatched) {
    std::uint64_t piece = 8;
    while (piece > size || address % piece != 0) piece /= 2;
    pieces.push_back({kind, address, piece});
    address += piece;
    size -= piece;
  }
  return pieces;
}

}  // namespace

std::string place_of(const inspection::Stop& stop) {
  return fmt::format("{} at {:.6f} s", node_name(stop.shown.node), to_seconds(stop.time));
}

void GdbServer::serve(FileDescriptor connection) {
  connection_ = std::move(connection);
  reader_ = {};
  acknowledges_ = true;
  read_thread_ = stepped_thread_ = 0;
  told_ = navigator_.stop().shown;
  breakpoints_.clear();
  watchpoints_.clear();
  while (receive()) {
    for (auto packet = reader_.next(); packet; packet = reader_.next()) {
      if (acknowledges_) ::send(connection_.get(), "+", 1, MSG_NOSIGNAL);
      if (*packet == "k") return hang_up();
      send(answer(*packet));
      if (*packet == "QStartNoAckMode") acknowledges_ = false;
    }
  }
  hang_up();
}

// A replay that has begun meanwhile has inherited the descriptor.
void GdbServer::hang_up() {
  ::shutdown(connection_.get(), SHUT_RDWR);
  connection_.close();
}

bool GdbServer::receive() {
  std::array<char, 4096> bytes{};
  const ssize_t got = ::read(connection_.get(), bytes.data(), bytes.size());
  if (got > 0) reader_.add({bytes.data(), static_cast<std::size_t>(got)});
  return got > 0;
}

// If the debugger is gone, the next receive() says so.
void GdbServer::send(std::string_view body) {
  const std::string packet = framed(body);
  for (std::string_view rest = packet; !rest.empty();) {
    const ssize_t sent = ::send(connection_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0) return;
    rest.remove_prefix(static_cast<std::size_t>(sent));
  }
}

void GdbServer::say(const std::string& line) {
  send("O" + to_hex(line + "\n"));
}

// An empty answer means that we do not know the packet.
std::string GdbServer::answer(std::string_view packet) {
  if (packet == "?") return stop_reply({}, 0);
  if (packet == "g") return registers();
  if (packet == "bc") return move(false, 0, true);
  if (packet == "bs")
    return move(false, stepped_thread_ != 0 ? stepped_thread_ : told_.thread, true);
  if (packet == "vCont?") return "vCont;c;C;s;S";
  if (packet == "QStartNoAckMode" || packet.starts_with('D') || packet.starts_with("vKill"))
    return "OK";
  if (consume(packet, "vCont;")) return resume(packet);
  if (consume(packet, "vFile:")) return files_.answer(packet);
  if (consume(packet, "vRun;")) return restart(packet);
  if (consume(packet, "Hg")) return read_thread_ = thread_in(packet), "OK";
  if (consume(packet, "Hc")) return stepped_thread_ = thread_in(packet), "OK";
  if (consume(packet, "T")) {
    const auto name = navigator_.ask({{"do", "name"}, {"thread", thread_in(packet)}});
    return name.body.contains("name") ? "OK" : kFailed;
  }
  if (consume(packet, "m")) {
    const std::vector<std::uint64_t> range = hex_numbers(packet, 2);
    if (range.empty()) return kFailed;
    const std::uint64_t size = std::min<std::uint64_t>(range[1], kMaxPacket / 2);
    const std::string bytes = bytes_of({{"do", "memory"}, {"address", range[0]}, {"size", size}});
    return bytes.empty() ? kFailed : to_hex(bytes);
  }
  if (packet.starts_with('Z') || packet.starts_with('z')) return change_trigger(packet);
  if (packet.starts_with('q')) return answer_query(packet);
  return packet.find_first_of("GPMX") == 0 ? kRefused : "";
}

std::string GdbServer::answer_query(std::string_view packet) {
  if (packet.starts_with("qSupported")) {
    return fmt::format(
        "PacketSize={:x};QStartNoAckMode+;qXfer:features:read+;qXfer:auxv:read+;swbreak+;"
        "hwbreak+;ReverseContinue+;ReverseStep+;vContSupported+",
        kMaxPacket);
  }
  if (packet == "qC") return fmt::format("QC{:x}", navigator_.stop().shown.thread);
  if (packet.starts_with("qAttached")) return "1";
  if (packet == "qsThreadInfo") return "l";
  if (packet == "qfThreadInfo") {
    const auto threads =
        navigator_.ask({{"do", "threads"}}).body.value("threads", std::vector<int>());
    return threads.empty() ? "l" : fmt::format("m{:x}", fmt::join(threads, ","));
  }
  if (consume(packet, "qThreadExtraInfo,")) {
    const auto name = navigator_.ask({{"do", "name"}, {"thread", thread_in(packet)}});
    return to_hex(fmt::format("{} on {}", name.body.value("name", "a thread that has ended"),
                              node_name(navigator_.stop().shown.node)));
  }
  if (consume(packet, "qXfer:")) return transfer(packet);
  if (consume(packet, "qRcmd,")) return monitor(from_hex(packet).value_or(""));
  if (packet.starts_with("qRRCmd:when")) return to_hex(place_of(navigator_.stop()));
  return "";
}

// The request is "OBJECT:read:NAME:OFFSET,LENGTH".
std::string GdbServer::transfer(std::string_view request) {
  const std::size_t colon = request.rfind(':');
  const std::vector<std::uint64_t> range = hex_numbers(request.substr(colon + 1), 2);
  std::string_view object = request.substr(0, colon);
  std::string whole;
  if (consume(object, "features:read:")) whole = target_description(object);
  if (object == "auxv:read:") whole = bytes_of({{"do", "auxv"}});
  if (range.empty() || whole.empty()) return "";
  const std::string rest = whole.substr(std::min<std::uint64_t>(range[0], whole.size()));
  return (rest.size() > range[1] ? "m" : "l") + rest.substr(0, range[1]);
}

std::string GdbServer::bytes_of(const nlohmann::json& question) {
  return base64_decode(navigator_.ask(question).body.value("bytes", "")).value_or("");
}

std::string GdbServer::registers() {
  const inspection::Stop& stop = navigator_.stop();
  const std::string bytes = bytes_of(
      {{"do", "registers"}, {"thread", read_thread_ != 0 ? read_thread_ : stop.shown.thread}});
  return bytes.empty() ? kFailed : to_hex(bytes + own_registers(stop.time, stop.shown.node));
}

// Delve sends this for `restart`, and then sets all of its breakpoints again.
std::string GdbServer::restart(std::string_view arguments) {
  consume(arguments, ";");
  has_jumped_ = jump(from_hex(arguments).value_or("")).has_value();
  if (!has_jumped_) return "E.expected a node that is up, or a second of the run";
  breakpoints_.clear();
  watchpoints_.clear();
  return stop_reply({});
}

// A debugger sets its breakpoints again and again, also when their library is not loaded yet.
std::optional<inspection::Site> GdbServer::site_at(std::uint64_t address) {
  const std::pair key(navigator_.selection().executable, address);
  const auto known = known_sites_.find(key);
  if (known != known_sites_.end() && known->second.process == 0) return known->second;
  const nlohmann::json said = navigator_.ask({{"do", "site"}, {"address", address}}).body;
  if (!said.contains("site")) return std::nullopt;
  return known_sites_[key] = said["site"].get<inspection::Site>();
}

// The packet is "Z" or "z", and then "TYPE,ADDRESS,SIZE". Processors cannot watch reads alone.
std::string GdbServer::change_trigger(std::string_view packet) {
  enum Type : std::uint8_t { software, hardware, write, read, access };
  const bool sets = packet.front() == 'Z';
  const std::vector<std::uint64_t> numbers = hex_numbers(packet.substr(1), 3);
  if (numbers.empty() || numbers[0] == read || numbers[0] > access) return "";
  if (numbers[0] <= hardware) {
    const std::optional<inspection::Site> site = sets ? site_at(numbers[1]) : std::nullopt;
    breakpoints_.erase(numbers[1]);
    if (site) breakpoints_[numbers[1]] = *site;
    return sets && !site ? kFailed : "OK";
  }
  const std::vector<Event> pieces = watchable_pieces(
      numbers[0] == write ? Event::Kind::change : Event::Kind::access, numbers[1], numbers[2]);
  std::set<Event> all(watchpoints_.begin(), watchpoints_.end());
  all.insert(pieces.begin(), pieces.end());
  if (sets && all.size() > kMaxWatched) return kFailed;
  for (const Event& piece : pieces) {
    if (sets) {
      watchpoints_.insert(piece);
    } else if (const auto found = watchpoints_.find(piece); found != watchpoints_.end()) {
      watchpoints_.erase(found);
    }
  }
  return "OK";
}

// The actions are such as "s:2a;c". A debugger hands on the signal of a crash, which the thread
// gets anyway. It must not send any other.
std::string GdbServer::resume(std::string_view actions) {
  int stepped = 0;
  bool runs_others = false;
  while (!actions.empty()) {
    const std::string_view action = actions.substr(0, actions.find(';'));
    actions.remove_prefix(std::min(action.size() + 1, actions.size()));
    const std::size_t colon = std::min(action.find(':'), action.size());
    const bool has_signal = action.starts_with('C') || action.starts_with('S');
    if (has_signal && thread_in(action.substr(1, 2)) != remote_signal(navigator_.stop().signal))
      return kRefused;
    if (!action.starts_with('s') && !action.starts_with('S')) {
      runs_others = true;
    } else {
      stepped = colon == action.size() ? 0 : thread_in(action.substr(colon + 1));
      if (stepped == 0) stepped = told_.thread;
    }
  }
  return move(true, stepped, runs_others);
}

// All threads always run in their own order. But a debugger that steps one of them alone does not
// expect another one to stop.
std::string GdbServer::move(bool is_forward, int stepped_thread, bool runs_others) {
  if (std::exchange(has_jumped_, false)) return stop_reply({});
  Triggers triggers{.watchpoints = {watchpoints_.begin(), watchpoints_.end()},
                    .failures = !only_prints_,
                    .stepped_thread = stepped_thread};
  for (const auto& [address, site] : breakpoints_) {
    if (runs_others) triggers.breakpoints.push_back(site);
  }
  const Interruption interruption{connection_.get(),
                                  [this] { return !receive() || reader_.take_interruption(); }};
  const Arrival arrival = is_forward ? navigator_.forward(triggers, interruption)
                                     : navigator_.backward(triggers, interruption);
  if (only_prints_) return arrival.kind == Arrival::Kind::at_end ? "W00" : stop_reply(arrival);
  tell_arrival(arrival);
  return stop_reply(arrival);
}

void GdbServer::tell_arrival(const Arrival& arrival) {
  const inspection::Stop& stop = navigator_.stop();
  if (navigator_.take_missed_watches())
    say("[Changes may have been missed, since virtual time needs debug registers, too. Watch fewer "
        "bytes.]");
  if (arrival.kind == Arrival::Kind::at_end) {
    const std::string& differing = navigator_.differing_file();
    say(differing.empty()
            ? "[The run has ended as it was recorded. This is the program's last moment.]"
            : fmt::format("[The run has ended, but {} is not as it was recorded.]", differing));
  } else if (arrival.kind == Arrival::Kind::at_start) {
    say("[There is no earlier hit. This is the program's first moment.]");
  } else if (stop.status != 0) {
    say(fmt::format("[{} is about to exit with status {}]", place_of(stop), stop.status));
  } else if (stop.shown.node != told_.node) {
    say(fmt::format("[{}]", place_of(stop)));
  }
}

// Delve knows the two ends of a recording by the signals 0 and 9, and gdb by "replaylog".
std::string GdbServer::stop_reply(const Arrival& arrival, int usual_signal) {
  const inspection::Stop& stop = navigator_.stop();
  told_ = stop.shown;
  read_thread_ = 0;
  int signal = stop.signal != 0 ? remote_signal(stop.signal) : usual_signal;
  std::string reason;
  if (arrival.kind == Arrival::Kind::interrupted) {
    signal = SIGINT;
  } else if (arrival.kind != Arrival::Kind::triggered) {
    const bool is_end = arrival.kind == Arrival::Kind::at_end;
    signal = is_end ? SIGKILL : 0;
    reason = is_end ? "replaylog:end;" : "replaylog:begin;";
  } else if (arrival.event && arrival.event->is_of_data()) {
    const bool is_write = arrival.event->kind == Event::Kind::change;
    reason = fmt::format("{}:{:x};", is_write ? "watch" : "awatch", arrival.event->address);
  } else if (arrival.event && breakpoints_.contains(arrival.event->address)) {
    reason = "swbreak:;";
  }
  return fmt::format("T{:02x}thread:{:x};{}", signal, stop.shown.thread, reason);
}

// The place is a node, "all", or a second.
Result<void> GdbServer::jump(const std::string& place) {
  const std::optional<NodeId> node = node_named(place);
  if (place == "all" || (node && *node >= 0 && *node < nodes_)) {
    if (navigator_.select(node ? std::vector{*node} : std::vector<NodeId>())) return {};
    return Error{fmt::format("{} does not run this program now", place)};
  }
  if (place.empty() || place.find_first_not_of("0123456789.") != std::string::npos) {
    return Error{fmt::format("expected a node from {} to {}, all, or a second, and not '{}'",
                             node_name(0), node_name(nodes_ - 1), printable(place))};
  }
  try {
    navigator_.go_to(parse_moment("the time", place));
  } catch (const UsageError& e) {
    return Error{e.what()};
  }
  return {};
}

std::string GdbServer::monitor(const std::string& command) {
  std::string_view place = command;
  if (consume(place, "go ")) {
    if (const Result<void> done = jump(std::string(place)); !done) say(done.error().message);
  } else if (command != "when") {
    say("The commands are: when, go NODE, go all, go SECONDS. Connect again after `go`.");
    return "OK";
  }
  say(place_of(navigator_.stop()));
  return "OK";
}

}  // namespace faultline::debug
