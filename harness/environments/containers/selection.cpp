#include "harness/environments/containers/selection.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"

namespace faultline::containers {
namespace {

constexpr std::chrono::seconds kToolPatience(30);

std::string trimmed(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  return text;
}

// One that does not run beside others that do may be a node that failed, or no node but a job that
// has done its work: only the user knows.
Result<std::vector<Container>> all_nodes(std::vector<Container> containers) {
  std::erase_if(containers,
                [](const Container& each) { return each.is_one_off || !each.copy_of.empty(); });
  const auto down = std::ranges::find(containers, false, &Container::running);
  if (down == containers.end() || std::ranges::none_of(containers, &Container::running)) {
    return containers;
  }
  std::vector<std::string> up;
  for (const Container& each : containers) {
    if (each.running) up.push_back(each.service.empty() ? each.name : each.service);
  }
  return Error{
      fmt::format("{} is not running (it exited with status {}): start it; or, if it is not a "
                  "node, name those that are: --containers {}",
                  down->name, down->exit_code, fmt::join(up, ","))};
}

Result<std::vector<Container>> of_compose(const std::string& tool, const std::string& file) {
  std::error_code error;
  const std::string path = std::filesystem::canonical(file, error).string();
  if (error) return Error{fmt::format("--compose {}: {}", file, error.message())};
  auto all = labelled(tool, "com.docker.compose.project");
  if (!all) return all;
  std::erase_if(*all, [&](const Container& each) {
    return std::ranges::none_of(each.compose_files, [&](const std::string& one) {
      std::error_code ignored;
      return one == path || std::filesystem::equivalent(one, path, ignored);
    });
  });
  sort_by_name(*all);
  if (all->empty()) {
    return Error{fmt::format(
        "--compose {0}: {1} has no containers for this file; start them: {1} compose -f {0} up -d",
        file, tool)};
  }
  return all;
}

Result<std::vector<Container>> find_with(const std::string& tool, const Selection& selection) {
  if (!selection.compose.empty()) {
    auto all = of_compose(tool, selection.compose);
    if (!all) return all;
    if (!selection.names.empty()) all = choose(*all, selection.names);
    if (!all) return all;
    const char* const project = std::getenv("COMPOSE_PROJECT_NAME");
    all = of_one_project(std::move(*all), project == nullptr ? "" : project);
    if (!all) {
      return Error{fmt::format("--compose {}: {}", selection.compose, all.error().message)};
    }
    return selection.names.empty() ? all_nodes(std::move(*all)) : all;
  }
  const bool is_label =
      selection.names.size() == 1 && selection.names.front().find('=') != std::string::npos;
  if (is_label) {
    auto all = labelled(tool, selection.names.front());
    if (!all) return all;
    sort_by_name(*all);
    if (!all->empty()) return all_nodes(std::move(*all));
    return Error{fmt::format("--containers {}: {} has no container with that label",
                             selection.names.front(), tool)};
  }
  std::vector<Container> chosen;
  for (const std::string& name : selection.names) {
    const auto found = inspect(tool, {name});
    if (!found) return found.error();
    if (found->empty()) {
      return Error{fmt::format("--containers {}: {} has no container of that name; see: {} ps -a",
                               name, tool, tool)};
    }
    chosen.push_back(found->front());
  }
  return chosen;
}

Result<Found> without_twins(Found found) {
  std::set<std::string> ids;
  for (const Container& each : found.containers) {
    if (ids.insert(each.id).second) continue;
    return Error{fmt::format("--containers: {} is named twice", each.name)};
  }
  return found;
}

}  // namespace

Result<std::vector<Container>> of_one_project(std::vector<Container> all,
                                              const std::string& project) {
  std::set<std::string> known;
  std::set<std::string> up;
  for (const Container& each : all) {
    known.insert(each.project);
    if (each.running) up.insert(each.project);
  }
  if (known.size() < 2) return all;
  const bool is_named = known.contains(project);
  if (!is_named && up.size() != 1) {
    return Error{
        fmt::format("several projects were started from it ({}): name one by the environment "
                    "variable COMPOSE_PROJECT_NAME, as for docker compose",
                    fmt::join(known, ", "))};
  }
  const std::string chosen = is_named ? project : *up.begin();
  std::erase_if(all, [&](const Container& each) { return each.project != chosen; });
  return all;
}

// An id may begin with what is another's name.
Result<std::vector<Container>> choose(const std::vector<Container>& all,
                                      const std::vector<std::string>& names) {
  std::vector<Container> chosen;
  for (const std::string& name : names) {
    const std::size_t before = chosen.size();
    std::ranges::copy_if(all, std::back_inserter(chosen), [&](const Container& each) {
      return each.name == name || each.service == name;
    });
    if (chosen.size() > before) continue;
    std::ranges::copy_if(all, std::back_inserter(chosen),
                         [&](const Container& each) { return each.id.starts_with(name); });
    if (chosen.size() > before) continue;
    std::vector<std::string> there;
    for (const Container& each : all) there.push_back(each.service);
    return Error{fmt::format("--containers {}: there is no such service; there are: {}", name,
                             fmt::join(there, ", "))};
  }
  return chosen;
}

Result<std::string> ask(const std::string& tool, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), tool);
  const auto run = local::run_program(arguments, kToolPatience);
  if (!run) return run.error();
  if (run->code != 0) return Error{trimmed(run->output)};
  return {boost::system::in_place_value, run->output};
}

