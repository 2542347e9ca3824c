// The target that a folder describes: any programs, one a node, started, asked and spoken to as its
// target.json says. Lives on the event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/target.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/setting.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::folder {

struct FolderOptions {
  std::string name;    // for what is told
  std::string folder;  // its full path
  std::string cache;   // that of its {cache}, which is made if 'install' is to fill it
  std::string programs;  // the folder in which its programs are installed; empty: it names none
  TargetDescription description;
  bool names_commands = false;  // The nodes run images, but no Compose file says how.
  Settings settings;
  std::vector<VersionSource> versions;  // prepared; nodes begin with the first
  std::string workload = "register";  // that clients serve,
  Ability needs;                      // and what it asks of them
  // For a workload of test commands: the seed chooses the `first_` one, and drivers are stopped at
  // the time limit.
  std::uint64_t seed = 0;
  Duration time_limit = 0;
  // These four come from the plan, and shape the start.
  bool is_lean = false;
  bool has_first_strike = false;
  bool starts_question_clients = false;
  int clients_at_start = 0;
  bool reads_protocol = false;            // The environment can tell the leader from the messages.
  Duration answer_timeout = 2 * kSecond;  // The description's 'timeouts' replace these defaults.
  Duration install_timeout = 300 * kSecond;
  Duration start_timeout = 60 * kSecond;         // for every node to be up
  Duration status_timeout = 250 * kMillisecond;  // for nodes to say who leads, by HTTP
  Duration command_timeout = 5 * kSecond;        // for a command that asks or tells something
  Duration news_interval = 5 * kSecond;          // of what is told while that is waited for
  // Told now and then why a node is not up yet.
  std::function<void(const std::string&)> tell = [](const std::string&) {};
};

// Adds the timeouts that the description states, and what the workload `api` needs.
FolderOptions completed(FolderOptions options);

// Which of the description's clients serves that; null: none does, and there is no such target.
const ClientDescription* client_for(const TargetDescription& description,
                                    const std::string& workload, const Ability& needs);

}  // namespace faultline::folder

namespace faultline {

std::unique_ptr<Target> make_folder_target(folder::FolderOptions options);

}  // namespace faultline
