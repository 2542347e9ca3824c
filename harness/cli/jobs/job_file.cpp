#include "harness/cli/jobs/job_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/split.hpp>
#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>

#include "harness/cli/campaign/machine_rights.hpp"
#include "harness/cli/jobs/job_template.hpp"
#include "harness/cli/jobs/packed_files.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kMaxMatrix = 256;  // GitHub allows no more jobs.
constexpr std::uint64_t kMaxArray = 1000;  // Slurm allows so many tasks by default.
constexpr int kMinutesOnGithub = 330;      // Its runners end a job after 360 minutes.

// A line break would end a comment of the job, and turn the rest of the text into commands.
std::string on_one_line(const std::string& text) {
  if (printable(text) == text && text.find_first_of("\n\r\t") == std::string::npos) return text;
  throw UsageError(fmt::format("--write-job: '{}' is not a line of UTF-8 text", printable(text)));
}

std::string yaml_text(const std::string& text) {
  return nlohmann::json(on_one_line(text)).dump();
}

// GitHub evaluates an expression wherever it begins.
std::string without_expressions(const std::string& text) {
  return boost::algorithm::replace_all_copy(text, "${{", "${{ '${{' }}");
}

fs::path absolute_path(const fs::path& path) {
  const fs::path whole = fs::absolute(path).lexically_normal();
  return whole.has_filename() ? whole : whole.parent_path();
}

class JobWriter {
 public:
  JobWriter(const JobOptions& options, const Command& command, const SearchFacts& search)
      : options_(options),
        command_(command),
        search_(search),
        shards_(parse_whole("--shards", options.shards, 1,
                            options.system == "github" ? kMaxMatrix : kMaxArray)),
        time_(format_time(std::chrono::system_clock::now())) {}

  std::string for_slurm() const {
    JobValues values = common_values();
    const fs::path shared = absolute_path(
        typed("--dir").value_or(fmt::format("{}/campaigns/{}", value_of("--results"), time_)));
    values["last_shard"] = std::to_string(shards_ - 1);
    values["shell_shared"] = shell_word(on_one_line(shared));
    values["shell_folder"] = shell_word(on_one_line(fs::current_path()));
    values["shell_program"] = shell_word(on_one_line(fs::read_symlink("/proc/self/exe")));
    values["shell_arguments"] = arguments() + resources();
    values["merge_options"] = with("--known-failures") + with("--junit") + with("--summary");
    return fill_template(kSlurmJob, values);
  }

  std::string for_kubernetes() const {
    JobValues values = common_values();
    std::string line = arguments() + resources();
    for (const char* flag : {"--junit", "--summary"}) {
      const fs::path file = fs::path("/faultline/search") / fs::path(value_of(flag)).filename();
      if (typed(flag)) line += fmt::format(" {} {}", flag, shell_word(file));
    }
    std::vector<std::string> words = shell_words(line);
    // Kubernetes takes $(NAME) for a variable, and $$ for one dollar sign.
    for (std::string& word : words)
      word = yaml_text(boost::algorithm::replace_all_copy(word, "$", "$$"));
    values["yaml_arguments"] = fmt::format("{}", fmt::join(words, ", "));
    values["image"] = yaml_text(options_.image.value_or(fmt::format("faultline:{}", kVersion)));
    if (std::ranges::any_of(search_.plans, [](const TestPlan& plan) {
          return traits_of(plan.environment).emulates_kernel;
        }))
      values["virtual"] = "";
    add_files(values);
    if (!options_.image)
      fmt::print(stderr, "note: the job has the image {}; pass --image\n", values["image"]);
    for (const std::string& install : installations())
      fmt::print(stderr, "note: the image needs what this command installs: {}\n", install);
    return fill_template(kKubernetesJob, values);
  }

  std::string for_github() const {
    JobValues values = common_values();
    for (const fs::path& path : files()) {
      if (!path.is_relative() || path.lexically_normal().string().starts_with("..")) {
        throw UsageError(fmt::format(
            "--write-job github: a runner has only your repository; type the command in its top "
            "folder, and name {} by a path within it",
            printable(path.string())));
      }
    }
    std::vector<std::uint64_t> all(shards_);
    std::iota(all.begin(), all.end(), 0);
    values["all_shards"] = fmt::format("{}", fmt::join(all, ", "));
    values["action"] = "OWNER/faultline@main";
    values["action_arguments"] = without_expressions(arguments() + with("--jobs"));
    values["minutes"] = std::to_string(kMinutesOnGithub);
    warn_of_long_shards();
    values["action_known_failures"] = without_expressions(with("--known-failures"));
    if (const auto installs = installations(); !installs.empty()) {
      values["install"] =
          yaml_text(without_expressions(fmt::format("{}", fmt::join(installs, " && "))));
    }
    fmt::print(stderr, "note: replace OWNER by the owner of Faultline's repository\n");
    return fill_template(kGithubJob, values);
  }

