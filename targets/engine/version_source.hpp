// VersionSource: where the programs of one version of a real system come from. Each version ends up
// as a folder that is laid out like the root of a machine, unless the nodes are containers. Plain
// values; the functions block.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "targets/engine/programs.hpp"

namespace faultline {

struct VersionSource {
  std::string name;
  std::string folder = {};   // a full path; empty: the version that is installed on the machine
  std::string package = {};  // a Debian package that is unpacked into the folder; or empty
  std::vector<std::string> prepare = {};  // a command that fills the folder; or empty
  std::string image = {};  // a container image that is exported into the folder; or empty
  std::vector<PackagedProgram> programs = {};  // that are installed into the folder; or empty
};

// Returns the directory in which Faultline keeps files for the user from run to run.
std::filesystem::path user_cache();

// Returns an error if the name cannot stand for a version in a command line and in a history.
Result<void> check_version_name(const std::string& name);

// Returns the version whose programs are at `path`: a folder, or a package file. The path need not
// exist yet.
VersionSource version_at(std::string name, const std::filesystem::path& path);

// Returns the version whose programs are in a container image. It has no folder yet: outside of
// containers, find_versions() gives it one, and replaces the image's name by its id.
VersionSource version_in_image(std::string name, std::string image);

// Returns the part of a word of --versions behind "NAME=", or all of it.
inline std::string without_version_name(const std::string& word) {
  const std::size_t split = word.find_first_of("=/");  // a path may have a = in it, too
  return split != std::string::npos && word[split] == '=' ? word.substr(split + 1) : word;
}

// Returns a release of the first program for each word of --versions that is a number, and not the
// name of a folder or a package file. Returns none if there are no programs.
std::vector<VersionSource> releases_among(std::span<const std::string> words,
                                          const std::vector<PackagedProgram>& programs);

// Reads the words of --versions. Each is the name of a `known` version, "installed", a path,
// image:IMAGE, or NAME=ONE-OF-THESE. `in_containers`: an image takes the place of a path, and no
// other kind of version will do. Returns an error that names the word which is none of them.
Result<std::vector<VersionSource>> find_versions(std::span<const std::string> words,
                                                 std::span<const VersionSource> known,
                                                 bool in_containers);

// Unpacks the package or the image, installs the programs, or runs the command, if the version has
// one. Returns an error if that fails, or if there is no folder afterwards.
Result<void> prepare_version(const VersionSource& version);

// Returns the path of a program in the folder of a version, or an empty text.
std::string program_of_version(const std::string& folder, const std::string& name);

// Returns the command so that it finds the programs of the folder before those that are installed,
// and has the folder in the variable FAULTLINE_VERSION_FOLDER.
std::vector<std::string> with_version(const std::string& folder, std::vector<std::string> command);

}  // namespace faultline
