// A node of a small replicated store on C-raft, spoken to over HTTP: registers that hold integers.
// How to ask is in the README. One thread: all that is called back is called by libuv's loop.
#include <algorithm>
#include <cinttypes>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

extern "C" {
// The static assertions in the header of 0.22.1 are valid only in C.
#define static_assert(...)
#include <raft.h>
#undef static_assert
#include <raft/uv.h>
}

#include "targets/craft/http.hpp"

namespace {

struct Command {  // an entry of the log; its size must be a multiple of eight
  enum Kind : std::int32_t { kRead, kWrite, kCas };
  Kind kind;
  // It is 0 in data that an older server has kept, whose snapshots have no running hash. The hash
  // leaves those commands out, since the snapshot of each node covers different ones.
  std::int32_t is_hashed;
  std::int64_t key;
  std::int64_t old;
  std::int64_t value;
};

struct Register {  // as it stands in a snapshot
  std::int64_t key;
  std::int64_t value;
};

struct Node {
  uv_loop_t loop{};
  raft_uv_transport transport{};
  raft_io io{};
  raft_fsm machine{};
  struct raft raft {};
  std::map<std::int64_t, std::int64_t> registers;
  std::uint64_t history = 0;  // a running hash of all applied commands
  bool reads_locally = false;
  std::size_t padding = 0;  // So many bytes follow each command in its entry.
} node;

[[noreturn]] void give_up(const char* what, int error) {
  std::fprintf(stderr, "%s: %s %s\n", what, raft_strerror(error), raft_errmsg(&node.raft));
  std::exit(1);
}

void check(const char* what, int error) {
  if (error != 0) give_up(what, error);
}

// The state machine. What apply() gives as a result comes to whoever asked.
const char kMismatch[] = "mismatch";

int apply(raft_fsm* /*machine*/, const raft_buffer* entry, void** result) {
  Command command{};
  if (entry->len < sizeof command) return RAFT_MALFORMED;
  std::memcpy(&command, entry->base, sizeof command);
  const std::string bytes(static_cast<const char*>(entry->base), sizeof command);
  if (command.is_hashed != 0)
    node.history = std::hash<std::string>()(std::to_string(node.history) + bytes);
  const auto found = node.registers.find(command.key);
  const bool matches = found != node.registers.end() && found->second == command.old;
  *result = nullptr;
  if (command.kind == Command::kWrite || matches) {
    node.registers[command.key] = command.value;
  } else {
    *result = const_cast<char*>(kMismatch);
  }
  return 0;
}

// A snapshot has the number of registers, the registers, and the running hash.
int take_snapshot(raft_fsm* /*machine*/, raft_buffer** buffers, unsigned* count) {
  std::vector<Register> all;
  for (const auto& [key, value] : node.registers) all.push_back({key, value});
  const std::size_t size = all.size() * sizeof all[0];
  *buffers = static_cast<raft_buffer*>(raft_malloc(sizeof(raft_buffer)));
  **buffers = {raft_malloc(size + 16), size + 16};  // the library frees both
  const std::uint64_t length = all.size();
  std::memcpy((*buffers)->base, &length, sizeof length);
  if (size > 0) std::memcpy(static_cast<char*>((*buffers)->base) + 8, all.data(), size);
  std::memcpy(static_cast<char*>((*buffers)->base) + 8 + size, &node.history, 8);
  *count = 1;
  std::fprintf(stderr, "taking a snapshot of %zu registers\n", all.size());
  return 0;
}

int restore(raft_fsm* /*machine*/, raft_buffer* buffer) {
  std::uint64_t length = 0;
  std::memcpy(&length, buffer->base, sizeof length);
  std::vector<Register> all(length);
  const char* const pairs = static_cast<char*>(buffer->base) + 8;
  const std::size_t size = length * sizeof all[0];
  if (buffer->len < size + 8) return RAFT_MALFORMED;
  if (length > 0) std::memcpy(all.data(), pairs, size);
  node.history = 0;
  if (buffer->len >= size + 16) std::memcpy(&node.history, pairs + size, 8);
  node.registers.clear();
  for (const Register& each : all) node.registers[each.key] = each.value;
  raft_free(buffer->base);
  return 0;
}

void answer_value(Connection& connection, std::int64_t key) {
  const auto found = node.registers.find(key);
  const bool exists = found != node.registers.end();
  answer(connection, "200 OK", exists ? std::to_string(found->second) : "null");
}

std::string leader() {
  raft_id id = 0;
  const char* address = nullptr;
  raft_leader(&node.raft, &id, &address);
  return address == nullptr ? "" : address;
}

// What the library refused at once. Only if it did not lead is it certain to be in no log.
void answer_refused(Connection& connection, int error, const std::string& path) {
  if (error != RAFT_NOTLEADER) return answer(connection, "504 Unknown", raft_strerror(error));
  const std::string known = leader();
  if (known.empty() || known == node.raft.address) {
    return answer(connection, "503 No Leader", "no leader");
  }
  const std::string place = known.substr(0, known.find(':')) + ":" + std::to_string(kClientPort);
  answer(connection, "307 Elsewhere", "", "Location: http://" + place + path + "\r\n");
}

struct Read {
  struct raft_barrier request;
  Asker asker;
  std::int64_t key;
};

void read(const Asker& asker, std::int64_t key, const std::string& path) {
  if (node.reads_locally) return answer_value(*asker, key);
  auto op = std::make_unique<Read>(Read{{}, asker, key});
  op->request.data = op.get();
  const int error =
      raft_barrier(&node.raft, &op->request, [](struct raft_barrier* done, int status) {
        const std::unique_ptr<Read> read(static_cast<Read*>(done->data));
        if (status != 0) return answer(*read->asker, "504 Unknown", raft_strerror(status));
        answer_value(*read->asker, read->key);
      });
  if (error != 0) return answer_refused(*asker, error, path);
  static_cast<void>(op.release());  // it is in the library's hands
}

struct Write {
  struct raft_apply request;
  Asker asker;
};

void write(const Asker& asker, const Command& command, const std::string& path) {
  const std::size_t size = sizeof command + node.padding;
  const raft_buffer entry{raft_malloc(size), size};
  std::memset(entry.base, ' ', size);
  std::memcpy(entry.base, &command, sizeof command);
  auto op = std::make_unique<Write>(Write{{}, asker});
  op->request.data = op.get();
  const auto done = [](struct raft_apply* applied, int status, void* result) {
    const std::unique_ptr<Write> write(static_cast<Write*>(applied->data));
    if (status != 0) return answer(*write->asker, "504 Unknown", raft_strerror(status));
    if (result != nullptr) return answer(*write->asker, "409 Conflict", kMismatch);
    answer(*write->asker, "200 OK", "");
  };
  const int error = raft_apply(&node.raft, &op->request, &entry, 1, done);
  if (error != 0) {
    raft_free(entry.base);
    return answer_refused(*asker, error, path);
  }
  static_cast<void>(op.release());
}

void answer_status(Connection& connection) {
  const std::string known = leader();
  answer(
      connection, known.empty() ? "503 No Leader" : "200 OK",
      "{\"leader\": \"" + known + "\", \"term\": " + std::to_string(node.raft.current_term) + "}");
}

// Answers from this node's own data, whoever leads.
void answer_contents(Connection& connection) {
  std::string dump = std::to_string(node.history) + " ";
  for (const auto& [key, value] : node.registers) {
    dump += std::to_string(key) + "=" + std::to_string(value) + " ";
  }
  answer(connection, "200 OK",
         "{\"applied\": " + std::to_string(raft_last_applied(&node.raft)) + ", \"hash\": \"" +
             std::to_string(std::hash<std::string>()(dump)) + "\"}");
}

std::optional<Command> command_in(const std::string& path) {
  std::int64_t key = 0;
  std::int64_t first = 0;
  std::int64_t second = 0;
  int end = 0;
  const auto is_whole = [&] { return end > 0 && static_cast<std::size_t>(end) == path.size(); };
  std::sscanf(path.c_str(), "/%" SCNd64 "/read%n", &key, &end);
  if (is_whole()) return Command{Command::kRead, 0, key, 0, 0};
  std::sscanf(path.c_str(), "/%" SCNd64 "/write/%" SCNd64 "%n", &key, &first, &end);
  if (is_whole()) return Command{Command::kWrite, 1, key, 0, first};
  std::sscanf(path.c_str(), "/%" SCNd64 "/cas/%" SCNd64 "/%" SCNd64 "%n", &key, &first, &second,
              &end);
  if (is_whole()) return Command{Command::kCas, 1, key, first, second};
  return std::nullopt;
}

std::span<const raft_server> members() {
  return {node.raft.configuration.servers, node.raft.configuration.n};
}

// Only a leader answers. It uses no barrier, since that entry would change what the nodes hold.
void list_members(Connection& connection, bool only_learners) {
  if (node.raft.state != RAFT_LEADER) return answer(connection, "503 No Leader", "not the leader");
  std::string list;
  for (const raft_server& server : members()) {
    if (only_learners && server.role == RAFT_VOTER) continue;
    list += std::string(list.empty() ? "\"" : ",\"") + server.address + '"';
  }
  answer(connection, "200 OK", "[" + list + "]");
}

struct Change {
  struct raft_change request;
  Asker asker;
  raft_id id;
  int role;  // the role that the server is to get
};

void end_change(struct raft_change* done, int status) {
  const std::unique_ptr<Change> change(static_cast<Change*>(done->data));
  if (status != 0) return answer(*change->asker, "504 Unknown", raft_strerror(status));
  answer(*change->asker, "200 OK", "");
}

// The library adds a server as a spare, which gets its role by a second change.
void assign_role(struct raft_change* request, int status) {
  const auto* const change = static_cast<Change*>(request->data);
  if (status == 0) status = raft_assign(&node.raft, request, change->id, change->role, end_change);
  if (status != 0) end_change(request, status);
}

struct Transfer {
  struct raft_transfer request;
  Asker asker;
};

void hand_over(const Asker& asker, raft_id id) {
  // The library may still use the message in a request after the callback, so none is ever freed.
  static std::deque<Transfer> transfers;
  Transfer& op = transfers.emplace_back(Transfer{{}, asker});
  op.request.data = &op;
  const int error = raft_transfer(&node.raft, &op.request, id, [](struct raft_transfer* done) {
    answer(*static_cast<Transfer*>(done->data)->asker,
           node.raft.state == RAFT_LEADER ? "504 Unknown" : "200 OK", "");
  });
  if (error != 0) answer(*asker, "504 Unknown", raft_strerror(error));
}

// `what` is add, demote, remove or lead. The library calls a learner a standby.
void change_members(const Asker& asker, std::string_view what, raft_id id, const char* address) {
  if (what == "lead") return hand_over(asker, id);
  auto* const change = new Change{{}, asker, id, what == "add" ? RAFT_VOTER : RAFT_STANDBY};
  change->request.data = change;
  const auto all = members();
  const auto known = std::ranges::find(all, id, &raft_server::id);
  int error = 0;
  if (what == "remove") {
    if (known == all.end()) return end_change(&change->request, 0);
    error = raft_remove(&node.raft, &change->request, id, end_change);
  } else if (known == all.end()) {
    error = raft_add(&node.raft, &change->request, id, address, assign_role);
  } else {
    (known->role == change->role ? end_change : assign_role)(&change->request, 0);
  }
  if (error != 0) end_change(&change->request, error);
}

void carry_out(const Asker& asker, const std::string& path) {
  if (path == "/step-down") return hand_over(asker, 0);  // The library chooses the successor.
  if (path == "/members" || path == "/learners") return list_members(*asker, path == "/learners");
  char what[8] = {};
  char address[64] = {};
  unsigned index = 0;
  if (std::sscanf(path.c_str(), "/members/%7[a-z]/%u/%63s", what, &index, address) == 3) {
    if (node.raft.state != RAFT_LEADER) return answer_refused(*asker, RAFT_NOTLEADER, path);
    return change_members(asker, what, index + 1, address);
  }
  if (path == "/status") return answer_status(*asker);
  if (path == "/contents") return answer_contents(*asker);
  const std::optional<Command> command = command_in(path);
  if (!command) return answer(*asker, "404 Not Found", "");
  if (command->kind == Command::kRead) return read(asker, command->key, path);
  write(asker, *command, path);
}

// The first start writes who the members are, all others find that.
void bootstrap(std::string_view members) {
  raft_configuration configuration{};
  raft_configuration_init(&configuration);
  for (raft_id id = 1; !members.empty(); ++id) {
    const std::string member(members.substr(0, members.find(',')));
    members.remove_prefix(std::min(member.size() + 1, members.size()));
    check("members", raft_configuration_add(&configuration, id, member.c_str(), RAFT_VOTER));
  }
  const int error = raft_bootstrap(&node.raft, &configuration);
  if (error != RAFT_CANTBOOTSTRAP) check("bootstrap", error);
  raft_configuration_close(&configuration);
}

// Later releases refuse a transport without a version. In 0.15 it has no such field.
void set_version(auto& transport) {
  if constexpr (requires { transport.version; }) transport.version = 1;
}

// After a failed disk, or a conflict with committed entries, the library stops for good. Only a
// restart helps then.
void abort_if_stopped(uv_prepare_t* /*watch*/) {
  if (node.raft.state != RAFT_UNAVAILABLE) return;
  std::fprintf(stderr, "the library has stopped: %s\n", raft_errmsg(&node.raft));
  std::abort();
}

}  // namespace

