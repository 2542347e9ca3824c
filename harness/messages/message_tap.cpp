#include "harness/messages/message_tap.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/messages/study/second_reading.hpp"
#include "harness/messages/wire/fields_text.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxTraceText = 400;
constexpr std::size_t kMaxWaitingEvents = 30'000;

// Heartbeats and refusals are other points than entries and acknowledgements, which are rarer. No
// name begins with another one, since a pattern matches all names that begin with it.
std::string point_of_message(const SentMessage& message) {
  std::string point(name_of(message.kind));
  const SentMessage& subject = message.request ? *message.request : message;
  const bool may_carry = subject.kind == MessageKind::append || subject.kind == MessageKind::accept;
  if (is_reply(message.kind) && !message.is_ok) return point + " no";
  if (may_carry) return point + (subject.entries.empty() ? " empty" : " entries");
  return is_reply(message.kind) ? point + " yes" : point;
}

// Returns how many brackets are open at most. The parser and the digests of fields recurse.
int nesting_of(std::string_view line) {
  int depth = 0;
  int deepest = 0;
  for (const char c : line) {
    depth += c == '[' || c == '{' ? 1 : (c == ']' || c == '}') && depth > 0 ? -1 : 0;
    deepest = std::max(deepest, depth);
  }
  return deepest;
}

}  // namespace

Json parse_neutral(std::string_view line) {
  constexpr int kMaxNesting = 200;
  if (nesting_of(line) > kMaxNesting) return Json::value_t::discarded;
  return Json::parse(line, nullptr, false);
}

MessageTap::MessageTap(Setup setup, Decode decode)
    : setup_(std::move(setup)), decode_(std::move(decode)) {
  if (setup_.mapping) reader_.emplace(*setup_.mapping);
  if (!setup_.mapping || !setup_.make_check) return;
  checks_.emplace(setup_.make_check);
  if (!setup_.mapping->is_library && !setup_.mapping->is_neutral()) transcript_.emplace();
}

ConnectionPtr MessageTap::connect(NodeId one, NodeId other) {
  const bool is_between_nodes = is_node(one) && is_node(other);
  if (one == other || (!is_between_nodes && !setup_.makes_texts)) return nullptr;
  if (!is_between_nodes) return std::make_shared<TappedConnection>(0, setup_.mapping.get());
  auto connection = std::make_shared<TappedConnection>(++connections_, setup_.mapping.get());
  if (!checks_ || setup_.mapping->is_neutral()) return connection;
  if (watched_.size() > max_watched_) note_unread(false);
  watched_.push_back(connection);
  return connection;
}

WritePtr MessageTap::foresee(const Route& route, std::string_view bytes, std::size_t earlier,
                             Time now) {
  if (!route.connection || !is_node(route.from) || !is_node(route.to)) return nullptr;
  auto& foreseen = route.connection->foreseen;
  if (earlier >= foreseen.size())
    foreseen.push_back({std::string(bytes), read_anew(route, bytes, now)});
  return foreseen[std::min(earlier, foreseen.size() - 1)].write;
}

WritePtr MessageTap::read(const Route& route, std::string_view bytes, Time now) {
  const bool is_between_nodes = is_node(route.from) && is_node(route.to);
  if (route.from == route.to || (!is_between_nodes && !setup_.makes_texts)) return nullptr;
  if (!route.connection || route.connection->foreseen.empty()) return read_anew(route, bytes, now);
  auto& foreseen = route.connection->foreseen;
  if (foreseen.front().write->from != route.from) return read_anew(route, bytes, now);
  const TappedConnection::Foreseen first = std::move(foreseen.front());
  foreseen.pop_front();
  if (first.bytes == bytes) return first.write;
  give_up("a node has sent other bytes than it was about to", now);
  return nullptr;
}

