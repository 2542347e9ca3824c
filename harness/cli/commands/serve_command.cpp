// faultline serve: the stored runs in a browser. Read-only.
#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/registry/registry.hpp"
#include "harness/serve/results_tree.hpp"
#include "harness/serve/router.hpp"
#include "harness/serve/server.hpp"

namespace faultline::cli {
namespace {

struct ServeOptions {
  std::string results = kResultsRoot;
  std::string port = "8080";
  std::string address = "127.0.0.1";
  std::optional<std::string> hosts;
};

void serve_runs(const ServeOptions& options) {
  const serve::ResultsTree tree = require<UsageError>(serve::ResultsTree::open(options.results));
  const auto hosts =
      options.hosts ? parse_names("--host", *options.hosts) : std::vector<std::string>();
  // In Jepsen, --host is the address on which the server listens.
  if ((options.hosts == "0.0.0.0" || options.hosts == "::") &&
      options.address == ServeOptions().address)
    throw UsageError("--host: to listen on all addresses, pass --address " + *options.hosts);
  serve::Router router(tree, hosts);
  serve::ServerOptions listening;
  listening.address = options.address == "localhost" ? "127.0.0.1" : options.address;
  listening.port = static_cast<std::uint16_t>(parse_whole("--port", options.port, 0, 65535));
  const auto server = require<UsageError>(serve::Server::listen(
      listening, [&](const serve::Request& request) { return router.answer(request); }));
  server->stop_on_signals();
  // Whose own files are written to while we ask whether they are.
  std::signal(SIGIO, SIG_IGN);
  if (!server->is_loopback()) {
    fmt::print(stderr, "faultline: warning: anyone who can reach {} can read {}\n", options.address,
               options.results);
  }
  fmt::print("{} shows the runs in {}; stop it with Ctrl-C\n", server->url(), options.results);
  flush_output();
  server->run();
}

}  // namespace

void add_serve_command(Command& program) {
  auto options = std::make_shared<ServeOptions>();
  Command& command = program.add_command("serve", "Browse the stored runs in a web browser");
  command.examples = {{"serve", "at http://127.0.0.1:8080"},
                      {"serve --port 0", "at any free port"}};
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_value("--port", options->port, "PORT", "port to listen on; 0: any free one");
  command.add_value(
      "--address", options->address, "ADDRESS",
      "IP address to listen on; any but the default lets other machines read the runs, too");
  command.add_value("--host", options->hosts, "NAMES",
                    "names by which browsers may reach it, besides localhost and its address");
  command.footer = "Exit codes: 0 ended by a signal, 254 bad usage or the port is taken.";
  command.run = [options] {
    serve_runs(*options);
    return 0;
  };
}

}  // namespace faultline::cli
