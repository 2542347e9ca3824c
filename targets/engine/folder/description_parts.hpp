// What the texts of a description have in common: commands, URLs and placeholders, read and
// checked. Includes JSON: for the sources that read descriptions only.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "targets/engine/folder/checked_json.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline::folder {

// Names of placeholders that have a value in some place, besides {set:NAME}.
using Names = std::vector<std::string>;
const Names& names_of_nodes();    // in what runs on a node
const Names& names_of_clients();  // in a client's program
Names with(Names names, const Names& more);

class DescriptionParts {
 public:
  // `folder` is where the file is. `installs`: files may be missing there, which 'install' makes.
  DescriptionParts(std::filesystem::path folder, std::vector<Choice> settings, bool installs)
      : folder_(std::move(folder)), settings_(std::move(settings)), installs_(installs) {}

  // Commands may name these roles, lists and files of the nodes from now on.
  void add_node_file(std::string name) { node_files_.push_back(std::move(name)); }
  void add_roles(Names roles) { roles_ = std::move(roles); }
  // The programs that commands name are in images, so they are not looked for on this machine.
  void expect_images() { has_images_ = true; }
  bool has_images() const { return has_images_; }
  void add_secrets(const Names& secrets) { secrets_ = with(secrets_, secrets); }
  void expect_tls() { has_tls_ = true; }  // A port without a URL has it unless it says otherwise.
  bool has_tls() const { return has_tls_; }
  bool installs() const { return installs_; }
  void add_lists(std::map<std::string, NodeList> lists) { lists_ = std::move(lists); }

  // Each refuses what it cannot read, and then returns what is empty.
  Template text(const Place& place, const std::string& text, const Names& names,
                Quoting quoting = Quoting::none) const;
  Command command(const Place& place, const Names& names) const;
  Url url(const Place& place, const Names& names) const;
  // {"run": [...]} or {"http": URL}; the caller reads and refuses other fields.
  Question question(const Place& place, Fields& fields, const Names& names) const;
  // Also reads {"client": ...}. The client is asked for `function`, and `true` stands for the first
  // program among `clients`.
  Question question(const Place& place, Fields& fields, const char* function,
                    const std::vector<ClientDescription>& clients) const;
  std::string pointer(const Place& place) const;
  std::string role(const Place& place) const;  // the name of one
  // A value, or "{set:NAME}" of a setting all of whose choices are such values.
  Settable<bool> flag(const Place& place) const;
  Settable<Duration> seconds(const Place& place) const;
  const std::filesystem::path& folder() const { return folder_; }

 private:
  std::string wrong_with(const Placeholder& placeholder, const Names& names) const;
  std::string wrong_with_role(const std::string& name) const;
  bool is_list_of_words(const Placeholder& placeholder) const;
  template <class T>
  Settable<T> settable(const Place& place, std::optional<T> (*read)(const Json&),
                       const char* expected) const;
  void check_file(const Place& place, const std::string& word) const;

  std::filesystem::path folder_;
  std::vector<Choice> settings_;
  bool installs_;
  bool has_images_ = false;
  Names node_files_;
  Names roles_;
  Names secrets_;
  bool has_tls_ = false;
  std::map<std::string, NodeList> lists_;
};

// Refuses the place if `name` cannot stand in a placeholder or on a command line.
void check_name(const std::string& name, const Place& place);

// Refuses each placeholder that no reader has marked as filled in. To be called last.
void refuse_unfilled_placeholders(const Place& place);

// Reads the field 'lists', and tells `parts` of them, of the roles and of the nodes' files.
void read_lists(Fields& fields, DescriptionParts& parts, TargetDescription& description);

// Returns the names that the steps of 'setup' and the login of 'api' take, in a whole description.
Names names_of_secrets(const Json& target);
std::vector<SetupStep> read_setup(const Place& place, const DescriptionParts& parts);
api::TlsFiles read_tls(const Place& place, const DescriptionParts& parts);

// Reads 'roles', 'nodes', and the fields of a NodeDescription. The description has its clients
// already.
void read_nodes(Fields& fields, const DescriptionParts& parts, TargetDescription& description);

// A workload that is stated in the file: {"operations": [...], "check": [...]}. Leaves the field
// 'client' to the caller.
StatedDescription read_stated(const std::string& name, Fields& fields,
                              const DescriptionParts& parts);

// A workload that is a folder of test commands: `place` has "{target}/commands".
StatedDescription read_commands(const std::string& name, const Place& place,
                                const DescriptionParts& parts);

// The fields 'programs', 'versions' and 'upgrade'. The description has its 'leader' already.
void read_versions(Fields& fields, const DescriptionParts& parts, TargetDescription& description);

// Reads 'compose', 'client_service' and 'client_image', before any command is read.
void read_images(Fields& fields, DescriptionParts& parts, TargetDescription& description);
// Refuses what does not fit with images. The description is complete.
void check_images(const Place& all, const TargetDescription& description);

// Reads a list such as ["snapshots=frequent"].
std::vector<std::string> read_chosen_settings(const Place& place,
                                              const std::vector<Choice>& settings);

// Reads the field 'faults'.
std::vector<FaultDescription> read_faults(const Place& place, const DescriptionParts& parts);

// Clients and the workloads they serve.
void read_clients(Fields& fields, const DescriptionParts& parts,
                  std::span<const KnownWorkload> workloads, TargetDescription& description);

}  // namespace faultline::folder
