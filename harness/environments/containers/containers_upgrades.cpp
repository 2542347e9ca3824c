// ContainersEnvironment: replaces containers by copies that have another image; see copy.hpp.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <numeric>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/containers/containers_environment.hpp"

namespace faultline::containers {
namespace {

constexpr Duration kCopyTimeout = 600 * kSecond;

// Sends its input to the Docker Engine API, since the command line cannot create a container from
// the settings of another. The input stays open, or the daemon would cancel the request.
constexpr const char* kRequestScript =
    R"sh({ cat; sleep 600 2>/dev/null & } | "$1" system dial-stdio)sh";

// Reads the lines of paths_to_carry(), and copies them from the container $2 to $3. The container
// $4 has the untouched image of $2. A file or link that is the same there is left out, as after
// `chown -R /app`, since it would hide that of the new image. So is a directory of the image.
constexpr const char* kCarryScript = R"sh(tool=$1 from=$2 to=$3 untouched=$4 work=.carry.$$
content_in() {
  "$tool" cp "$1:$path" - >"$work/tar" || return
  entry=$(tar -tvf "$work/tar" | head -n 1)
  case $entry in
  -*) tar -xOf "$work/tar" | sha256sum ;;
  l*) printf 'link to %s' "${entry#* -> }" ;;
  '') return 1 ;;
  esac && rm "$work/tar"
}
carry() {
  rm -f "$work/failed"
  { "$tool" cp "$from:$path" - || : >"$work/failed"; } | "$tool" cp - "$to:$parent" &&
    [ ! -e "$work/failed" ]
}
mkdir "$work" || exit
while IFS= read -r line; do
  path=${line#? }
  parent=${path%/*}/
  case $line in C*)
    now=$(content_in "$from") && before=$(content_in "$untouched") || exit 1
    [ -n "$now" ] && [ "$now" != "$before" ] || continue ;;
  esac
  carry && continue
  # The new image may lack the directory.
  [ "$parent" != / ] && mkdir -p "$work/root$parent" &&
    tar -C "$work/root" --owner=0 --group=0 --mode=755 --no-recursion -cf - ".$parent" |
    "$tool" cp - "$to:/" && carry || exit 1
done)sh";

}  // namespace

// Returns all that the command prints. Throws EnvironmentLost if it fails: that is no fault of the
// system under test, and the node cannot be brought back.
Task<std::string> ContainersEnvironment::output_of(std::vector<std::string> argv, std::string input,
                                                   Duration timeout) {
  ProgramStart start;
  start.argv = std::move(argv);
  std::string output;
  CommandStreams streams;
  streams.input = std::move(input);
  streams.output = [&output](std::string_view bytes) { output += bytes; };
  const Result<Finished> run =
      co_await run_command(*this, clock_, start, timeout, std::move(streams));
  if (!run) throw EnvironmentLost(run.error().message);
  if (run->status == 0) co_return output;
  throw EnvironmentLost(run->errors.empty() ? fmt::format("status {}", run->status) : run->errors);
}

Task<std::string> ContainersEnvironment::answer_of_tool(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), tool_);
  return output_of(std::move(arguments), "", kCopyTimeout);
}

// Returns an error if the daemon refuses the request.
Task<Result<Container>> ContainersEnvironment::create(NodeId node, std::string request) {
  const std::string name =
      fmt::format("{}{}{}", at(node).before.name, kCopyInfix, ++at(node).created);
  restoration_.being_created.push_back(name);
  require<EnvironmentLost>(restoration_.write(scratch_));
  std::vector<std::string> argv = {"sh", "-c", kRequestScript, "sh", tool_};
  std::string input = fmt::format(
      "POST /containers/create?name={} HTTP/1.0\r\nContent-Type: application/json\r\n"
      "Content-Length: {}\r\n\r\n{}",
      name, request.size(), request);
  const std::string answer = co_await output_of(std::move(argv), std::move(input), kCopyTimeout);
  std::erase(restoration_.being_created, name);
  require<EnvironmentLost>(restoration_.write(scratch_));
  const std::size_t begin = std::min(answer.find("\r\n\r\n"), answer.size());
  const auto body = nlohmann::json::parse(answer.substr(begin), nullptr, false);
  if (!body.is_object()) throw EnvironmentLost("the daemon answers: " + answer.substr(0, 200));
  Result<Container> created = Error{body.value("message", "")};
  if (!body.contains("Id")) co_return created;
  argv = {"inspect", "--type", "container", name};
  const std::string inspected = co_await answer_of_tool(std::move(argv));
  created = require<EnvironmentLost>(parse_containers(inspected)).at(0);
  co_return created;
}

CopyOrder ContainersEnvironment::order_for(NodeId node, const std::string& image) const {
  const Node& known = at(node);
  return {known.before,  known.original_image,
          known.current, image.empty() ? known.before.image_id : image,
          network_,      scratch_};
}

Task<bool> ContainersEnvironment::has_file(std::string container, std::string path) {
  std::vector<std::string> arguments = {"cp", container + ":" + path, "-"};
  const Result<void> read = co_await tell(std::move(arguments));
  co_return read || !says_no_such_file(read.error().message);
}

Task<> ContainersEnvironment::check_image(NodeId node, std::string image) {
  const Container& original = at(node).before;
  const Result<Container> probe = co_await create(node, probe_request(order_for(node, image)));
  const std::string what =
      fmt::format("--versions: the image {} cannot replace {}", image, original.image);
  if (!probe) throw UsageError(what + ": " + probe.error().message);
  const std::vector<std::string> places = places_of_program(*probe);
  for (const std::string& place : places) {
    const bool is_in_mount = is_mounted(place, original);
    const std::string holder = is_in_mount ? original.id : probe->id;
    const bool is_there = co_await has_file(holder, place);
    if (!is_there) continue;
    if (!is_in_mount) co_return;
    throw UsageError(fmt::format(
        "{}: {} takes its program {} from a mount, so it would stay the same; put it in the images",
        what, original.name, place));
  }
  const std::string program = nlohmann::json::parse(probe->inspected).value("Path", "");
  throw UsageError(
      fmt::format("{}: it has no program {}, which {} would start", what, program, original.name));
}

// Copies the lines of paths_to_carry() from the node's current container to the receiver.
Task<> ContainersEnvironment::carry(NodeId node, std::vector<std::string> paths,
                                    std::string receiver) {
  const Container& from = at(node).current;
  std::string untouched;
  if (std::ranges::any_of(paths, [](const std::string& line) { return line.starts_with('C'); })) {
    const Result<Container> probe =
        co_await create(node, probe_request(order_for(node, from.image_id)));
    untouched = require<EnvironmentLost>(probe).id;
  }
  std::vector<std::string> argv = {"sh",  "-c",    kCarryScript, "sh",
                                   tool_, from.id, receiver,     untouched};
  std::string lines = fmt::format("{}\n", fmt::join(paths, "\n"));
  (void)co_await output_of(std::move(argv), std::move(lines), kCopyTimeout);
}

// The node's container must be stopped. It stays until the run ends, with its log.
Task<> ContainersEnvironment::make_copy(NodeId node, std::string image) {
  Node& known = at(node);
  const CopyOrder order = order_for(node, image);
  std::vector<std::string> argv = {"diff", known.current.id};
  const std::string diff = co_await answer_of_tool(std::move(argv));
  const std::vector<std::string> paths = paths_to_carry(order, diff);
  Result<Container> created = co_await create(node, copy_request(order));
  Container copy = require<EnvironmentLost>(created);
  if (!paths.empty()) {
    if (copy.is_read_only) created = co_await create(node, filler_request(order));
    const std::string receiver = require<EnvironmentLost>(created).id;
    co_await carry(node, paths, receiver);
  }
  copy.attachments = attachments_of_copy(known.before);
  for (const Attachment& each : copy.attachments) {
    if (each.network != network_) (void)co_await answer_of_tool(connecting(each, copy.id));
  }
  if (known.current.id != known.before.id) known.replaced.push_back(known.current.id);
  note(node, fmt::format("it is now the copy {}, image {}", copy.name,
                         image.empty() ? known.before.image : image));
  known.current = std::move(copy);
  known.image = std::move(image);
}

// Notes a failure for settled(), since Changes would take it for one of the node.
Task<Result<void>> ContainersEnvironment::try_to_copy(NodeId node, std::string image) {
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  try {
    co_await make_copy(node, std::move(image));
  } catch (const std::exception& e) {
    copy_failure_ =
        fmt::format("the container {} cannot be copied: {}", at(node).before.name, e.what());
    done = Error{copy_failure_};
  }
  co_return done;
}

Task<Result<void>> ContainersEnvironment::start_with(NodeId node, std::string image) {
  Node& known = at(node);
  Result<void> done = co_await keep_assertions(node);
  if (image != known.image) done = co_await try_to_copy(node, std::move(image));
  if (done) done = co_await start_copy(node);
  co_return done;
}

Task<Result<void>> ContainersEnvironment::start_copy(NodeId node) {
  Node& known = at(node);
  known.is_wanted_up = true;
  known.death.clear();
  note(node, LogNote::starting());
  std::vector<std::string> arguments = {"start", known.current.id};
  Result<void> done = co_await tell(std::move(arguments));
  if (done) done = co_await look(node);
  known.looked_at = 0;  // so that watch() sees at once if the new version gives up
  // Without root, a partition has taken the previous container out of its networks.
  if (done && known.is_away && known.now.in(network_) != nullptr) {
    known.is_away = false;
    done = co_await disconnect(node, true);
  }
  co_return done;
}

Task<> ContainersEnvironment::stop_originals() {
  std::vector<Container> originals;
  for (Node& node : all_) {
    node.is_wanted_up = node.is_up = false;
    originals.push_back(node.before);
  }
  restoration_.is_stopping = true;
  require<EnvironmentLost>(restoration_.write(scratch_));
  const Duration timeout = stop_patience(originals).count() * kSecond;
  (void)co_await output_of(stop_command(tool_, originals), "", timeout);
  restoration_.is_stopping = false;
  require<EnvironmentLost>(restoration_.write(scratch_));
}

Task<Result<void>> ContainersEnvironment::begin_with(std::vector<std::string> images) {
  Result<void> done = co_await settled();
  if (!done || images.empty()) co_return done;
  restoration_.has_copies = true;
  for (Node& node : all_) {
    std::vector<std::string> arguments = {"image", "inspect", "--format", "{{json .}}",
                                          node.before.image_id};
    node.original_image = co_await answer_of_tool(std::move(arguments));
  }
  for (const std::string& image : images) {
    for (NodeId node = 0; node < nodes_ && !image.empty(); ++node) {
      co_await check_image(node, image);
    }
  }
  std::vector<NodeId> order(all_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, has_lower_address, [this](NodeId node) { return at(node).now; });
  co_await stop_originals();
  for (const NodeId node : order) {
    changes_->add(node, [this, node, image = images.front()] { return try_to_copy(node, image); });
  }
  done = co_await settled();
  for (std::size_t i = 0; done && i < order.size(); ++i) {
    changes_->add(order[i], [this, node = order[i]] { return start_copy(node); });
    done = co_await settled();
  }
  co_return done;
}

void ContainersEnvironment::replace(NodeId node, std::string image) {
  changes_->add(node, [this, node, image = std::move(image)] { return start_with(node, image); });
}

}  // namespace faultline::containers
