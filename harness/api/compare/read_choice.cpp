#include "harness/api/compare/read_choice.hpp"

#include <algorithm>
#include <set>

#include "harness/api/draw/arguments.hpp"
#include "harness/api/names.hpp"

namespace faultline::api {

void ReadChoice::see(const Request& read) {
  constexpr std::size_t kMaxOfClients = 8;
  if (of_clients_.size() == kMaxOfClients) of_clients_.erase(of_clients_.begin());
  of_clients_.push_back(read);
}

std::vector<Request> ReadChoice::choose(const Memory& memory,
                                        const LabelledAnswers& answers) const {
  constexpr std::size_t kMaxOfCall = 8;
  std::vector<Request> reads;
  std::set<std::string> seen;
  const auto add = [&](const Request& read) {
    const Call& call = *read.call;
    if (call.may_wait || covers_field(api_.noise.varies, call.name + " ")) return;
    if (seen.insert(call.name + json_text(read.arguments)).second) reads.push_back(read);
  };
  // A few calls leave few things to read.
  const std::size_t draws = std::min<std::size_t>(4 + memory.exchanges().size() / 2, 24);
  for (const Call& call : api_.calls) {
    if (!call.is_read) continue;
    Rng rng = Rng(memory.exchanges().size()).split(call.name);
    const std::size_t end = reads.size() + kMaxOfCall;
    for (std::size_t i = 0; i < draws && reads.size() < end; ++i) {
      const Optionals optionals = i % 8 == 3 ? Optionals::some : Optionals::none;
      const Json drawn = draw_arguments(api_, call, memory, rng, optionals);
      if (const auto arguments = resolved(drawn, answers)) add({&call, *arguments, drawn});
    }
  }
  std::ranges::for_each(of_clients_, add);
  return reads;
}

}  // namespace faultline::api
