#include "harness/environments/virtual/roots/host_roots.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/rooted_path.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/stack/copy_tree.hpp"
#include "harness/environments/virtual/files/host_files.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {

extern const std::string_view kSdkLibrary;  // sdk_library.cpp, as it was built

namespace {

namespace fs = std::filesystem;
using Part = HostRoot::Part;

std::string place_of_root(NodeId host, std::size_t image) {
  return fmt::format("{}/.roots/{}-{}", local::kDataDirectory, node_name(host), image);
}

std::string in_bundle(const std::string& name) {
  return fmt::format("{}/{}/{}", kRunDirectory, stack::kBundleFolder, name);
}

// Makes the parents of a path in the root, and removes the file or link that the image has there.
fs::path free_name_in(const std::string& root, std::string_view path) {
  fs::path found = root + images::resolve_in(root, path, images::LastLink::kept);
  fs::create_directories(found.parent_path());
  fs::remove_all(found);
  return found;
}

void write_system_files(const std::string& root, const std::string& hostname,
                        const std::string& hosts) {
  const std::pair<const char*, std::string> files[] = {
      {"/etc/hosts", hosts},
      {"/etc/hostname", hostname + "\n"},
      {"/etc/resolv.conf", "# There is no name server.\n"}};
  // An image's links in these places could lead a mount to the machine's own files.
  for (const char* folder : {"/proc", "/dev", "/sys"})
    fs::create_directory(free_name_in(root, folder));
  for (const auto& [path, text] : files) std::ofstream(free_name_in(root, path)) << text;
  for (const auto& [path, text] : processor_files())
    std::ofstream(free_name_in(root, path)) << text;
  const std::pair<const char*, const char*> links[] = {{"/dev/fd", "/proc/self/fd"},
                                                       {"/dev/stdin", "/proc/self/fd/0"},
                                                       {"/dev/stdout", "/proc/self/fd/1"},
                                                       {"/dev/stderr", "/proc/self/fd/2"},
                                                       {"/etc/mtab", "/proc/mounts"}};
  for (const auto& [path, target] : links) fs::create_symlink(target, free_name_in(root, path));
}

// The library may come from the image or from a bind mount, so ours is mounted on top of it.
void replace_sdk_library(HostRoot& root) {
  const std::string path =
      images::resolve_in(root.place, "/usr/lib/libvoidstar.so", images::LastLink::followed);
  if (!fs::exists(root.place + path) && std::ranges::count(root.parts, path, &Part::target) == 0)
    return;
  const std::string ours = fmt::format("{}/.libvoidstar.so", kVolumes);
  std::ofstream(ours, std::ios::binary) << kSdkLibrary;
  root.parts.push_back({ours, path});
}

// Returns the name of the folder in which a mount's files are. Hosts share it if it is the same.
std::string folder_name_of(const compose_spec::Mount& mount, NodeId host) {
  if (mount.kind == compose_spec::Mount::Kind::bind) return "." + mount.source;
  if (!mount.source.empty()) return mount.source;
  std::string name = node_name(host) + mount.target;
  std::ranges::replace(name, '/', ':');  // No volume has that in its name.
  return name;
}

// A volume that is still empty gets the files that the image has in its place.
void fill_from_image(const Part& part, const std::string& root) {
  if (!fs::is_directory(root + part.target) || !fs::is_empty(part.source)) return;
  require(stack::copy_tree(root + part.target, part.source));
}

Part make_part(const compose_spec::Mount& mount, NodeId host, const std::string& root) {
  using Kind = compose_spec::Mount::Kind;
  const bool is_memory = mount.kind == Kind::memory;
  Part part{fmt::format("{}/{}", is_memory ? kSharedMemory : kVolumes, folder_name_of(mount, host)),
            images::resolve_in(root, mount.target, images::LastLink::followed),
            is_memory ? Part::Kind::memory : Part::Kind::volume, mount.is_read_only};
  if (part.target.size() < 2 || (part.target + "/").starts_with("/proc/")) {
    throw std::runtime_error("nothing can be mounted on " + printable(mount.target));
  }
  // A source inside another one is made when its service starts, unless a job has made it by then.
  const std::size_t inner = std::min(mount.source.find('/'), mount.source.size());
  const std::string outer = part.source.substr(0, part.source.size() - mount.source.size() + inner);
  if (outer != part.source) part.outer = outer;
  const std::string stored = in_bundle(mount.source.substr(0, inner));
  if (mount.kind == Kind::bind && fs::exists(stored) && !fs::exists(outer)) {
    require(stack::copy_tree(stored, outer));
  }
  if (!fs::exists(outer)) {
    fs::create_directory(outer);
    if (is_memory) fs::permissions(outer, fs::perms::all | fs::perms::sticky_bit);
  }
  return part;
}

// Returns what every host has besides its image and its volumes.
std::vector<Part> system_parts(NodeId host, const std::string& root,
                               const std::vector<std::string>& world_files) {
  std::vector<Part> parts{{"/proc", "/proc"}};
  for (const char* path : {"/proc/sys", "/proc/sysrq-trigger"}) {
    if (fs::exists(path)) parts.push_back({path, path, Part::Kind::other, true});
  }
  for (const char* path : {"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"}) {
    parts.push_back({path, path});
  }
  for (const std::string& path : world_files) parts.push_back({path, path});
  parts.push_back(make_part({compose_spec::Mount::Kind::memory, "", kSharedMemory}, host, root));
  const std::string own = local::node_directory(host);
  if (host != kClients) parts.push_back({own, own});
  parts.push_back({temporary_directory(host), "/tmp"});
  return parts;
}

std::vector<std::string> environment_of(const stack::ServiceHost& host, const images::Image& image,
                                        const std::string& home) {
  std::vector<std::string> environment{
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
      "HOSTNAME=" + host.hostname(), "HOME=" + home};
  for (const std::string& variable : image.environment) set_variable(environment, variable);
  for (const auto& [name, value] : host.service.environment) {
    set_variable(environment, fmt::format("{}={}", name, value));
  }
  return environment;
}

HostRoot make_root(const stack::Stack& stack, const stack::ServiceHost& host, std::size_t version,
                   const std::vector<std::string>& world_files) {
  const compose_spec::Service& service = host.service;
  const images::Image& image = stack.bundle.images.at(host.images[version]);
  HostRoot root{place_of_root(host.id, version), image.root, image.digest};
  write_system_files(root.place, host.hostname(), stack::hosts_file(stack, host.id));
  root.parts = system_parts(host.id, root.place, world_files);
  root.parts.back().target = images::resolve_in(root.place, "/tmp", images::LastLink::followed);
  if (version == 0) fill_from_image(root.parts.back(), root.place);
  for (const compose_spec::Mount& mount : stack::mounts_of(service, image)) {
    const Part& part = root.parts.emplace_back(make_part(mount, host.id, root.place));
    if (version == 0 && mount.kind == compose_spec::Mount::Kind::volume && !mount.starts_empty) {
      fill_from_image(part, root.place);
    }
    const bool is_file = !fs::is_directory(part.source);
    if (fs::exists(part.source) && fs::exists(root.place + part.target) &&
        fs::is_directory(root.place + part.target) == is_file) {
      throw std::runtime_error(fmt::format("a {} is mounted on {}, where its image has a {}",
                                           is_file ? "file" : "folder", printable(mount.target),
                                           is_file ? "folder" : "file"));
    }
    if (mount.kind == compose_spec::Mount::Kind::bind) root.code += " " + part.source + part.target;
  }
  replace_sdk_library(root);
  std::ranges::stable_sort(root.parts, {}, &Part::target);

  const Login login =
      require(log_in(root.place, service.user.empty() ? image.user : service.user, service.groups));
  root.user = login.user;
  root.directory =
      fs::path("/") / (service.working_dir.empty() ? image.working_dir : service.working_dir);
  root.environment = environment_of(host, image, login.home);
  root.stop_signal = require(stack::stop_signal_of(service, image));
  root.keeps_input_open = service.keeps_input_open;
  return root;
}

// The hosts share one copy of the target's folder, at the path by which the controller knows it.
void add_target_folder(HostRoot& root) {
  const std::string path = in_bundle(stack::kBundledTarget);
  const std::string copy = fmt::format("{}/.target", kVolumes);
  if (!fs::exists(path)) return;
  if (!fs::exists(copy)) require(stack::copy_tree(path, copy));
  root.parts.push_back({copy, path});
}

// Adds a part for each place at which the root sees `source` inside one of its volumes.
void add_inner_parts(HostRoot& root, const std::string& source) {
  for (const Part& outer : std::vector(root.parts)) {
    if (source == outer.source || !is_at_or_below(source, outer.source)) continue;
    const std::string target = outer.target + source.substr(outer.source.size());
    const Part* const seen = root.volume_of(target);
    if (seen == nullptr || seen->target != outer.target) continue;
    root.parts.push_back({source, target, Part::Kind::volume, false, {}, false});
    std::ranges::stable_sort(root.parts, {}, &Part::target);
  }
}

}  // namespace

