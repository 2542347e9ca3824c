#include "harness/cli/completion_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "harness/cli/catalogue.hpp"
#include "harness/planning/maelstrom_plans.hpp"

namespace faultline::cli {
namespace {

struct Values {
  std::string_view option;
  std::string_view set;  // a section of the catalogue, or one of those below
  bool several = false;
};
constexpr std::array kValues{
    Values{"--target", "targets"},
    Values{"--targets", "targets", true},
    Values{"--env", "environments"},
    Values{"--workload", "workloads"},
    Values{"--model", "models"},
    Values{"--workloads", "workloads", true},
    Values{"--set", "settings"},
    Values{"--nemesis", "nemeses", true},
    Values{"--bug", "bugs", true},
    Values{"--nemeses", "nemeses", true},
    Values{"--bugs", "bugs", true},
    Values{"shell", "shells"},
    Values{"--consistency", "consistency"},
    Values{"--consistency-models", "consistency"},
};
constexpr std::string_view kPaths[] = {"FILE", "DIR", "OUT"};

// Targets may have a name in common.
void add_word(std::string text, const std::string& doc, std::vector<Word>& words) {
  const auto same = std::ranges::find(words, text, &Word::text);
  if (same == words.end()) {
    words.push_back({std::move(text), doc});
  } else {
    same->doc += "; " + doc;
  }
}

// A bug or a setting says whose it is, and is told without its sources.
std::string short_doc(const Row& row) {
  if (!row.fields.contains("target")) return row.doc;
  return fmt::format("{}: {}", row.fields.at("target").get<std::string>(),
                     row.fields.at("doc").get<std::string>());
}

void add_words(const Row& row, std::vector<Word>& words) {
  if (!row.fields.contains("values")) {
    add_word(row.name, short_doc(row), words);
    return;
  }
  for (const Json& value : row.fields.at("values")) {
    add_word(
        fmt::format("{}={}", row.fields.at("name").get<std::string>(), value.get<std::string>()),
        short_doc(row), words);
  }
}

void add_commands(const Command& above, const std::string& prefix,
                  std::vector<TypedCommand>& commands) {
  for (const Command& command : above.commands) {
    if (command.is_internal()) continue;
    commands.push_back({prefix + command.name, &command});
    add_commands(command, prefix + command.name + " ", commands);
  }
}

}  // namespace

std::vector<TypedCommand> typed_commands(const Command& program) {
  std::vector<TypedCommand> commands;
  add_commands(program, "", commands);
  return commands;
}

std::vector<WordSet> word_sets(const Command& program) {
  std::vector<WordSet> sets;
  WordSet titles{"sections", {}};
  for (const Section& section : sections(program)) {
    titles.words.push_back({section.title, ""});
    if (section.title == "options") continue;  // they belong to their commands
    WordSet& set = sets.emplace_back(WordSet{section.title, {}});
    for (const Row& row : section.rows) add_words(row, set.words);
  }
  sets.push_back(std::move(titles));
  sets.push_back({"shells", {{"bash", ""}, {"zsh", ""}, {"fish", ""}}});
  sets.push_back({"formats", {{"jsonl", "Faultline's"}, {"edn", "Jepsen's"}}});
  WordSet& maelstrom = sets.emplace_back(WordSet{"maelstrom", {}});
  for (const MaelstromWorkload& workload : maelstrom_workloads()) {
    maelstrom.words.push_back({std::string(workload.name), ""});
  }
  return sets;
}

Expected expected_value(const Option& option) {
  if (option.value_name == "FORMAT") return {.set = "formats"};
  if (option.value_name == "WHAT") return {.set = "sections"};
  if (option.value_name == "WORKLOAD") return {.set = "maelstrom"};
  const auto* const found = std::ranges::find(kValues, option.name, &Values::option);
  if (found != kValues.end()) return {.set = std::string(found->set), .several = found->several};
  return {.set = {},
          .path = option.is_positional() ||
                  std::ranges::find(kPaths, option.value_name) != std::end(kPaths)};
}

}  // namespace faultline::cli