Result<std::string> image_id(const std::string& tool, const std::string& image) {
  const auto said = ask(tool, {"image", "inspect", "--format", "{{.Id}}", "--", image});
  if (said) {
    const std::string id = trimmed(*said);
    return {boost::system::in_place_value, id.substr(id.find_last_of(":\n") + 1)};
  }
  const std::string& why = said.error().message;
  if (why.find("o such image") == std::string::npos) {
    return Error{fmt::format("the image {}: {}", image, why.substr(why.rfind('\n') + 1))};
  }
  return Error{fmt::format("{0} has no image {1}; build it, or: {0} pull {1}", tool, image)};
}

Result<std::vector<Container>> labelled(const std::string& tool, const std::string& label) {
  const auto said =
      ask(tool, {"ps", "--all", "--quiet", "--no-trunc", "--filter", "label=" + label});
  if (!said) return said.error();
  std::vector<std::string> ids;
  std::istringstream lines(*said);
  for (std::string line; std::getline(lines, line);) ids.push_back(line);
  if (ids.empty()) return std::vector<Container>();
  return inspect(tool, ids);
}

Result<std::vector<Container>> inspect(const std::string& tool,
                                       const std::vector<std::string>& ids) {
  std::vector<std::string> argv = {tool, "inspect", "--type", "container", "--"};
  argv.insert(argv.end(), ids.begin(), ids.end());
  const auto run = local::run_program(argv, kToolPatience);
  if (!run) return run.error();
  // It says of each that is missing that there is none, and has the others all the same.
  const std::size_t end = run->output.rfind("\n]");
  const bool lacks_some = run->output.find("o such ") != std::string::npos;
  if (run->code != 0 && !lacks_some) return Error{trimmed(run->output)};
  return parse_containers(end == std::string::npos ? "[]" : run->output.substr(0, end + 2));
}

Result<Found> find_containers(const Selection& selection) {
  constexpr std::array kTools{"docker", "podman"};
  std::string reason = "there is neither docker nor podman here (in PATH); install one";
  bool is_first = true;
  for (const char* tool : kTools) {
    if (local::find_program(tool).empty()) continue;
    auto found = find_with(tool, selection);
    if (found) return without_twins({tool, std::move(*found)});
    if (std::exchange(is_first, false)) reason = found.error().message;
  }
  return Error{reason};
}

}  // namespace faultline::containers