 private:
  std::string value_of(std::string_view flag) const { return typed_or_default(flag).value_or(""); }

  std::optional<std::string> typed_or_default(std::string_view flag) const {
    const std::vector<std::string> values = command_.find_option(flag)->values();
    return values.empty() ? std::nullopt : std::optional(values.back());
  }

  std::optional<std::string> typed(std::string_view flag) const {
    return command_.find_option(flag)->count > 0 ? typed_or_default(flag) : std::nullopt;
  }

  // Returns " --flag VALUE" if the user has typed that option, and otherwise nothing.
  std::string with(std::string_view flag) const {
    return typed(flag) ? fmt::format(" {} {}", flag, shell_word(value_of(flag))) : "";
  }

  // Returns the command as it was typed, but without these options and those of the job itself.
  std::string search_without(std::set<std::string_view> flags) const {
    flags.insert({"--write-job", "--shards", "--image", "--run-memory"});
    const std::string given = command_.given(flags);
    return command_.name + (given.empty() ? "" : " ") + given;
  }

  JobValues common_values() const {
    std::size_t cores = 1;
    JobValues values;
    for (const TestPlan& plan : search_.plans) {
      if (has_own_nodes(plan.environment))
        throw UsageError("--write-job: all shards would inject faults into the same nodes");
      if (needs_rights(plan)) values["rights"] = "";
      // In real time, a node must not wait for a core.
      if (!plan.is_in_virtual_time())
        cores = std::max(cores, static_cast<std::size_t>(plan.nodes) + 1);
    }
    if (search_.has_common_start) values["surveys"] = "";
    values["typed"] = on_one_line(search_without({}));
    values["name"] = "faultline-" + boost::algorithm::to_lower_copy(
                                        boost::algorithm::replace_all_copy(time_, ".", "-"));
    values["shards"] = std::to_string(shards_);
    values["cores"] = std::to_string(cores * search_.jobs);
    const std::uint64_t megabytes = search_.jobs * megabytes_of_run() + megabytes_of_checkpoints();
    values["gigabytes"] = std::to_string((megabytes + 1023) / 1024);
    return values;
  }

  // Five nodes of etcd take 950 MB. The rest is for the clients and the checker.
  std::uint64_t megabytes_of_run() const {
    constexpr std::uint64_t kOfNode = 256;
    constexpr std::uint64_t kOfRest = 768;
    if (options_.run_memory) return parse_whole("--run-memory", *options_.run_memory, 1, 1 << 30);
    int nodes = 0;
    for (const TestPlan& plan : search_.plans) {
      if (traits_of(plan.environment).runs_programs) nodes = std::max(nodes, plan.nodes);
    }
    return kOfRest + kOfNode * static_cast<std::uint64_t>(nodes);
  }

  // A checkpoint has only the private memory of a cluster, so by default it gets half as much.
  std::uint64_t megabytes_of_checkpoints() const {
    if (!search_.checkpoints) return 0;
    return search_.checkpoints->memory ? search_.checkpoints->max_bytes() >> 20
                                       : search_.jobs * megabytes_of_run() / 2;
  }

  // Returns the options that keep a shard within the cores and the memory that it asks for.
  std::string resources() const {
    if (!options_.run_memory && std::ranges::any_of(search_.plans, needs_rights)) {
      fmt::print(stderr,
                 "note: each run gets {} MB; if your target needs more, pass --run-memory\n",
                 megabytes_of_run());
    }
    std::string jobs = fmt::format(" --jobs {}", search_.jobs);
    if (!search_.checkpoints || search_.checkpoints->memory) return jobs;
    return fmt::format("{} --checkpoint-memory {}", jobs, megabytes_of_checkpoints());
  }

  void warn_of_long_shards() const {
    constexpr Duration kLimit = kSecond * 60 * kMinutesOnGithub;
    const auto seconds = [this](const char* flag) {
      return typed(flag) ? parse_seconds(flag, value_of(flag), kSecond) : kNever;
    };
    if (!typed("--for") && !typed("--cpu")) return;
    const auto cores = static_cast<Duration>(shards_ * search_.jobs);
    if (std::min(seconds("--for"), seconds("--cpu") / cores) <= kLimit) return;
    fmt::print(stderr,
               "faultline: warning: GitHub ends a job after 6 hours, so each shard stops after "
               "{} minutes; to go on, run its job again, or take more shards and less time\n",
               kMinutesOnGithub);
  }

  // Returns what all shards have in common. They divide the CPU time among them.
  std::string arguments() const {
    std::string line =
        search_without({"--dir", "--results", "--jobs", "--cpu", "--junit", "--summary"});
    if (const auto cpu = typed("--cpu")) {
      const Duration each = parse_seconds("--cpu", *cpu, kSecond) / static_cast<Duration>(shards_);
      line += fmt::format(" --cpu {}", (each + kSecond - 1) / kSecond);
    }
    return line;
  }

