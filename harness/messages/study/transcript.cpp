#include "harness/messages/study/transcript.hpp"

namespace faultline::messages {

std::size_t Transcript::add(Write write) {
  constexpr std::size_t kBytesOfWrite = 200;
  bytes_ += write.bytes.size() + kBytesOfWrite;
  if (bytes_ > kMaxBytes) full_since_ = std::min(full_since_, write.at);
  if (full_since_ != kNever) return writes_.size();
  writes_.push_back(std::move(write));
  note({Event::Kind::read, writes_.size() - 1});
  return writes_.size() - 1;
}

void Transcript::note(Event event) {
  if (full_since_ == kNever) events_.push_back(event);
}

void Transcript::note_sent(std::size_t write, Time now) {
  note({Event::Kind::sent, write, now});
}

void Transcript::note_arrived(std::size_t write) {
  note({Event::Kind::arrived, write});
}

void Transcript::note_start(NodeId node) {
  note({Event::Kind::start, static_cast<std::size_t>(node)});
}

void Transcript::give_up(const std::string& problem, Time now) {
  if (problems_.empty() || now < problems_.back().second) problems_.emplace_back(problem, now);
}

void Transcript::decode(const Mapping& mapping) {
  const ProtoSchema* const schema = mapping.schema.get();
  for (; decoded_ < writes_.size(); ++decoded_) {
    Write& write = writes_[decoded_];
    const std::string bytes = std::exchange(write.bytes, {});
    if (bytes.empty()) continue;
    if (write.connection == 0) {
      write.messages = read_datagram(bytes, schema, mapping.header);
    } else {
      const auto known = conversations_.try_emplace(write.connection, schema, mapping.header).first;
      write.messages = known->second.read(write.side, bytes);
    }
  }
}

Replay Transcript::replay(const Mapping& mapping, const MakeCheck& make_check) {
  decode(mapping);
  Replay replay;
  ProtocolReader reader(mapping);
  GroupChecks checks(make_check);
  for (const auto& [problem, since] : problems_) reader.give_up(problem, since);
  std::map<std::uint64_t, OpenRequests> open;
  std::vector<std::size_t> first_seen{0};  // by write
  for (const auto& [kind, subject, at] : events_) {
    if (kind == Event::Kind::start) {
      checks.see_start(static_cast<NodeId>(subject));
    } else if (kind == Event::Kind::read) {
      const Write& write = writes_[subject];
      open.erase(0);
      for (const WireMessage& wire : write.messages) {
        for (auto& one :
             reader.read(wire, {{}, write.from, write.to, write.at}, open[write.connection])) {
          const WireMessage* const own = one.item ? one.item.get() : &wire;
          replay.seen.push_back({std::move(one), own, write.connection, write.side});
        }
      }
      first_seen.push_back(replay.seen.size());
    } else {
      const bool is_arrival = kind == Event::Kind::arrived;
      for (std::size_t i = first_seen[subject]; i < first_seen[subject + 1]; ++i) {
        const ReadPtr& message = replay.seen[i].message;
        if (!is_arrival) message->sent = at;
        is_arrival ? checks.see_arrived(message) : checks.see_sent(message);
        replay.steps.push_back({&replay.seen[i], is_arrival});
      }
    }
  }
  replay.kinds = reader.kinds();
  replay.report = checks.report();
  reader.complete(replay.report.tally);
  return replay;
}

}  // namespace faultline::messages