// usage: server INDEX ADDRESS:PORT MEMBERS barrier|local [EVERY,TRAILING [on|off [BYTES]]]
// The last three are for snapshots, pre-vote and the padding of entries. It keeps its log in the
// working directory.
int main(int argc, char** argv) {
  if (argc < 5 || argc > 8) return 2;
  if (argc > 7) node.padding = std::strtoull(argv[7], nullptr, 10) / 8 * 8;
  unsigned every = 500;
  unsigned trailing = 100;
  if (argc > 5 && std::sscanf(argv[5], "%u,%u", &every, &trailing) != 2) return 2;
  std::signal(SIGPIPE, SIG_IGN);  // of a peer that is gone, the library hears from write()
  const std::string address = argv[2];
  node.reads_locally = std::string_view(argv[4]) == "local";
  node.machine = {1, nullptr, apply, take_snapshot, restore, nullptr, nullptr};
  uv_loop_init(&node.loop);
  set_version(node.transport);
  check("transport", raft_uv_tcp_init(&node.transport, &node.loop));
  check("files", raft_uv_init(&node.io, &node.loop, ".", &node.transport));
  const raft_id id = std::strtoull(argv[1], nullptr, 10) + 1;
  // Release 0.22 seeds rand() from the clocks alone. Nodes that start in the same millisecond would
  // draw the same election timeouts, and split their votes again and again.
  std::srand(static_cast<unsigned>(std::rand()) + static_cast<unsigned>(id));
  check("raft", raft_init(&node.raft, &node.io, &node.machine, id, address.c_str()));
  raft_set_pre_vote(&node.raft, argc < 7 || std::string_view(argv[6]) == "on");
  raft_set_snapshot_threshold(&node.raft, every);
  raft_set_snapshot_trailing(&node.raft, trailing);
  // By default a snapshot that was lost is sent again only after 30 s, and the node seems stuck.
  raft_set_install_snapshot_timeout(&node.raft, 4000);
  bootstrap(argv[3]);
  check("start", raft_start(&node.raft));
  uv_prepare_t watch;
  uv_prepare_init(&node.loop, &watch);
  uv_prepare_start(&watch, abort_if_stopped);
  uv_tcp_t clients;
  serve_clients(node.loop, address.substr(0, address.find(':')), clients);
  return uv_run(&node.loop, UV_RUN_DEFAULT);
}