std::map<std::string, FileDescriptor> open_images(const stack::Stack* stack) {
  std::map<std::string, FileDescriptor> folders;
  if (stack == nullptr) return folders;
  for (const stack::ServiceHost& host : stack->hosts) {
    for (std::size_t i = 0; i < host.images.size(); ++i) {
      const std::string& folder = stack->bundle.images.at(host.images[i]).root;
      folders[place_of_root(host.id, i)] =
          FileDescriptor(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    }
  }
  return folders;
}

Result<HostRoots> HostRoots::make(const stack::Stack& stack, const local::FileView& view,
                                  const std::vector<std::string>& world_files) {
  HostRoots roots;
  roots.nodes_ = stack.nodes;
  for (const stack::ServiceHost& host : stack.hosts) {
    try {
      fs::create_directory(kVolumes);
      for (std::size_t i = 0; i < host.images.size(); ++i) {
        struct stat about {};
        ::stat(place_of_root(host.id, i).c_str(), &about);
        if (!view.keeps_changes_on(about.st_dev)) {
          return Error{fmt::format(
              "no overlay can be mounted on the image in {}; an ordinary user needs Linux 5.12 or "
              "later, and the cache must be on a local file system",
              printable(stack.bundle.images.at(host.images[i]).root))};
        }
        HostRoot root = make_root(stack, host, i, world_files);
        add_target_folder(root);
        roots.all_.try_emplace({host.id, host.images[i]}, std::move(root));
      }
    } catch (const std::exception& e) {
      return Error{fmt::format("service {}: {}", host.service.name, e.what())};
    }
  }
  roots.find_other_writers(stack);
  for (const stack::ServiceHost& host : stack.hosts) roots.use(host.id, host.images.front(), {});
  return roots;
}

void HostRoots::find_other_writers(const stack::Stack& stack) {
  std::map<std::string, std::set<NodeId>> writers;
  for (const auto& [key, root] : all_) {
    for (const Part& part : root.parts) {
      if (part.kind != Part::Kind::volume || part.is_read_only) continue;
      if (!stack.find(key.first)->is_job) writers[part.source].insert(key.first);
    }
  }
  for (auto& [key, root] : all_) {
    for (const auto& [source, hosts] : writers) add_inner_parts(root, source);
    for (Part& part : root.parts) {
      for (const auto& [source, hosts] : writers) {
        if (!is_at_or_below(part.source, source)) continue;
        part.other_writers.insert(hosts.begin(), hosts.end());
      }
      part.other_writers.erase(key.first);
    }
  }
}

void HostRoots::use(NodeId host, const std::string& image,
                    const std::vector<std::string>& variables) {
  auto root = std::make_shared<HostRoot>(all_.at({host, image}));
  for (const std::string& variable : variables) set_variable(root->environment, variable);
  in_use_[host] = std::move(root);
}

std::shared_ptr<const HostRoot> HostRoots::of(NodeId host) const {
  const auto found = in_use_.find(host);
  return found == in_use_.end() ? nullptr : found->second;
}

std::vector<std::pair<NodeId, std::string>> HostRoots::paths_on_others(
    NodeId host, const std::string& path) const {
  std::vector<std::pair<NodeId, std::string>> paths;
  const Part* const own = of(host) ? of(host)->volume_of(path) : nullptr;
  if (own == nullptr) return paths;
  const std::string file = own->source + path.substr(own->target.size());
  for (const auto& [other, root] : in_use_) {
    for (const Part& part : root->parts) {
      if (other != host && part.is_mounted && is_at_or_below(file, part.source))
        paths.emplace_back(other, part.target + file.substr(part.source.size()));
    }
  }
  return paths;
}

std::vector<std::string> HostRoots::own_volumes(NodeId node) const {
  std::set<std::string> folders;
  for (const auto& [key, root] : all_) {
    for (const Part& part : root.parts) {
      if (key.first != node || part.kind != Part::Kind::volume || part.is_read_only) continue;
      const auto is_shared = [&part](const Part& inner) {
        return !inner.other_writers.empty() && is_at_or_below(inner.source, part.source);
      };
      if (std::ranges::none_of(root.parts, is_shared) && fs::is_directory(part.source)) {
        folders.insert(part.source);
      }
    }
  }
  std::vector<std::string> outermost;
  for (const std::string& folder : folders) {
    // NOLINTNEXTLINE(readability-suspicious-call-argument): the folder is the path here
    const auto has_it = [&](const std::string& kept) { return is_at_or_below(folder, kept); };
    if (std::ranges::none_of(outermost, has_it)) outermost.push_back(folder);
  }
  return outermost;
}

void set_variable(std::vector<std::string>& environment, const std::string& variable) {
  const std::string begin = variable.substr(0, variable.find('=')) + "=";
  std::erase_if(environment, [&](const std::string& one) { return one.starts_with(begin); });
  environment.push_back(variable);
}

}  // namespace faultline::virtual_time
