#include "harness/search/shrink/step_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

using scenario::Step;
using scenario::Verb;

struct Note {
  const char* word;
  const char* meaning;
  bool (*applies)(const Step&);
};

constexpr std::array<Note, 8> kNotes{{
    {"writes", "sends that many writes",
     [](const Step& step) { return step.verb == Verb::writes; }},
    {"everywhere", "reads the latest keys through each node",
     [](const Step& step) {
       return step.verb == Verb::read && step.fields.size() == 1 && step.get("via") == Value("all");
     }},
    {"name", "gives a node a label for later steps",
     [](const Step& step) { return step.verb == Verb::name; }},
    {"trap", "waits until a node makes a call, injects a fault there, and plays its own steps",
     [](const Step& step) { return step.verb == Verb::trap; }},
    {"at", "names a system call and its file or peer, as in `sync log` or `send client`",
     [](const Step& step) { return step.verb.is_among({Verb::trap, Verb::strike}); }},
    {"fault", "hits the node at that call; `power-after` is a power failure just after it",
     [](const Step& step) { return step.has("at") && step.has("fault"); }},
    {"heal", "ends all faults, and starts the nodes that are down",
     [](const Step& step) { return step.verb == Verb::heal && step.fields.empty(); }},
    {"expect: any", "lets a step fail or time out; the answers that it gets are still checked",
     [](const Step& step) { return step.get("expect") == Value("any"); }},
}};

}  // namespace

std::string notes_on_steps(const std::string& yaml) {
  const auto read = scenario::read_scenario(yaml);
  if (!read) return "";
  const auto steps = all_steps(read->steps);
  std::string text;
  for (const Note& note : kNotes) {
    if (std::ranges::any_of(steps, [&note](const Step* step) { return note.applies(*step); }))
      text += fmt::format("# `{}` {}.\n", note.word, note.meaning);
  }
  return text.empty() ? text : text + "\n";
}

}  // namespace faultline
