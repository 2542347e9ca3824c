#include "targets/etcd/log_writer.hpp"

#include <algorithm>
#include <vector>

#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/base64.hpp"
#include "targets/engine/http_connection.hpp"
#include "targets/etcd/fields.hpp"
#include "targets/etcd/operating.hpp"

namespace faultline::etcd {
namespace {

// etcd writes many entries at once if they come at once; more connections than these gain nothing.
constexpr int kConnections = 32;
constexpr Duration kLongest = 12 * kSecond;  // for all of them, an election included
constexpr Duration kAskAgain = 50 * kMillisecond;

class LogWriter final : public LogPower {
 public:
  LogWriter(Environment& environment, const EtcdOptions& options, const std::string& version)
      : environment_(environment), options_(options), version_(version) {}

  std::int64_t enough() const override { return entries_to_miss(options_.snapshots, version_); }

  Task<std::int64_t> write(std::int64_t entries, NodeId without) override {
    Clock& clock = environment_.clock();
    const Time connections_end = clock.now() + options_.connections_end;
    Writing writing{entries, 0, clock.now() + kLongest, without};
    std::vector<Task<bool>> writers;
    for (int i = 0; i < kConnections; ++i) writers.push_back(write_some(writing));
    co_await all_of(std::move(writers));
    // Messages on the old connections to the node that was cut off would be enough to catch up.
    co_await sleep_until(clock, connections_end);
    co_return writing.written;
  }

 private:
  struct Writing {
    std::int64_t left;
    std::int64_t written;
    Time deadline;
    NodeId without;
  };

  // On one connection, to whoever leads, until all are written or the time is up.
  Task<bool> write_some(Writing& writing) {
    Clock& clock = environment_.clock();
    const HttpRequest nothing{"/v3/kv/deleterange",
                              R"({"key":")" + base64_encode("faultline/none") + R"("})"};
    while (writing.left > 0 && clock.now() < writing.deadline) {
      const std::optional<NodeId> node = co_await find_node(writing.without);
      if (node) {
        HttpConnection connection(*environment_.powers().launching, *node, options_.client.port);
        for (bool goes_on = true; goes_on && writing.left > 0;) {
          --writing.left;
          const Duration rest = std::max<Duration>(1, writing.deadline - clock.now());
          const HttpTimeouts timeouts{options_.client.connect_timeout,
                                      std::min(options_.client.read_timeout, rest)};
          const HttpAnswer answer = co_await connection.ask(nothing, timeouts);
          goes_on = is_done(answer);
          (goes_on ? writing.written : writing.left) += 1;
        }
      }
      const Time wake = clock.now() + kAskAgain;
      if (writing.left > 0) co_await sleep_until(clock, std::min(wake, writing.deadline));
    }
    co_return true;
  }

  Task<std::optional<NodeId>> find_node(NodeId without) {
    const std::vector<Informant> known = co_await informants(environment_, options_);
    for (const Informant& each : known) {
      if (each.node != without) co_return each.node;
    }
    co_return std::nullopt;
  }

  Environment& environment_;
  const EtcdOptions& options_;
  const std::string& version_;
};

}  // namespace

std::unique_ptr<LogPower> make_log_writer(Environment& environment, const EtcdOptions& options,
                                          const std::string& version) {
  return std::make_unique<LogWriter>(environment, options, version);
}

}  // namespace faultline::etcd
