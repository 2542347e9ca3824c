// What the texts of a description have in common: commands, URLs and placeholders, read and
// checked. Includes JSON: for the sources that read descriptions only.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "targets/folder/checked_json.hpp"
#include "targets/folder/description.hpp"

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

  // Each refuses what it cannot read, and then returns what is empty.
  Template text(const Place& place, const std::string& text, const Names& names,
                Quoting quoting = Quoting::none) const;
  Command command(const Place& place, const Names& names) const;
  Url url(const Place& place, const Names& names) const;
  // {"run": [...]} or {"http": URL}; the caller reads and refuses other fields.
  Question question(const Place& place, Fields& fields, const Names& names) const;
  std::string pointer(const Place& place) const;
  const std::filesystem::path& folder() const { return folder_; }

 private:
  std::string wrong_with(const Placeholder& placeholder, const Names& names) const;
  void check_file(const Place& place, const std::string& word) const;

  std::filesystem::path folder_;
  std::vector<Choice> settings_;
  bool installs_;
};

// A workload that is stated in the file: {"operations": [...], "check": [...]}. Leaves the field
// 'client' to the caller.
StatedDescription read_stated(const std::string& name, Fields& fields,
                              const DescriptionParts& parts);

// A workload that is a folder of test commands: `place` has "{target}/commands".
StatedDescription read_commands(const std::string& name, const Place& place,
                                const DescriptionParts& parts);

// The fields 'programs', 'versions' and 'upgrade'. The description has its 'leader' already.
void read_versions(Fields& fields, const DescriptionParts& parts, TargetDescription& description);

// Clients and the workloads they serve.
void read_clients(Fields& fields, const DescriptionParts& parts,
                  std::span<const KnownWorkload> workloads, TargetDescription& description);

}  // namespace faultline::folder
