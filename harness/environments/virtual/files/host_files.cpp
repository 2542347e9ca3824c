#include "harness/environments/virtual/files/host_files.hpp"

#include <fmt/format.h>

#include <fstream>

#include "harness/environments/linux/addresses.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::string_view kRelease = "6.1.0";
constexpr std::string_view kVersion = "#1 SMP PREEMPT_DYNAMIC";

std::string describe_processors(bool has_real_features) {
  std::string features = "flags\t\t: fpu tsc sse sse2";
  std::ifstream real(has_real_features ? "/proc/cpuinfo" : "");
  for (std::string line; std::getline(real, line);) {
    if (!line.starts_with("flags")) continue;
    features = line;
    break;
  }
  std::string text;
  for (const int number : {0, 1}) {
    text += fmt::format(
        "processor\t: {0}\nmodel name\t: x86-64\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\n"
        "siblings\t: 2\ncore id\t\t: {0}\ncpu cores\t: 2\n{1}\n\n",
        number, features);
  }
  return text;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> processor_files() {
  const std::string root = "/sys/devices/system/cpu/";
  std::vector<std::pair<std::string, std::string>> files;
  for (const char* name : {"online", "possible", "present"})
    files.emplace_back(root + name, "0-1\n");
  for (const int core : {0, 1}) {
    const auto add = [&](std::string_view name, const auto& value) {
      files.emplace_back(fmt::format("{}cpu{}/{}", root, core, name), fmt::format("{}\n", value));
    };
    add("online", 1);
    add("topology/core_id", core);
    add("topology/physical_package_id", 0);
    add("topology/thread_siblings", 1 << core);
    add("topology/thread_siblings_list", core);
    add("topology/core_cpus_list", core);
    add("topology/core_siblings", 3);
    add("topology/core_siblings_list", "0-1");
    add("cache/index0/level", 1);
    add("cache/index0/type", "Data");
    add("cache/index0/size", "32K");
    add("cache/index0/coherency_line_size", 64);
    add("cache/index0/shared_cpu_map", 1 << core);
    add("cache/index0/shared_cpu_list", core);
  }
  return files;
}

std::string names_of_hosts(int nodes) {
  std::string text = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n";
  for (NodeId node = kClients; node < nodes; ++node) {
    text += fmt::format("{}\t{}\n", local::address_of(node), node_name(node));
  }
  return text;
}

std::optional<std::string> told_of_kernel(std::string_view path, bool is_of_image) {
  if (path == "/proc/cpuinfo") return describe_processors(!is_of_image);
  constexpr std::pair<std::string_view, const char*> kTexts[] = {
      {"/proc/cmdline", "root=/dev/vda1\n"},
      {"/proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"},
      {"/proc/diskstats", ""},
      {"/proc/vmstat", ""},
      {"/proc/filesystems", "nodev\tproc\n\text4\n"},
      {"/proc/swaps", "Filename\tType\tSize\tUsed\tPriority\n"},
      {"/proc/sys/fs/aio-max-nr", "1048576\n"},
      {"/proc/sys/fs/aio-nr", "0\n"},
      {"/proc/sys/fs/file-nr", "1000\t0\t1048576\n"},
      {"/proc/sys/fs/file-max", "1048576\n"},
      {"/proc/sys/fs/nr_open", "1048576\n"},
      {"/proc/sys/kernel/cap_last_cap", "40\n"},
      {"/proc/sys/kernel/ngroups_max", "65536\n"},
      {"/proc/sys/kernel/ostype", "Linux\n"},
      {"/proc/sys/kernel/pid_max", "32768\n"},
      {"/proc/sys/kernel/threads-max", "32768\n"},
      {"/proc/sys/net/core/somaxconn", "4096\n"},
      {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
      {"/proc/sys/vm/max_map_count", "1048576\n"},
      {"/proc/sys/vm/overcommit_memory", "1\n"},
      {"/proc/sys/vm/swappiness", "1\n"}};
  for (const auto& [name, text] : kTexts) {
    if (name == path) return text;
  }
  return {};
}

std::optional<std::string> told_of_host(std::string_view path, const std::string& name,
                                        const std::string& hosts) {
  if (path == "/etc/hosts") return hosts;
  if (path == "/etc/hostname" || path == "/proc/sys/kernel/hostname") return name + "\n";
  if (path == "/etc/resolv.conf") return "# There is no name server.\n";
  if (path == "/proc/sys/kernel/osrelease") return fmt::format("{}\n", kRelease);
  if (path == "/proc/sys/kernel/version") return fmt::format("{}\n", kVersion);
  if (path == "/proc/version") return fmt::format("Linux version {} {}\n", kRelease, kVersion);
  return {};
}

std::optional<std::string> told_of_uptime(std::string_view path, const HostClock& clock, Time now) {
  if (path == "/proc/uptime") {  // The second number is the idle time.
    const Time hundredths = clock.own(now) / (10 * kMillisecond);
    return fmt::format("{0}.{1:02} {0}.{1:02}\n", hundredths / 100, hundredths % 100);
  }
  if (path != "/proc/stat") return {};
  return fmt::format(
      "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\ncpu1 0 0 0 0 0 0 0 0 0 0\nintr 0\n"
      "ctxt 0\nbtime {}\nprocesses 10\nprocs_running 1\nprocs_blocked 0\n",
      clock.wall / kSecond);
}

utsname system_of(const std::string& name) {
  utsname told{};
  const auto set = [](auto& field, std::string_view text) { text.copy(field, sizeof field - 1); };
  set(told.sysname, "Linux");
  set(told.nodename, name);
  set(told.release, kRelease);
  set(told.version, kVersion);
  set(told.machine, "x86_64");
  set(told.domainname, "(none)");
  return told;
}

}  // namespace faultline::virtual_time
