// faultline list: what exists, from the registries, so that the reference cannot drift.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <optional>

#include "harness/cli/catalogue.hpp"
#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/report/content/report_json.hpp"

namespace faultline::cli {
namespace {

void print_plain(const Section& section) {
  fmt::print("{}\n", section.title);
  std::size_t width = 18;
  for (const Row& row : section.rows) width = std::max(width, row.name.size());
  for (const Row& row : section.rows) fmt::print("  {:<{}} {}\n", row.name, width, row.doc);
}

void print_markdown(const Section& section) {
  fmt::print("## {}\n\n| name | what it is |\n| --- | --- |\n", section.title);
  for (const Row& row : section.rows) fmt::print("| `{}` | {} |\n", row.name, row.doc);
  fmt::print("\n");
}

Json to_json(const Section& section) {
  Json rows = Json::array();
  for (const Row& row : section.rows) {
    Json entry{{"name", row.name}, {"doc", row.doc}};
    entry.update(row.fields);
    rows.push_back(std::move(entry));
  }
  return rows;
}

enum class Form { plain, markdown, json };

void list(const Command& program, const std::optional<std::string>& what, Form form) {
  std::vector<std::string> titles;
  Json all = Json::object();
  bool found = false;
  for (const Section& section : sections(program)) {
    titles.push_back(section.title);
    if (what && section.title != *what) continue;
    found = true;
    switch (form) {
      case Form::plain: print_plain(section); break;
      case Form::markdown: print_markdown(section); break;
      case Form::json: all[section.title] = to_json(section); break;
    }
  }
  if (!found) refuse("list", *what, fmt::format("one of {}", fmt::join(titles, ", ")));
  if (form == Form::json) fmt::print("{}\n", dump_line(all));
}

}  // namespace

void add_list_command(Command& program) {
  struct Options {
    std::optional<std::string> what;
    bool markdown = false;
    bool json = false;
  };
  auto options = std::make_shared<Options>();
  Command& command = program.add_command(
      "list", "List targets, workloads, faults, models, bugs, settings, scenarios and options");
  command.examples = {{"list workloads", "what clients can do, and what must hold"},
                      {"list bugs", "known bugs, to see them found"},
                      {"list options", "every option of every command"}};
  command.add_value(
      "what", options->what, "WHAT",
      "targets, environments, workloads, consistency, nemeses, models, bugs, settings, scenarios, "
      "steps or options (default: all)");
  command.add_flag("--markdown", options->markdown, "print Markdown tables");
  command.add_flag("--json", options->json, "print one line of JSON").group = kOutputOptions;
  command.run = [options, &program] {
    if (options->json && options->markdown) throw UsageError("--json excludes --markdown");
    const Form form = options->json ? Form::json : options->markdown ? Form::markdown : Form::plain;
    list(program, options->what, form);
    return 0;
  };
}

}  // namespace faultline::cli