WritePtr MessageTap::read_anew(const Route& route, std::string_view bytes, Time now) {
  auto write = std::make_shared<TappedWrite>(TappedWrite{route.from, route.to});
  TappedConnection* const connection = route.connection.get();
  const bool is_between_nodes = is_node(route.from) && is_node(route.to);
  write->is_between_nodes = is_between_nodes;
  if (is_between_nodes && has_decoder()) {
    lines_.push_back(fmt::format(R"({{"connection":{},"from":"{}","to":"{}","bytes":"{}"}})",
                                 connection == nullptr ? 0 : connection->number,
                                 node_name(route.from), node_name(route.to), base64_encode(bytes)));
    note({Event::Kind::read, write, now});
    if (setup_.makes_texts || waiting_.size() >= kMaxWaitingEvents) catch_up();
    return write;
  }
  OpenRequests of_datagram;
  OpenRequests* const open = !is_between_nodes || !reader_ || reads_logs() ? nullptr
                             : connection != nullptr                       ? &connection->open
                                                                           : &of_datagram;
  const Mapping* const mapping = setup_.mapping.get();
  const std::vector<WireMessage> all =
      connection != nullptr ? connection->conversation.read(route.side, bytes)
      : mapping != nullptr  ? read_datagram(bytes, mapping->schema.get(), mapping->header)
                            : read_datagram(bytes);
  for (const WireMessage& wire : all) add(wire, open, now, *write);
  if (open == nullptr) return write;
  if (transcript_) {
    write->number = transcript_->add({connection == nullptr ? 0 : connection->number, route.side,
                                      route.from, route.to, now, std::string(bytes)});
  }
  if (connection == nullptr) return write;
  std::optional<SentMessage>& waiting = connection->waiting.at(index_of(route.side));
  if (!waiting || !all.empty()) waiting = {{}, route.from, route.to, now};
  connection->has_messages |= !all.empty();
  return write;
}

// A kill may cut off the first message of a connection, but hardly that of many.
void MessageTap::note_unread(bool is_final) {
  constexpr int kMinMute = 4;
  std::erase_if(watched_, [&](const ConnectionPtr& connection) {
    const bool has_ended = connection.use_count() == 1;
    for (const Side side : {Side::opener, Side::acceptor}) {
      if (!(has_ended || is_final) || !connection->conversation.has_leftover(side)) continue;
      std::string why = connection->conversation.unread(side);
      if (why.empty() && has_ended && !connection->has_messages && ++mute_connections_ >= kMinMute)
        why = "several connections have ended without a whole message";
      if (!why.empty()) note_undecoded(*connection, side, std::move(why));
    }
    return has_ended;
  });
  max_watched_ = 2 * watched_.size() + 16;
}

void MessageTap::note_undecoded(TappedConnection& connection, Side side, std::string problem) {
  const auto way = std::exchange(connection.waiting.at(index_of(side)), std::nullopt);
  if (!way) return;
  const WireMessage wire{.problem = std::move(problem)};
  reader_->read(wire, *way, connection.open);
  if (transcript_)
    transcript_->add({connection.number, side, way->from, way->to, way->sent, "", {wire}});
}

// `open` is null if the message cannot be of the protocol.
void MessageTap::add(const WireMessage& wire, OpenRequests* open, Time now, TappedWrite& write) {
  std::vector<ProtocolReader::Reading> readings(open == nullptr ? 1 : 0);
  if (open != nullptr) readings = reader_->read(wire, {{}, write.from, write.to, now}, *open);
  for (auto& [message, label, item, is_mapped] : readings) {
    const WireMessage& own = item ? *item : wire;
    const std::string name = label.empty() ? wire_name(own) : label;
    if (!name.empty()) write.kinds.push_back(name);
    if (std::string on_wire = label.empty() ? "" : wire_name(own); !on_wire.empty())
      write.kinds.push_back(std::move(on_wire));
    std::string text;
    if (message && message->kind != MessageKind::other) {
      // Searching from the end keeps this linear in a write with many messages.
      const auto is_of_protocol = [](const ReadPtr& one) {
        return one->kind != MessageKind::other;
      };
      if (std::none_of(write.messages.rbegin(), write.messages.rend(), is_of_protocol))
        write.point = point_of_message(*message);
      add_kinds(*message, write.kinds);
      write.kinds.push_back(selectable_fields(*message));
      if (setup_.makes_texts) text = message->text(setup_.mapping->protocol);
      if (setup_.makes_texts && !message->group.empty()) text += ", group " + message->group;
    }
    if (message) write.messages.push_back(std::move(message));
    if (write.point.empty()) write.point = name;
    if (setup_.makes_texts && text.empty() && own.problem.empty()) {
      const std::string fields = own.fields.empty() ? "" : fields_text(own.fields, kMaxTraceText);
      text.append(name).append(name.empty() || fields.empty() ? "" : " ").append(fields);
    }
    if (!text.empty() && write.text.size() <= kMaxTraceText)
      write.text += (write.text.empty() ? "" : "; ") + text;
  }
}

