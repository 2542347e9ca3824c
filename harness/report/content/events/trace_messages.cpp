#include "harness/report/content/events/trace_messages.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <stdexcept>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Takes `before` and the number that follows it from the front of the text.
std::optional<std::int64_t> take_number(std::string_view& text, std::string_view before) {
  if (!text.starts_with(before)) return std::nullopt;
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data() + before.size(), text.end(), number);
  if (read.ec != std::errc()) return std::nullopt;
  text = {read.ptr, text.end()};
  return number;
}

// The bytes of a real program have no backslash of their own: the trace has it as \x5c.
std::string in_one_line(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    const char* const escape = c == '\n' ? "\\n" : c == '\r' ? "\\r" : c == '\t' ? "\\t" : nullptr;
    escape != nullptr ? text += escape : text += c;
  }
  return printable(text);
}

// Its methods throw a nlohmann::json::exception or std::out_of_range if a line is not as expected.
class MessageReader {
 public:
  MessageReader(const EventWindow& window, const EventTest& keep) : window_(window), keep_(keep) {}

  void read_header(const Line& line) {
    constexpr int kMaxNodes = 10'000;
    const Json header = Json::parse(line.text);
    const int nodes = header.at("nodes");
    if (header.at("faultline-trace") != 1 || nodes > kMaxNodes) throw std::out_of_range("header");
    for (NodeId node = 0; node < nodes; ++node) read_.names.push_back(node_name(node));
    for (const std::string name : header.value("services", Json::array())) {
      read_.names.push_back(printable(name));
    }
    read_.names.push_back(node_name(kClients));
  }

  void read_event(const Line& line) {
    std::string_view rest = line.text;
    const std::optional<Time> at = take_number(rest, R"({"at":)");
    if (!at) throw std::out_of_range("time");
    if (window_.contains(*at)) read_.instants.push_back(*at);
    if (const auto sent = take_number(rest, R"(,"sent":)")) {
      if (*at > window_.to) return;
      Known& known = known_[*sent] = {line, *at};
      if (window_.contains(*at)) parse(known);
    } else if (const auto arrived = take_number(rest, R"(,"arrived":)")) {
      end(*arrived, *at, line, true);
    } else if (const auto lost = take_number(rest, R"(,"lost":)")) {
      end(*lost, *at, line, false);
    }
  }

  TraceMessages finish() && {
    for (auto& [id, known] : known_) {
      if (known.message && is_wanted(*known.message)) {
        read_.messages.push_back(std::move(*known.message));
      }
      known.message.reset();
    }
    std::ranges::sort(read_.messages, {}, &RunEvent::sent_line);
    std::ranges::sort(read_.instants);
    return std::move(read_);
  }

 private:
  struct Known {
    Line line;
    Time sent = 0;
    std::unique_ptr<RunEvent> message = {};  // null as long as it is outside of the window
    std::optional<Line> loss = {};
  };

  bool is_wanted(const RunEvent& message) const { return !keep_ || keep_(message); }

  // The first arrival counts, and without one the first loss. TCP sends a lost message again.
  void end(std::int64_t id, Time at, const Line& line, bool has_arrived) {
    const auto found = known_.find(id);
    if (found == known_.end()) return;
    Known& known = found->second;
    if (!has_arrived && known.loss) return;
    if (!has_arrived) known.loss = line;
    if (!known.message && !window_.contains(at)) {
      if (has_arrived) known_.erase(found);
      return;
    }
    RunEvent& message = known.message ? *known.message : parse(known);
    if (message.copies == 0) {
      message.ended = at;
      message.ended_line = line.number;
      message.lost = known.loss ? printable(text_in(Json::parse(known.loss->text), "why")) : "";
      if (has_arrived) message.delayed = std::exchange(message.lost, {});
    }
    if (!has_arrived) return;
    ++message.copies;
    // Its fate is settled, so a search of a long trace needs memory only for what it finds.
    if (!is_wanted(message)) known_.erase(found);
  }

  RunEvent& parse(Known& known) const {
    const Json line = Json::parse(known.line.text);
    RunEvent message{.at = known.sent,
                     .from = name_of(line.at("from")),
                     .to = name_of(line.at("to")),
                     .text = printable(text_in(line, "text")),
                     .sent_line = known.line.number};
    if (const auto whole = line.find("message"); whole != line.end()) {
      message.content =
          whole->is_string() ? in_one_line(text_in(line, "message")) : printable(whole->dump());
    }
    known.message = std::make_unique<RunEvent>(std::move(message));
    return *known.message;
  }

  static const std::string& text_in(const Json& line, const char* name) {
    return line.at(name).get_ref<const std::string&>();
  }

  const std::string& name_of(NodeId node) const {
    return node == kClients ? read_.names.back() : read_.names.at(static_cast<std::size_t>(node));
  }

  const EventWindow window_;
  const EventTest& keep_;
  TraceMessages read_;
  std::unordered_map<std::int64_t, Known> known_;  // by the message's number
};

}  // namespace

Result<TraceMessages> read_messages(const Source& trace, const EventWindow& window,
                                    const EventTest& keep) {
  MessageReader reader(window, keep);
  Lines lines(trace.text());
  Line line;
  if (!lines.next(line)) return trace.error(0, "expected a trace, but it is empty");
  try {
    reader.read_header(line);
    // A run that was killed may have left half a line.
    while (lines.next(line) && line.terminated) reader.read_event(line);
    TraceMessages read = std::move(reader).finish();
    read.is_torn = !trace.text().ends_with('\n');
    return read;
  } catch (const Json::exception&) {
    return trace.error(line.offset, "expected a line of a trace: " + excerpt(line.text));
  } catch (const std::out_of_range&) {
    return trace.error(line.offset, "expected a line of a trace: " + excerpt(line.text));
  }
}

std::string answering_node(const Source& trace, Duration time_to_read, Time invoked,
                           Time completed) {
  const std::string clients = node_name(kClients);
  const auto has_answered = [&](const RunEvent& one) {
    return one.to == clients && one.at >= invoked && one.copies > 0 && one.ended <= completed;
  };
  const Result<TraceMessages> read = read_messages(trace, {invoked, completed}, has_answered);
  std::set<std::string> all;
  std::set<std::string> last;
  for (std::size_t i = 0; read && i < read->messages.size(); ++i) {
    all.insert(read->messages[i].from);
    if (read->messages[i].ended >= completed - time_to_read) last.insert(read->messages[i].from);
  }
  const std::set<std::string>& nodes = last.empty() ? all : last;
  return nodes.size() == 1 ? *nodes.begin() : "";
}

}  // namespace faultline
