#include "targets/etcd/versions.hpp"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>
#include <numeric>
#include <system_error>
#include <utility>

#include "harness/core/image_power.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/version_source.hpp"
#include "targets/etcd/etcd_program.hpp"
#include "targets/etcd/etcd_status.hpp"

namespace faultline::etcd {
namespace {

// Returns "3.4" of "3.4.23".
std::string without_patch(const std::string& number) {
  return number.substr(0, number.find('.', number.find('.') + 1));
}

// Returns 4 of "3.4.23".
int minor_of(const std::string& number) {
  int minor = 0;
  std::from_chars(number.data() + number.find('.') + 1, number.data() + number.size(), minor);
  return minor;
}

Result<EtcdVersion> etcd_version_of(const VersionSource& source) {
  // Go names a program after its package.
  const char* const name = source.programs.empty() ? "etcd" : "server";
  std::string program = program_of_version(source.folder, name);
  Result<std::string> number = Error{"there is no program etcd in " + printable(source.folder)};
  if (source.folder.empty()) {
    number = installed_version();
  } else if (!program.empty()) {
    number = version_of_program(program);
  }
  if (!number) return Error{fmt::format("version {}: {}", source.name, number.error().message)};
  return EtcdVersion{source.name, source.folder, std::move(program), std::move(*number)};
}

class EtcdVersions final : public VersionPower {
 public:
  EtcdVersions(Environment& environment, const EtcdOptions& options)
      : environment_(environment), options_(options) {}

  std::vector<std::string> names() const override {
    std::vector<std::string> names;
    for (const EtcdVersion& version : options_.versions) names.push_back(version.name);
    return names;
  }

  // The cluster takes on a new minor version when its last member has it, and then refuses members
  // of the old one. The number of an image is not known.
  UpgradeRules rules() const override {
    const bool are_patches =
        !options_.versions.front().number.empty() &&
        minor_of(options_.versions.front().number) == minor_of(options_.versions.back().number);
    return {.back = are_patches ? UpgradeRules::Back::always : UpgradeRules::Back::while_mixed,
            .start_timeout = options_.start_timeout};
  }

  Result<void> launch(NodeId node, std::size_t version) override {
    if (ImagePower* const images = image_power(environment_)) {
      images->replace(node, options_.versions[version].image);
      return {};
    }
    LaunchingPower& launching = *environment_.powers().launching;
    MemberStart start;
    start.members.resize(static_cast<std::size_t>(environment_.size()));
    std::iota(start.members.begin(), start.members.end(), 0);
    start.version = version;
    return launching.launch(
        node, command_line(launching, node, start, options_, options_.versions[version].number));
  }

  Task<std::string> why_not_up(NodeId node) override {
    return why_unhealthy(environment_, options_.client.port, node);
  }

 private:
  Environment& environment_;
  const EtcdOptions& options_;
};

}  // namespace

Result<std::vector<EtcdVersion>> find_etcd_versions(std::span<const std::string> words,
                                                    bool prepares) {
  std::vector<EtcdVersion> versions;
  if (words.empty()) return versions;
  std::vector<VersionSource> known;
  if (const auto installed = installed_version()) {
    known.push_back({without_patch(*installed)});
    known.push_back({*installed});
    std::erase_if(known, [](const VersionSource& number) {  // a folder of that name is meant
      std::error_code ignored;
      return std::filesystem::is_directory(number.name, ignored);
    });
  }
  for (VersionSource& release : releases_among(words, {{"go", "go.etcd.io/etcd/server/v3", ""}})) {
    known.push_back(std::move(release));
  }
  const auto sources = find_versions(words, known, false);
  if (!sources) return sources.error();
  for (const VersionSource& source : *sources) {
    std::error_code ignored;
    const bool is_due =
        prepares || !source.programs.empty() || !std::filesystem::exists(source.folder, ignored);
    const Result<void> prepared = is_due ? prepare_version(source) : Result<void>();
    if (!prepared) return prepared.error();
    Result<EtcdVersion> version = etcd_version_of(source);
    if (!version) return version.error();
    const int step =
        versions.empty() ? 0 : minor_of(version->number) - minor_of(versions.back().number);
    if (step < 0 || step > 1) {
      return Error{fmt::format(
          "--versions: etcd cannot go from {} to {}: it is upgraded by one minor version at a time",
          printable(versions.back().number), printable(version->number))};
    }
    versions.push_back(std::move(*version));
  }
  return versions;
}

Result<std::vector<EtcdVersion>> find_etcd_images(std::span<const std::string> words) {
  const auto sources = find_versions(words, {}, true);
  if (!sources) return sources.error();
  std::vector<EtcdVersion> versions;
  for (const VersionSource& source : *sources) {
    versions.push_back({source.name, "", "", "", source.image});
  }
  return versions;
}

std::unique_ptr<VersionPower> make_versions(Environment& environment, const EtcdOptions& options) {
  return std::make_unique<EtcdVersions>(environment, options);
}

}  // namespace faultline::etcd
