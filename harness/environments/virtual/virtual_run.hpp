// run_in_virtual_time: runs a controller in a world of hosts, which is new or goes on from a
// checkpoint. Processes of this program do it: a supervisor in namespaces of its own, under which
// everything runs; it ends with us, and with it all the rest. Of a process with one thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/result.hpp"
#include "harness/core/time.hpp"
#include "harness/coverage/shared_probes.hpp"
#include "harness/environments/linux/host_folders.hpp"
#include "harness/environments/stack/stack.hpp"
#include "harness/environments/virtual/checkpoints/shelf.hpp"
#include "harness/environments/virtual/disk/power_failure.hpp"
#include "harness/environments/virtual/processes/counting_loop.hpp"
#include "harness/messages/mapping.hpp"

namespace faultline::virtual_time {

// Where the controller finds the run's directory.
inline constexpr const char* kRunDirectory = "/mnt/run";

// Where the host's /tmp is.
std::string temporary_directory(NodeId host);

// How a run shares its past with others. Moments are times of the run; 0 is when its target is up.
struct Sharing {
  Shelf* shelf = nullptr;  // null: it does not
  KeyOfPast key_of_past = {};
  std::vector<Time> saves = {};  // The world is saved at these moments, and at 0.
  std::string family = {};       // If one run cannot be restored, the others do not try.
};

struct VirtualRun {
  // Says how the messages between its hosts are read.
  struct Messages {
    bool are_read = false;  // A run with a trace reads them in any case.
    bool names_kinds =
        false;  // Points are named by the kinds of messages, and not by their shapes.
    bool are_filtered = false;  // The controller may hold, drop and count them.
    std::shared_ptr<const messages::Mapping> mapping = nullptr;  // It is null without a protocol.
    std::function<std::unique_ptr<ProtocolCheck>()> make_check = nullptr;  // It may be null.
  };

  int nodes = 3;
  std::uint64_t seed = 1;
  Duration latency = 0;  // of a message between hosts, on average
  PowerFailure power_failure = PowerFailure::any;
  bool disks_fail = false;      // they may be told to
  bool wipes_disks = false;     // The installed files are copied for that.
  bool has_points = false;      // Faults can strike at points.
  bool installed = false;       // LaunchingPower::is_installed()
  bool trace = false;           // of the messages between hosts, in the run's directory
  bool calls = false;           // of what stopped programs, there, too: calls.txt
  bool answers_inside = true;   // Programs answer some of their calls without a stop.
  bool has_shortcuts = false;   // Programs can skip stops; see loading/shortcuts.hpp.
  bool takes_shortcuts = true;  // Turning this off costs time, and must change nothing.
  Time stop_at = kNever;        // then all stands still, until `stopped` returns
  // Called outside of the world, with the number of a process that sees its files. What is in it is
  // told by the files in `stopped`, in the run's directory (standstill_files.hpp).
  std::function<void(pid_t guardian)> stopped;
  // Gets sentences that the user should read at once. Null: nobody reads them.
  std::function<void(const std::string&)> note = nullptr;
  std::string directory;               // of the run
  std::vector<std::string> arguments;  // of this program, as the controller
  Sharing sharing = {};
  local::HostFolders folders = {};
  std::string history = {};  // the name of the file in which the controller records the run
  std::vector<CountingLoop> counting_loops = {};
  // Its hosts run images. Its bundle is stored in the run, and has the folders of the images.
  std::shared_ptr<const stack::Stack> stack = nullptr;
  int processors = 0;            // Each host has so many. With 0 the seed chooses one or two.
  std::string search_path = {};  // This is the PATH of its programs. If it is empty, they get ours.
  Duration resend_interval = 0;  // See TestPlan.
  int switches = 0;              // See TestPlan.
  // The controller is no client and makes few calls. Its code is then left as it is, and it is not
  // traced while it loads.
  bool has_idle_controller = false;
  Messages messages = {};
  coverage::SharedProbes* probes = nullptr;  // If there are any, they measure these source files.
  coverage::PathFilter covered_paths = {};
  int debugger = -1;  // With this socket the run does what a debugger says; see inspection/.
};

// How it went.
struct VirtualEnd {
  int status = 0;                     // the controller's, as a shell has it
  std::string said;                   // what it wrote to standard error
  std::string fingerprint;            // of all that programs did: the same in every run of a seed
  std::uint64_t stops = 0;            // system calls that were answered
  std::uint64_t forced = 0;           // where threads had to be interrupted, so that it may differ
  std::vector<std::string> refusals;  // "redis-server: io_uring"
  Duration run_time = 0;              // the virtual time that passed
  std::map<std::string, Duration> busy = {};  // the real time that each program took: "etcd on n1"
  std::string why_forced = {};                // a sentence, if `forced` is not 0
  bool is_halted = false;  // The world was ended where it was, and `status` means nothing.
  std::string stall = {};  // why the watchdog halted it; empty if `should_stop` did
  std::vector<std::string> machine_files = {};  // the paths that its programs depend on
  Duration cpu = 0;  // All processes of the world used so much CPU time for this run.
  // A sentence, if the tested command has failed and has computed while a timer was due.
  std::string missed_timer = {};
  Duration busy_nodes = 0;  // These are the sums of `busy`, without the controller.
  Duration busy_clients = 0;
};

// Returns a sentence that names the programs which kept the processor busy, if the run took at
// least ten seconds and was slower than real time. Otherwise it returns an empty text.
std::string explain_slowness(const VirtualEnd& end);

// `should_stop` is asked now and then. The controller then gets SIGTERM, and has a second to end
// before the world is halted. Error: the world cannot be made here, or everything in it came to a
// standstill.
Result<VirtualEnd> run_in_virtual_time(const VirtualRun& run,
                                       const std::function<bool()>& should_stop);

}  // namespace faultline::virtual_time
