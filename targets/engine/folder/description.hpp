// TargetDescription: what a folder's target.json says of a system under test, read and checked as a
// whole. Plain values; docs/reference/target-json.md is the manual of the file,
// targets/target.schema.json its schema.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/api/tls_files.hpp"
#include "harness/core/own_fault_power.hpp"
#include "harness/core/result.hpp"
#include "harness/core/stated_operations.hpp"
#include "harness/core/symbol.hpp"
#include "harness/core/version_power.hpp"
#include "harness/messages/mapping.hpp"
#include "targets/engine/ability.hpp"
#include "targets/engine/folder/template.hpp"
#include "targets/engine/programs.hpp"
#include "targets/engine/promised_levels.hpp"
#include "targets/engine/setting.hpp"
#include "targets/engine/snapshot_sign.hpp"
#include "targets/engine/survival.hpp"

namespace faultline::api {
class ProtoFiles;
}

namespace faultline::folder {

inline constexpr const char* kTargetFile = "target.json";

using Command = std::vector<Template>;  // the words; empty: there is none

struct Url {  // of a node, http://{address}:PORT/...
  std::uint16_t port = 0;
  Template path;
  bool has_tls = false;
  bool empty() const { return port == 0; }
};

// A flag or a time that the file states, or leaves to a setting.
template <class T>
struct Settable {
  T fixed{};
  std::string setting = {};  // Its name; if it is empty, `fixed` holds.
  std::map<std::string, T> by_choice = {};

  T in(const Settings& settings) const {
    return setting.empty() ? fixed : by_choice.at(settings.text(setting));
  }
};

// Something that a node is asked: by a command, by a GET, or through a client program that keeps
// running. At most one of them is there.
struct Question {
  Command run;
  Url http;
  Command client;
  std::string function;  // The client is asked for this: "ready", "leader" or "contents".
  std::string json;      // where it stands in the answer, a JSON pointer; empty: all of it
  // Where a number stands that belongs to it: of a leader its term, of contents their position;
  // empty: nowhere.
  std::string number;
  std::string of_leader = {};  // If it is not empty, a node leads if its answer is this.
  bool empty() const { return run.empty() && http.empty() && client.empty(); }
};

// When a node is up: all that is there must hold.
struct Ready {
  Question asked;          // exits with 0, or answers 200
  std::uint16_t port = 0;  // takes connections
  std::string log;         // this text is in the node's log
};

// A choice that whoever starts the target has, as Setting, with texts of its own.
struct Choice {
  std::string name;
  std::string about;
  std::vector<std::string> values;  // the first is the default
  bool drawn = false;
  std::map<std::string, std::string> texts;  // {set:NAME} becomes these in place of the values.
  std::optional<std::pair<std::int64_t, std::int64_t>> range = {};
  bool in_scenarios = true;

