#include "harness/environments/virtual/network/printed_messages.hpp"

#include <arpa/inet.h>
#include <fcntl.h>

#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/messages/message_tap.hpp"

namespace faultline::virtual_time {

void PrintedMessages::read(NodeId node, const std::string& path, std::int64_t size) {
  std::int64_t& begin = read_[path];
  const FileDescriptor log(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!log.is_open() || size <= begin) return;
  const std::string text = read_extent(log, {begin, size});
  std::string_view rest = text;
  int count = 0;
  for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    count += read_line(node, rest.substr(0, end)) ? 1 : 0;
    rest.remove_prefix(end + 1);
    begin += static_cast<std::int64_t>(end) + 1;
  }
  // A buffer changes the order of the messages of different nodes.
  constexpr int kMinBuffered = 8;
  constexpr std::size_t kSmallestBuffer = 4096;
  if (count < kMinBuffered || text.size() < kSmallestBuffer) return;
  exchange_.tap->give_up(
      node_name(node) + " prints many messages at once, but must flush its output after each",
      exchange_.run_time());
}

bool PrintedMessages::read_line(NodeId node, std::string_view line) {
  constexpr std::string_view kMarker = "faultline-message ";
  const std::size_t marker = line.find(kMarker);
  if (marker == std::string_view::npos) return false;
  const Json printed = messages::parse_neutral(line.substr(marker + kMarker.size()));
  const auto field = printed.find("to");
  const std::string to =
      field != printed.end() && field->is_string() ? field->get<std::string>() : "";
  const std::string host = to.substr(0, to.find(':'));
  std::optional<NodeId> receiver = node_named(host);
  if (in_addr address{}; ::inet_pton(AF_INET, host.c_str(), &address) == 1)
    receiver = exchange_.host_of({ntohl(address.s_addr)}, node);
  if (receiver) {
    exchange_.tap->note_printed(node, *receiver, printed, exchange_.run_time());
    return true;
  }
  exchange_.tap->give_up(
      node_name(node) + " has printed a message that is not JSON, or whose \"to\" is no node: " +
          printable(line.substr(marker + kMarker.size(), 100)),
      exchange_.run_time());
  return true;
}

}  // namespace faultline::virtual_time
