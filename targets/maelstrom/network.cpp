#include "targets/maelstrom/network.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline::maelstrom {
namespace {

constexpr std::size_t kMostComplaints = 20;

// Without faults nothing is lost, doubled or late, but for the latency.
constexpr sim::LinkBehaviour kPerfect{0, 0, 0, 0, 0, 0};

// The number behind the letter: "n3", "c17".
std::optional<std::int64_t> number_behind(char letter, std::string_view name) {
  if (name.size() < 2 || name.front() != letter) return std::nullopt;
  std::int64_t number = 0;
  const char* const end = name.data() + name.size();
  const auto read = std::from_chars(name.data() + 1, end, number);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return number;
}

std::string shown(std::string_view line) {
  constexpr std::size_t kMost = 200;
  return fmt::format("'{}{}'", printable(line.substr(0, kMost)), line.size() > kMost ? "..." : "");
}

}  // namespace

Network::Network(Clock& clock, const NetworkOptions& options, const Rng& rng)
    : clock_(clock),
      options_(options),
      rng_(rng.split("latency")),
      links_(options.nodes, kPerfect, rng.split("links")) {
  add_services(rng.split("services"));
  if (options.tap.mapping) tap_.emplace(options.tap);
}

void Network::note_start(NodeId node) {
  if (tap_) tap_->note_start(node);
}

std::optional<ProtocolReport> Network::protocol_report() {
  return tap_ ? tap_->report() : std::nullopt;
}

void Network::add_services(const Rng& rng) {
  services_ = make_services(rng);
  for (const NamedService& named : services_) {
    add(named.name, [this, name = named.name, service = named.service.get()](const Message& asked) {
      Json body = service->handle(asked.src, asked.body);
      if (asked.body.contains("msg_id")) body["in_reply_to"] = asked.body["msg_id"];
      send(make_message(name, asked.src, std::move(body)));
    });
  }
}

std::string Network::name_of(NodeId node) const {
  return fmt::format("n{}", node + options_.first_number);
}

std::vector<std::string> Network::names() const {
  std::vector<std::string> all;
  for (NodeId node = 0; node < options_.nodes; ++node) all.push_back(name_of(node));
  return all;
}

void Network::add(const std::string& name, Receive receive) {
  receivers_[name] = std::make_shared<const Receive>(std::move(receive));
}

// A client that is gone was there once: an answer to it comes too late, and is no mistake.
std::optional<Network::End> Network::end_named(std::string_view name) const {
  const auto service = std::ranges::find(services_, name, &NamedService::name);
  if (service != services_.end()) {
    const auto place = static_cast<NodeId>(options_.nodes + (service - services_.begin()));
    return End{End::Kind::service, place};
  }
  if (const auto client = number_behind('c', name); client && *client < next_client_) {
    return End{End::Kind::client, kClients};
  }
  const auto node = number_behind('n', name);
  if (!node || *node < options_.first_number || *node >= options_.first_number + options_.nodes) {
    return std::nullopt;
  }
  return End{End::Kind::node, static_cast<NodeId>(*node - options_.first_number)};
}

void Network::take_line(NodeId node, std::string_view line) {
  auto message = read_message(line);
  if (!message) {
    return complain(
        fmt::format("{} printed {}: {}", node_name(node), shown(line), message.error().message));
  }
  for (const std::string& name : {message->src, message->dest}) {
    if (end_named(name)) continue;
    const std::string nodes = options_.nodes == 1 ? "the only node is " + name_of(0)
                                                  : fmt::format("nodes are {} to {}", name_of(0),
                                                                name_of(options_.nodes - 1));
    return complain(fmt::format("{} printed {}: there is no {}; {}", node_name(node), shown(line),
                                printable(name), nodes));
  }
  send(std::move(*message));
}

void Network::complain(std::string what) {
  ++complained_;
  if (complaints_.size() < kMostComplaints) complaints_.push_back(std::move(what));
}

void Network::count_request(NodeId node, const Json& request, const std::optional<Message>& answer,
                            bool succeeded, const std::string& fault) {
  Requests& requests = requests_[type_of(request)];
  ++requests.sent;
  if (succeeded) ++requests.succeeded;
  if (fault.empty() || !answer) return;
  std::string what = fmt::format("{} was asked {} and printed {}: {}", node_name(node),
                                 brief(request), shown(answer->line), fault);
  if (requests.first_complaint.empty()) requests.first_complaint = what;
  complain(std::move(what));
}

Network::Count& Network::count_of(const Envelope& envelope) {
  const bool is_of_client =
      envelope.from.kind == End::Kind::client || envelope.to.kind == End::Kind::client;
  return is_of_client ? of_clients_ : of_servers_;
}

