// ContainersEnvironment: the nodes are containers that run already, of Docker or Podman, with their
// own programs; image, host and Compose file stay as they are. Clients run on this machine. When
// the program ends, kill -9 included, the containers are put back into the state in which they were
// found: see restoration.hpp. For an upgrade, copies stand in for them: see copy.hpp.
//
// On one event loop and thread, the one that prepare() was called on, which must outlive it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/assertion_powers.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/tools/real_clock.hpp"
#include "harness/environments/containers/copy.hpp"
#include "harness/environments/containers/entrance.hpp"
#include "harness/environments/containers/image_power.hpp"
#include "harness/environments/containers/restoration.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/environments/containers/timed_log.hpp"
#include "harness/environments/linux/processor_waits.hpp"
#include "harness/environments/linux/program_starter.hpp"
#include "harness/environments/remote/changes.hpp"
#include "harness/environments/remote/links.hpp"

namespace faultline::containers {

class ContainersEnvironment final : public Environment,
                                    private NetworkPower,
                                    private ProcessPower,
                                    public ImagePower,
                                    private ProgramPower,
                                    private remote::NodeShell {
 public:
  // `nodes`: as many as the selection has, which only prepare() looks for.
  ContainersEnvironment(Selection selection, int nodes);
  ~ContainersEnvironment() override;  // when the containers are as they were

  int size() const override { return nodes_; }
  Clock& clock() override { return clock_; }
  Powers powers() override { return {this, this, nullptr, nullptr, this, this}; }
  Result<void> prepare(const std::string& directory) override;
  Task<Result<void>> settled() override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override;
  std::optional<Duration> take_processor_waits() override;

 private:
  void cut(const Grudge& links) override;
  void heal() override { cut({}); }
  void impair(const Links& links, const LinkFault& fault) override;
  std::string why_no_impairing() override { return why_no_delays(); }

  bool kill(NodeId node) override;
  bool start(NodeId node) override;
  bool pause(NodeId node) override;
  bool resume(NodeId node) override;

  Result<void> launch(NodeId, std::vector<std::string>) override { return {}; }  // it runs
  bool has_own_programs() const override { return true; }
  std::string death(NodeId node) override { return at(node).death; }
  std::string address(NodeId node) const override;
  std::string directory(NodeId) const override { return scratch_; }
  Result<int> open_socket() override;
  Task<Copies> copy_assertions(NodeId node) override;
  Task<Result<void>> begin_with(std::vector<std::string> images) override;
  void replace(NodeId node, std::string image) override;

  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) override;

  Task<Result<void>> run(NodeId node, std::string script) override;
  bool is_up(NodeId node) const override { return at(node).is_up; }
  remote::Addresses addresses() const override;

  struct Node {
    Container before;          // as it was found
    Container current;         // the one that faults are aimed at: `before`, or its last copy
    Container now;             // as it was last looked at
    std::string address;       // in the network that it shares with the others
    bool is_up = false;        // as far as is known; paused counts
    bool is_wanted_up = true;  // and not killed
    bool is_paused = false;
    bool is_away = false;  // from its networks
    std::string death;
    Time looked_at = 0;
    std::vector<LogLine> notes;
    Copies assertions;  // since they were last asked for

    std::string original_image;         // as `image inspect` describes it
    std::string image;                  // of the last copy, as ImagePower names it
    int created = 0;                    // the number of containers that were made for the node
    std::vector<std::string> replaced;  // the ids of earlier copies whose logs are not read yet
    std::string earlier_log;            // of the other earlier copies

    bool is_alive() const { return is_wanted_up && death.empty(); }
  };

  Result<void> find_nodes();
  Result<void> start_guardian(const std::string& directory);
  Result<void> start_containers();
  Result<void> enter_networks();
  void note(NodeId node, const std::string& what);
  void tell_guardian_that_we_live();

  // What follows takes its time.
  void change(NodeId node, const char* command, const std::string& done);
  Task<Result<void>> tell(std::vector<std::string> arguments);  // the tool
  Task<Result<void>> unpause(NodeId node);
  Task<Result<void>> look(NodeId node);
  Task<Result<void>> disconnect(NodeId node, bool away);
  Task<Result<void>> keep_assertions(NodeId node);
  Task<> watch();

  Task<std::string> output_of(std::vector<std::string> argv, std::string input, Duration timeout);
  Task<std::string> answer_of_tool(std::vector<std::string> arguments);
  Task<Result<Container>> create(NodeId node, std::string request);
  CopyOrder order_for(NodeId node, const std::string& image) const;
  Task<> check_image(NodeId node, std::string image);
  Task<bool> has_file(std::string container, std::string path);
  Task<> stop_originals();
  Task<> carry(NodeId node, std::vector<std::string> paths, std::string receiver);
  Task<> make_copy(NodeId node, std::string image);
  Task<Result<void>> try_to_copy(NodeId node, std::string image);
  Task<Result<void>> start_copy(NodeId node);
  Task<Result<void>> start_with(NodeId node, std::string image);

  void learn(NodeId node, const Container& now);
  bool may_have_changed(NodeId node) const;
  void disconnect(const Grudge& links);

  Node& at(NodeId node) { return all_[static_cast<std::size_t>(node)]; }
  const Node& at(NodeId node) const { return all_[static_cast<std::size_t>(node)]; }

  const Selection selection_;
  const int nodes_;
  asio::io_context loop_;
  RealClock clock_;
  std::string tool_;
  std::string network_;
  std::string scratch_;               // the clients' directory
  Restoration restoration_;           // what is in it
  std::optional<Entrance> entrance_;  // none: no root
  std::unique_ptr<local::Guardian> guardian_;
  bool is_lost_ = false;  // the guardian took us for gone
  std::string copy_failure_;  // why a container could not be copied; it ends the run
  std::optional<local::ProgramStarter> programs_;
  std::optional<remote::Changes> changes_;
  std::optional<remote::RemoteLinks> links_;
  std::vector<Node> all_;  // by node
  int copies_ = 0;         // of assertion files
  local::ProcessorWaits waits_;
  std::vector<std::string> own_addresses_;
};

}  // namespace faultline::containers
