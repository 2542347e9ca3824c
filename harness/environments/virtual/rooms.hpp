// The state of a virtual world, by the folder that deals with it. The supervisor owns one of each.
// All of it is plain memory of the supervisor's process, except for the pages of the clocks and the
// kernel's files that it holds open, so a fork of that process saves it. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/environments/linux/file_view.hpp"
#include "harness/environments/sim/network.hpp"
#include "harness/environments/virtual/calls/futexes.hpp"
#include "harness/environments/virtual/debugging/log_times.hpp"
#include "harness/environments/virtual/disk/corruption.hpp"
#include "harness/environments/virtual/disk/disk.hpp"
#include "harness/environments/virtual/files/file_numbers.hpp"
#include "harness/environments/virtual/files/file_times.hpp"
#include "harness/environments/virtual/files/file_transfer.hpp"
#include "harness/environments/virtual/files/machine_files.hpp"
#include "harness/environments/virtual/files/observed_files.hpp"
#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/network/sockets.hpp"
#include "harness/environments/virtual/processes/kinship.hpp"
#include "harness/environments/virtual/processes/process.hpp"
#include "harness/environments/virtual/processes/scheduler.hpp"
#include "harness/environments/virtual/roots/host_roots.hpp"
#include "harness/environments/virtual/world.hpp"

namespace faultline::virtual_time {

struct WorldOptions {
  int nodes = 3;  // with the helpers of the stack
  std::uint64_t seed = 1;
  Duration latency = 1'500 * kMicrosecond;  // of a message between hosts, on average
  PowerFailure power_failure = PowerFailure::any;
  bool disks_fail = false;     // now and then, or return wrong data: see Disk and Corruption
  bool has_points = false;     // They are counted, and faults can strike there.
  bool answers_inside = true;  // Otherwise every call that we answer stops; see KnownAnswers.
  Time stop_at = kNever;       // of the run: then `stopped` is called, once
  std::string directory;       // in memory, ours alone
  std::string trace;           // a file for the messages between hosts; empty: none
  std::string calls;           // the same for every system call that stopped
  std::string history;         // the file in which the controller records the run
  const stack::Stack* stack = nullptr;  // null: no host runs an image
  int processors = 0;                   // See VirtualRun.
  bool names_kinds = false;             // See VirtualRun::Messages.
  bool has_shortcuts = false;           // See VirtualRun.
  bool takes_shortcuts = true;          // See VirtualRun.
};

struct Loading {
  explicit Loading(const WorldOptions& options);

  KnownCode& known_code(const Process& process);

  ClockPages pages;
  const bool answers_inside;
  const bool has_shortcuts;
  const bool takes_shortcuts;
  bool has_idle_controller = false;        // See VirtualRun.
  std::map<std::string, KnownCode> known;  // by HostRoot::code; empty for the machine's files
  std::uint64_t count = 0;  // of the programs that were loaded
  std::uint64_t memories = 0;  // the address spaces that were made
};

struct Network {
  Network(const WorldOptions& options, World& world);

  sim::Network links;
  Exchange exchange;
  std::string hosts_file;  // for the programs that have the machine's files
};

struct Files {
  Files(const WorldOptions& options, World& world);
  // The files of a device were copied to another one, with their inode numbers.
  void move(dev_t from, dev_t to);
  // A file of the view has got another number.
  void renumber(dev_t device, ino_t from, ino_t to);
  // Returns whether the device is an overlay, or a file system in the world's memory.
  bool is_of_world(dev_t device) const;

  const bool disks_fail;
  local::FileView view;  // of the machine's files
  MachineFiles used;
  HostRoots roots;
  std::set<NodeId> syncing_off_disk;  // These have synced a file that is on no volume.
  std::set<std::string> unlisted;     // The listing of a folder leaves out these paths.
  FileNumbers numbers;
  FileTimes times;
  Disk disk;
  Corruption corruption;
  FileTransfer transfer;
  std::vector<std::weak_ptr<ChangeFile>> watchers;  // They are looked at after each stop.
  bool are_watched_by_program = false;              // Not only the controller has made one.
  std::map<std::pair<dev_t, ino_t>, std::weak_ptr<Pipe::Channel>> named_pipes;
};

struct Processes {
  Processes(const WorldOptions& options, World& world, KnownAnswers& answers);

  Alarms alarms;
  Scheduler scheduler;
  Futexes futexes;
  Kinship kinship;
  const int processors;             // that programs believe to have: one or two, as the seed says
  bool interrupts_threads = false;  // between two system calls
  int switches = 0;                 // See TestPlan.
  bool have_mounted = false;        // Then the world cannot be saved.
  int next_segment = 0;             // the id of the next piece of System V shared memory
  std::vector<std::unique_ptr<Process>> all;  // Those that have ended stay.
  std::vector<std::unique_ptr<Thread>> threads;
};

struct Debugging {
  std::unique_ptr<sim::Trace> trace;  // null: none was asked for
  std::ofstream calls;                // open if they were asked for
  std::function<void()> stopped;      // All stands still until it returns.
  LogTimes log_times;
};

// A program has asked for something that the world does not have.
struct Refusal {
  std::string program;
  std::string what;
  friend auto operator<=>(const Refusal&, const Refusal&) = default;
};

struct Tally {
  std::uint64_t fingerprint = 0;  // of all registers at each stop, and the time
  std::uint64_t stops = 0;
  std::uint64_t forced = 0;  // threads that were interrupted by the real clock: not repeatable
  std::string why_forced;    // a sentence about the first of them
  std::set<Refusal> refusals;
  // The real time that each program took, with our answers to its calls: "etcd on n1". It is
  // sampled by the real clock, so nothing in the run may depend on it.
  std::map<std::string, Duration> busy;
  Duration cpu = 0;  // This is the CPU time of the run's processes that have ended.
};

}  // namespace faultline::virtual_time