  // Returns the files and folders that the search reads, as the user or a scenario has named them.
  std::set<fs::path> files() const {
    std::vector<std::string> names;
    for (const TestPlan& plan : search_.plans)
      names.insert(names.end(), {plan.target, plan.compose});
    for (const char* flag : {"scenarios", "--scenario", "--known-failures", "--versions", "--data",
                             "--images", "--corpus"}) {
      const Option* const option = command_.find_option(flag);
      if (option == nullptr || option->count == 0) continue;
      for (const std::string& value : option->values()) {
        std::vector<std::string> parts{value};
        if (option->name == "--versions") boost::split(parts, value, boost::is_any_of(","));
        names.insert(names.end(), parts.begin(), parts.end());
      }
    }
    std::erase_if(names, [](const std::string& name) {
      std::error_code ignored;
      return !fs::exists(name, ignored);
    });
    return {names.begin(), names.end()};
  }

  void add_files(JobValues& values) const {
    constexpr std::size_t kMaxBytes = 1'000'000;  // A ConfigMap holds one MiB.
    std::set<fs::path> paths;
    for (const fs::path& path : files()) paths.insert(absolute_path(path));
    values[paths.empty() ? "no_files" : "files"] = "";
    if (paths.empty()) return;
    const PackedFiles packed = pack_files(paths, kMaxBytes);
    values["packed_files"] = base64_encode(packed.archive);
    values["yaml_folder"] = yaml_text(fs::current_path());
    for (const fs::path& path : paths) {
      // A Compose file takes variables from there, but they may be secrets.
      const fs::path variables = (is_directory(path) ? path : path.parent_path()) / ".env";
      if (exists(variables) && std::ranges::any_of(search_.plans, runs_images)) {
        fmt::print(stderr, "note: the job leaves out {}, so copy it to that path of the image\n",
                   printable(variables.string()));
      }
      const std::string name = printable(path.string());
      if (std::ranges::count(packed.left_out, path) == 0) {
        fmt::print(stderr, "note: the job has a copy of {}\n", name);
      } else {
        fmt::print(stderr,
                   "note: {} is too large for a job, so copy it to that path of the image\n", name);
      }
    }
  }

  // Returns the commands that install the programs of the targets.
  std::set<std::string> installations() const {
    std::set<std::string> commands;
    for (const TestPlan& plan : search_.plans) {
      const TargetEntry target = require<UsageError>(find_target(plan.target));
      if (target.packages.empty() && !target.install_programs) continue;
      commands.insert(fmt::format("faultline doctor --install --target {} --env {}",
                                  shell_word(plan.target), plan.environment));
    }
    return commands;
  }

  const JobOptions& options_;
  const Command& command_;
  const SearchFacts& search_;
  const std::uint64_t shards_;
  const std::string time_;
};

}  // namespace

void JobOptions::add_to(Command& command) {
  command.add_value("--write-job", system, "SYSTEM",
                    "print a job that runs this search on many machines, instead of running it: "
                    "slurm, kubernetes or github");
  command.add_value("--shards", shards, "N", "the number of machines in that job");
  command.add_value("--image", image, "NAME",
                    "the container image of a job for Kubernetes, with Faultline and your "
                    "target's programs (default: faultline:VERSION)");
  command.add_value("--run-memory", run_memory, "MB",
                    "the memory that a job for Slurm or Kubernetes requests for each run at a time "
                    "(default: 768, and 256 more for each node with a real program)");
}

void JobOptions::check(const Command& command) const {
  const auto is_typed = [&](const char* flag) { return command.find_option(flag)->count > 0; };
  if (!system && is_typed("--shards"))
    throw UsageError("--shards: it needs --write-job; to run one shard here, pass --shard");
  if (image && system != "kubernetes") throw UsageError("--image: it needs --write-job kubernetes");
  if (run_memory && system != "slurm" && system != "kubernetes")
    throw UsageError("--run-memory: it needs --write-job slurm or kubernetes");
  if (!system) return;
  if (system != "slurm" && system != "kubernetes" && system != "github")
    refuse("--write-job", *system, "slurm, kubernetes or github");
  for (const char* flag : {"--shard", "--shared", "--only-surveys"}) {
    if (is_typed(flag)) throw UsageError(fmt::format("{}: the job passes it by itself", flag));
  }
  for (const char* flag : {"--dir", "--results"}) {
    if (system != "slurm" && is_typed(flag))
      throw UsageError(fmt::format("{}: a job for {} has its own folder", flag, *system));
  }
}

std::string job_file(const JobOptions& options, const Command& command, const SearchFacts& search) {
  const JobWriter writer(options, command, search);
  if (options.system == "slurm") return writer.for_slurm();
  return options.system == "kubernetes" ? writer.for_kubernetes() : writer.for_github();
}

}  // namespace faultline::cli