void Network::send(Message message) {
  const auto from = end_named(message.src);
  const auto to = end_named(message.dest);
  if (!from || !to) return;  // of our own messages: a node that is no node asked a service
  auto envelope = std::make_shared<Envelope>(Envelope{std::move(message), *from, *to});
  if (trace_) {
    constexpr std::size_t kRoomOfLabel = 200;  // enough for all fields of Raft's messages
    envelope->traced =
        trace_->sent(from->place, to->place, brief(envelope->message.body, kRoomOfLabel),
                     envelope->message.line);
  }
  if (tap_ && from->kind == End::Kind::node && to->kind == End::Kind::node)
    envelope->tapped =
        tap_->note_sent(from->place, to->place, envelope->message.body, clock_.now());
  ++count_of(*envelope).sent;
  const std::vector<Duration> after = delays(*envelope);
  if (after.empty()) return lose(*envelope, "the network lost it");
  for (const Duration delay : after) {
    if (delay == 0) {
      deliver(*envelope);
      continue;
    }
    clock_.call_at(arrival(delay), [weak = weak_from_this(), envelope] {
      if (const auto network = weak.lock()) network->deliver(*envelope);
    });
  }
}

// Messages that arrive within a hundredth of the mean latency arrive together: a node that sends to
// 24 others then wakes the controller once, and not 24 times.
Time Network::arrival(Duration delay) const {
  const Duration step = std::clamp<Duration>(options_.latency.mean / 100, 1, kMillisecond);
  return (clock_.now() + delay + step - 1) / step * step;
}

std::vector<Duration> Network::delays(const Envelope& envelope) {
  const auto& [message, from, to, traced, tapped] = envelope;
  const std::size_t bytes = message.line.size();
  if (from.kind == End::Kind::client || to.kind == End::Kind::client) {
    if (!has_link(envelope)) return {0};
    const auto delay = links_.client_delay(from.place, to.place, clock_.now(), bytes);
    return delay ? std::vector{*delay} : std::vector<Duration>();
  }
  if (from.kind == End::Kind::service || to.kind == End::Kind::service) {
    return {options_.latency.draw(rng_)};
  }
  std::vector<Duration> all;
  for (const Duration delay : links_.delays(from.place, to.place, clock_.now(), bytes)) {
    all.push_back(delay + options_.latency.draw(rng_));
  }
  return all;
}

bool Network::has_link(const Envelope& envelope) {
  const auto& [message, from, to, traced, tapped] = envelope;
  if (from.kind == End::Kind::service || to.kind == End::Kind::service) return false;
  const bool is_of_client = from.kind == End::Kind::client || to.kind == End::Kind::client;
  return !is_of_client || !is_setup(message);
}

void Network::deliver(const Envelope& envelope) {
  const auto& [message, from, to, traced, tapped] = envelope;
  if (has_link(envelope) && links_.is_cut(from.place, to.place))
    return lose(envelope, "the link is cut");
  const auto found = receivers_.find(message.dest);
  if (found == receivers_.end()) return lose(envelope, "the receiver is gone");
  if (trace_) trace_->arrived(traced);
  if (tapped) tap_->note_arrived(tapped);
  ++count_of(envelope).received;
  const auto receive = found->second;  // which may remove itself
  (*receive)(message);
}

void Network::lose(const Envelope& envelope, std::string_view why) {
  if (trace_) trace_->lost(envelope.traced, why);
}

Result<void> Network::keep_in(const std::string& directory) {
  directory_ = directory;
  std::vector<std::string> names;
  for (const NamedService& service : services_) names.push_back(service.name);
  auto trace = sim::Trace::create(directory + "/" + sim::kTraceFile, clock_, options_.nodes, names);
  if (!trace) return trace.error();
  trace_ = std::move(*trace);
  return {};
}

Result<void> Network::finish() {
  if (directory_.empty()) return {};
  const auto told = [](const Count& count) {
    return Json{{"sent", count.sent}, {"received", count.received}};
  };
  const std::string path = directory_ + "/" + kMessagesFile;
  Json requests = Json::object();
  for (const auto& [type, its] : requests_) {
    requests[type] = {
        {"sent", its.sent}, {"succeeded", its.succeeded}, {"complaint", its.first_complaint}};
  }
  std::ofstream file(path, std::ios::trunc);
  file << Json{{"clients", told(of_clients_)},
               {"servers", told(of_servers_)},
               {"requests", requests},
               {"complaints", complaints_},
               {"complained", complained_}}
              .dump()
       << '\n';
  file.flush();
  if (!file) return Error{path + ": cannot be written"};
  return trace_->finish();
}

}  // namespace faultline::maelstrom