  const std::string& text_of(const std::string& value) const {
    return texts.contains(value) ? texts.at(value) : value;
  }
};

// The placeholder {list:NAME}: a text for each node, or several words of a command for each node.
struct NodeList {
  std::vector<Template> each;
  bool is_words = false;
  std::string separator = ",";
  std::string role;  // If it is empty, the list has the nodes of all roles.
  bool leaves_out_own_node = false;
};

struct SetupStep {
  Command command;
  bool is_on_all = false;  // It runs on every node of its role, and not only on the first.
  // The secrets that it prints, each with a JSON pointer. An empty one stands for all its output.
  std::map<std::string, std::string> take = {};
};

// Says how a node is prepared, started and asked.
struct NodeDescription {
  std::vector<std::pair<std::string, Template>> environment;
  std::vector<std::pair<std::string, Template>> files;  // by their paths in the node's directory
  std::string image;                                    // in which its programs run; empty: none
  std::vector<std::string> node_services;  // of a Compose file, whose replicas are the nodes
  Command start;
  std::vector<SetupStep> setup;
  Ready ready;
  Question leader;
  Question contents;
};

// A kind of node. It has the target's fields where it states none of its own, except `setup`.
struct Role : NodeDescription {
  std::string name;  // It is empty if the file names no roles.
  int nodes = 0;     // The role with 0 has the nodes that the others leave.
  bool has_clients = true;
  Settable<bool> has_faults{true};
};

// The time limits that the file states. The others are 0.
struct Timeouts {
  Settable<Duration> answer;
  Settable<Duration> start;
  Settable<Duration> recovery;
};

// How an operator changes who the members are. {member} is the node that it is about.
struct Members {
  Question list;  // names or addresses
  Command add;
  Command remove;
  Command lead;
  Command add_learner;  // It also takes the vote from a voter.
  Question learners;
};

// The nodes start one after the other. These words are added to their start commands.
struct Bootstrap {
  Command first;
  Command others;
};

// A fault that commands inject and heal. They run on the node that it strikes.
struct FaultDescription {
  std::string name;
  Command inject;
  Command heal;
  OwnFault::On on = OwnFault::On::any;
  std::string role;  // Only its nodes are struck; empty: any node.
  bool is_default = false;
  Duration timeout = 0;      // for each command
  std::int64_t entries = 0;  // Only `lag` has it: a node that misses so many needs a snapshot.
};

// The rules by which a target tells more failures of its program than are always recognised.
struct FailureRules {
  std::vector<std::string> log;     // a line of its log with one of these texts
  std::vector<std::string> ignore;  // none is one whose lines have one of these texts
};

struct FirstRequest;  // http_steps.hpp
struct BodyOutcomes;  // http_steps.hpp

// How a function is carried out by an HTTP request, and what the answer means. A status that is in
// no list is info for what may have changed something.
struct HttpCall {
  std::string method;
  Url url;
  std::vector<std::pair<std::string, Template>> headers;
  Template body;
  std::optional<std::string> json;  // where the result stands; nothing: the whole text
  std::set<int> ok;                 // empty: 200 to 299
  std::set<int> nothing;            // it is not there: ok, with no value
  std::map<int, std::string> fail;  // it had no effect, and why
  std::set<int> next;               // These are in `fail`, too, but another node may serve.
  std::shared_ptr<const BodyOutcomes> outcomes;  // null: the status alone decides
  std::shared_ptr<const FirstRequest> first;     // null: there is only this request
  std::shared_ptr<const api::ProtoFiles> grpc;   // If it is set, see grpc_calls.hpp.
};

// A program that speaks lines of JSON, or a request for each function.
struct ClientDescription {
  Command program;
  std::map<std::string, HttpCall, std::less<>> http;
};

// Which client serves a workload, or everything that can be done with one kind of object.
struct Service {
  std::string workload;  // its name, or the object's
  std::size_t client = 0;
  Ability ability;
  bool is_on_request = false;  // It is never chosen for the user.
};

// A workload that the file states, besides those that everybody has.
struct StatedDescription {
  std::string name;
  StatedOperations table;  // with 'run', only the functions and the last operations count
  Command run;             // prints the operations; empty: the table has them
  Command check;           // decides whether a run is valid
  Command model = {};      // says what each operation may do; see harness/models
  // The full path of a folder of test commands. They are then the functions of the table, and
  // there is neither a check nor a client.
  std::string commands;
};

// A version of the system, whose programs are in a folder, a package or a container image, or are
// made by a command.
struct VersionDescription {
  std::string name;
  std::string path;  // of the folder or the package; a relative one begins at the target's folder
  Command prepare;   // fills the folder {version}
  std::string image;
};

struct ApiDescription;  // targets/engine/api/api_description.hpp

struct TargetDescription : NodeDescription {
  std::string about;
  std::vector<std::string> packages;  // Debian's
  Command version;
  std::vector<PackagedProgram> programs;     // The first is the system itself.
  std::vector<PackagedProgram> releases;     // These are installed only for --versions.
  std::vector<VersionDescription> versions;  // from the oldest on
  UpgradeRules upgrade;
  bool skips_versions = true;  // an upgrade may leave out some of them
  std::vector<Choice> settings;
  std::map<std::string, NodeList> lists;
  std::vector<Role> roles;  // There is at least one. Those with clients come first.
  Command install;
  api::TlsFiles tls;
  std::vector<Template> shared;  // folders of this machine that nodes and clients may change
  Settable<bool> sync;           // All disks are synced when the cluster is up.
  bool states_sync = false;
  Timeouts timeouts;
  bool keeps_clients = false;  // A client's program lives on after an info.
  bool restart = false;        // a node whose program has ended is started again
  bool has_one_key = false;
  std::string usual_environment;  // It is empty unless the file has "env".
  std::optional<Bootstrap> bootstrap;
  FailureRules failures;
  int nodes = 0;      // if nobody says otherwise; 0: it does not matter
  Command invariant;  // judges the contents of all nodes together, again and again
  std::optional<Members> members;
  std::vector<FaultDescription> faults;
  std::vector<ClientDescription> clients;
  std::vector<Service> services;  // never empty; the first is the default
  std::vector<StatedDescription> stated;
  std::shared_ptr<const ApiDescription> api;  // It is null unless the file has that field.
  PromisedLevels promises;
  Survival survival;
  int min_nodes = 0;  // See TargetEntry.
  SnapshotSign snapshot;
  std::vector<std::string> covered_paths;     // See coverage::PathFilter.
  std::optional<messages::Mapping> protocol;  // Its decoder is empty,
  Command decoder;                            // since this is not filled in yet.
  std::string compose;         // the path of the Compose file of a run that names none
  std::string client_service;  // In this service of the file the clients' programs run,
  std::string client_image;    // or in this image.
  bool awaits_setup = false;   // The test begins when a service reports setup_complete.

  // Returns whether its nodes can only run in images.
  bool has_images() const {
    return !compose.empty() || !client_service.empty() ||
           std::ranges::any_of(roles, [](const Role& role) {
             return !role.image.empty() || !role.node_services.empty();
           });
  }
};

// Returns what {set:NAME} becomes.
const std::string& text_of_setting(const TargetDescription& target, const Settings& settings,
                                   const std::string& name);

// A workload that there is, and what its clients must be able to do.
struct KnownWorkload {
  std::string name;
  Ability needs;
  std::vector<std::string> levels = {};  // the consistency levels that it can check
};

// `folder` is where the file is: what it names there must exist. Error: all that is wrong, a line
// each: "/client/http/read/url: expected ...". With `has_own_nodes`, a Compose file or containers
// provide the nodes, so 'start' may be missing.
Result<TargetDescription> read_description(const std::string& text,
                                           const std::filesystem::path& folder,
                                           std::span<const KnownWorkload> workloads,
                                           bool has_own_nodes = false);

// Returns the target's field "protocol" with the command of its decoder, or null if it has none.
std::shared_ptr<const messages::Mapping> mapping_of(const TargetDescription& description,
                                                    const std::string& folder,
                                                    const std::string& cache);

}  // namespace faultline::folder
