#include "harness/environments/containers/restoration.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/containers/copy.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/environments/linux/run_program.hpp"

namespace faultline::containers {
namespace {

using nlohmann::json;

constexpr const char* kFile = "/restoration.json";

json to_json(const Container& container) {
  json networks = json::array();
  for (const Attachment& each : container.attachments) {
    networks.push_back({{"name", each.network},
                        {"address", each.fixed_address},
                        {"ipv6", each.fixed_ipv6},
                        {"aliases", each.aliases},
                        {"links", each.links}});
  }
  return {{"id", container.id},
          {"name", container.name},
          {"running", container.running},
          {"stop_timeout", container.stop_timeout_s},
          {"networks", networks}};
}

Container from_json(const json& value) {
  Container container;
  container.id = value.at("id");
  container.name = value.at("name");
  container.running = value.at("running");
  container.stop_timeout_s = value.at("stop_timeout");
  for (const json& network : value.at("networks")) {
    Attachment attachment;
    attachment.network = network.at("name");
    attachment.fixed_address = network.at("address");
    attachment.fixed_ipv6 = network.at("ipv6");
    attachment.aliases = network.at("aliases").get<std::vector<std::string>>();
    attachment.links = network.value("links", attachment.links);
    container.attachments.push_back(std::move(attachment));
  }
  return container;
}

// One look at all of them, and what it found to do.
class Round {
 public:
  explicit Round(const Restoration& restoration) : restoration_(restoration) {}

  // False: all is as it was.
  bool run() {
    if (restoration_.has_copies && !remove_all_copies()) return true;
    std::vector<std::string> ids;
    for (const Container& before : restoration_.before) ids.push_back(before.id);
    const auto now = inspect(restoration_.tool, ids);
    if (!now) {
      failures_ = {now.error().message};
      return true;
    }
    for (const Container& before : restoration_.before) {
      const auto found = std::ranges::find(*now, before.id, &Container::id);
      if (found != now->end()) restore(before, *found);  // else somebody has removed it
    }
    if (restoration_.has_copies) {
      const auto removed = remove_volumes_of_copies(restoration_.tool, restoration_.before);
      if (!removed) failures_.push_back(removed.error().message);
    }
    return changed_;
  }

  std::vector<std::string> take_failures() { return std::move(failures_); }

 private:
  // Returns false if a copy is left. No original may run beside it, since their data differ.
  bool remove_all_copies() {
    const Result<bool> removed = remove_copies(restoration_.tool, restoration_.before);
    changed_ = !removed || *removed;
    if (removed) return true;
    failures_ = {fmt::format(
        "{0}; do it by hand: remove what `{1} ps -a -f label={2} -f name={3}` and `{1} volume ls "
        "-f name=faultline-` list, and then start your containers",
        removed.error().message, restoration_.tool, kCopyLabel, kCopyInfix)};
    return false;
  }

  void restore(const Container& before, const Container& now) {
    for (const Attachment& each : before.attachments) {
      if (now.in(each.network) == nullptr) change(connecting(each, now.name));
    }
    if (now.paused) change({"unpause", now.name});
    if (now.running && !before.running) change({"stop", now.name});
    if (!now.running && before.running) change({"start", now.name});
    if (now.running) remove_rules(now);
  }

  void change(const std::vector<std::string>& arguments) {
    changed_ = true;
    const auto said = ask(restoration_.tool, arguments);
    if (said) return;
    failures_.push_back(fmt::format("{}; do it by hand: {} {}", said.error().message,
                                    restoration_.tool, fmt::join(arguments, " ")));
  }

  void remove_rules(const Container& now) {
    if (restoration_.entrance.empty()) return;
    const Entrance entrance{restoration_.entrance};
    std::string address;
    for (const Attachment& each : now.attachments) {
      if (!each.address.empty()) address = each.address;
    }
    const auto run =
        local::run_program(entrance.enter_with_script(now.pid, address, restoration_.healing),
                           std::chrono::seconds(10));
    if (run && run->code == 0) return;
    changed_ = true;
    failures_.push_back(fmt::format(
        "the packet rules of {} cannot be removed: {}; they end when it is started again: {} "
        "restart {}",
        now.name, run ? run->output : run.error().message, restoration_.tool, now.name));
  }