void MessageTap::add_neutral(const Json& fields, Time now, TappedWrite& write) {
  constexpr std::size_t kMaxKind = 60;
  WireMessage wire{.fields = fields};
  if (const auto kind = fields.find("kind"); kind != fields.end() && kind->is_string()) {
    wire.kind = printable(kind->get<std::string>().substr(0, kMaxKind));
    std::ranges::replace(wire.kind, ' ', '-');
  } else {
    wire.problem = "it is not an object with a kind: " + fields_text(fields, 100);
  }
  OpenRequests none{.has_protocol = true};
  add(wire, &none, now, write);
  write.point.clear();  // It is not known in time.
}

void MessageTap::note_sent(const WritePtr& write, Time now) {
  if (write) note({Event::Kind::sent, write, now});
}

void MessageTap::note_arrived(const WritePtr& write) {
  if (write) note({Event::Kind::arrived, write});
}

void MessageTap::note_start(NodeId node) {
  if (is_node(node)) note({.kind = Event::Kind::start, .node = node});
}

// The message counts as having arrived at once. Every rule allows more for that, and none less.
void MessageTap::note_printed(NodeId from, NodeId to, const Json& message, Time now) {
  if (!is_node(from) || !is_node(to) || from == to) return;
  const auto write = std::make_shared<TappedWrite>(TappedWrite{from, to});
  add_neutral(message, now, *write);
  note_sent(write, now);
  note_arrived(write);
}

void MessageTap::give_up(const std::string& problem, Time now) {
  if (reader_) reader_->give_up(problem, now);
  if (transcript_) transcript_->give_up(problem, now);
}

void MessageTap::note(Event event) {
  if (has_decoder()) return waiting_.push_back(std::move(event));
  tell_check(event);
}

void MessageTap::tell_check(const Event& event) {
  if (event.kind == Event::Kind::read) return;
  if (event.kind == Event::Kind::start) {
    shown_.see_start(event.node);
    if (checks_) checks_->see_start(event.node);
    if (transcript_) transcript_->note_start(event.node);
    return;
  }
  const bool is_sent = event.kind == Event::Kind::sent;
  if (const auto number = event.write->number)
    is_sent ? transcript_->note_sent(*number, event.at) : transcript_->note_arrived(*number);
  for (const ReadPtr& message : event.write->messages) {
    if (is_sent) message->sent = event.at;
    if (!shown_group_ && message->kind != MessageKind::other) shown_group_ = message->group;
    if (is_sent && message->group == shown_group_) shown_.see_sent(*message);
    if (checks_) is_sent ? checks_->see_sent(message) : checks_->see_arrived(message);
  }
}

void MessageTap::catch_up() {
  Result<std::string> answers;
  if (answered_ < lines_.size() && !has_decoder_failed_) answers = decode_(lines_, answered_);
  answered_ = lines_.size();
  std::istringstream lines(answers ? *answers : "");
  for (const Event& event : std::exchange(waiting_, {})) {
    std::string line;
    if (event.kind == Event::Kind::read && !has_decoder_failed_) {
      const Json messages = parse_neutral(std::getline(lines, line) ? line : "");
      has_decoder_failed_ = !messages.is_array();
      if (has_decoder_failed_) {
        give_up(answers ? "the decoder has printed a line that is not a list in JSON: " +
                              printable(line.substr(0, 100))
                        : answers.error().message,
                event.at);
      } else {
        for (const Json& message : messages) add_neutral(message, event.at, *event.write);
      }
    }
    tell_check(event);
  }
}

std::optional<Leader> MessageTap::leader() {
  catch_up();
  return shown_.leader();
}

std::optional<ProtocolReport> MessageTap::report(bool is_interim) {
  if (!checks_) return std::nullopt;
  catch_up();
  if (!is_interim) note_unread(true);
  ProtocolReport report = checks_->report();
  reader_->complete(report.tally);
  if (!transcript_) return report;
  const std::size_t breaches = report.breaches.size();
  if (is_interim && breaches == weighed_) {
    report.breaches = breaches_;
    return report;
  }
  if (breaches > 0 || !report.tally.voters.quorums.empty() || !report.tally.problem.empty() ||
      reader_->is_unsure() || setup_.mapping->is_on_trial)
    report = read_again(*transcript_, *setup_.mapping, setup_.make_check, report);
  weighed_ = breaches;
  breaches_ = report.breaches;
  return report;
}

}  // namespace faultline::messages