  const Restoration& restoration_;
  std::vector<std::string> failures_;
  bool changed_ = false;
};

void await_requests(const Restoration& restoration) {
  constexpr std::chrono::seconds kPatienceWithCreation(10);
  if (restoration.is_stopping) {
    (void)local::run_program(stop_command(restoration.tool, restoration.before),
                             stop_patience(restoration.before));
  }
  const auto deadline = std::chrono::steady_clock::now() + kPatienceWithCreation;
  while (!restoration.being_created.empty() && std::chrono::steady_clock::now() < deadline) {
    const auto created = inspect(restoration.tool, restoration.being_created);
    if (!created || created->size() == restoration.being_created.size()) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

}  // namespace

std::vector<std::string> stop_command(const std::string& tool,
                                      const std::vector<Container>& containers) {
  std::vector<std::string> command = {tool, "stop"};
  for (const Container& each : containers) command.push_back(each.id);
  return command;
}

std::chrono::seconds stop_patience(const std::vector<Container>& containers) {
  constexpr std::chrono::seconds kUnlimited = std::chrono::hours(24);
  constexpr std::chrono::seconds kForDaemon(60);
  std::chrono::seconds longest(0);
  for (const Container& each : containers) {
    const std::chrono::seconds grace(each.stop_timeout_s);
    longest = std::max(longest, each.stop_timeout_s < 0 ? kUnlimited : grace);
  }
  return longest + kForDaemon;
}

Result<bool> remove_copies(const std::string& tool, const std::vector<Container>& originals) {
  const auto copies = labelled(tool, kCopyLabel);
  if (!copies) return copies.error();
  std::vector<std::string> ids;
  for (const Container& copy : *copies) {
    const auto is_original = [&](const Container& each) { return is_copy_of(copy, each); };
    if (std::ranges::any_of(originals, is_original)) ids.push_back(copy.id);
  }
  if (ids.empty()) return false;
  ids.insert(ids.begin(), {"rm", "--force", "--volumes"});
  if (const auto removed = ask(tool, ids); !removed) return removed.error();
  return true;
}

Result<void> remove_volumes_of_copies(const std::string& tool,
                                      const std::vector<Container>& originals) {
  const auto left = [&](const Error& error) {
    return Error{
        fmt::format("a volume of a copy may be left: {}; `{} volume ls -f name=faultline-` lists "
                    "those to remove",
                    error.message, tool)};
  };
  const auto volumes = ask(tool, {"volume", "ls", "--quiet", "--filter", "name=faultline-"});
  if (!volumes) return left(volumes.error());
  std::vector<std::string> names;
  std::istringstream lines(*volumes);
  for (std::string name; std::getline(lines, name);) {
    const auto owns = [&](const Container& each) { return name.starts_with(volume_prefix(each)); };
    if (std::ranges::any_of(originals, owns)) names.push_back(name);
  }
  if (names.empty()) return {};
  names.insert(names.begin(), {"volume", "rm"});
  if (const auto removed = ask(tool, names); !removed) return left(removed.error());
  return {};
}

std::vector<std::string> connecting(const Attachment& attachment, const std::string& container) {
  std::vector<std::string> arguments = {"network", "connect"};
  if (!attachment.fixed_address.empty()) {
    arguments.insert(arguments.end(), {"--ip", attachment.fixed_address});
  }
  if (!attachment.fixed_ipv6.empty()) {
    arguments.insert(arguments.end(), {"--ip6", attachment.fixed_ipv6});
  }
  for (const std::string& alias : attachment.aliases) {
    arguments.insert(arguments.end(), {"--alias", alias});
  }
  for (const std::string& link : attachment.links) {
    arguments.insert(arguments.end(), {"--link", link});
  }
  arguments.insert(arguments.end(), {attachment.network, container});
  return arguments;
}

Result<void> Restoration::write(const std::string& directory) const {
  json containers = json::array();
  std::vector<Container> in_order = before;
  std::ranges::stable_sort(in_order, has_lower_address);
  for (const Container& each : in_order) containers.push_back(to_json(each));
  const json all{{"tool", tool},
                 {"entrance", entrance},
                 {"healing", healing},
                 {"containers", containers},
                 {"copies", has_copies},
                 {"stopping", is_stopping},
                 {"creating", being_created}};
  // The run may be killed at any moment, so the file is replaced as a whole.
  const std::string path = directory + kFile;
  const std::string unfinished = path + ".part";
  const FileDescriptor file(
      ::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (file.write(all.dump()) != 0 || (::fdatasync(file.get()) != 0 && errno != EINVAL) ||
      std::rename(unfinished.c_str(), path.c_str()) != 0) {
    return Error{path + " cannot be written"};
  }
  return {};
}

Result<Restoration> Restoration::read(const std::string& directory) {
  std::ifstream file(directory + kFile);
  const json all = json::parse(file, nullptr, false);
  try {
    Restoration made;
    made.tool = all.at("tool");
    made.entrance = all.at("entrance").get<std::vector<std::string>>();
    made.healing = all.at("healing");
    made.has_copies = all.at("copies");
    made.is_stopping = all.at("stopping");
    made.being_created = all.at("creating").get<std::vector<std::string>>();
    for (const json& each : all.at("containers")) made.before.push_back(from_json(each));
    return made;
  } catch (const json::exception& e) {
    return Error{fmt::format("{}{}: {}", directory, kFile, e.what())};
  }
}

std::vector<std::string> restore(const Restoration& restoration) {
  constexpr int kMostRounds = 8;
  // What the daemon was told last may take this long.
  constexpr std::chrono::milliseconds kPause(400);
  await_requests(restoration);
  std::vector<std::string> failures;
  for (int i = 0; i < kMostRounds; ++i) {
    if (i > 0) std::this_thread::sleep_for(kPause);
    Round round(restoration);
    const bool changed = round.run();
    failures = round.take_failures();
    if (!changed && i > 0) break;
  }
  return failures;
}

}  // namespace faultline::containers
