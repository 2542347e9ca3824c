// Container: what Docker or Podman says of one. A value, and pure functions on such.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::containers {

// Its end in a network.
struct Attachment {
  std::string network;  // its name
  std::string address;  // IPv4; empty while the container is down
  std::string ipv6;
  std::string fixed_address;  // that it was given; empty: any
  std::string fixed_ipv6;     // as above
  std::vector<std::string> aliases;
  std::vector<std::string> links = {};  // "db-1:db": by which names it knows other containers
  std::string mac_address = {};         // empty if Docker has derived it from the IPv4 address
};

struct Mount {
  std::string type;         // "volume", "bind" or "tmpfs"
  std::string name;         // of a volume
  std::string source;       // the path on the host
  std::string destination;  // the path in the container
  bool is_writable = false;
  std::string options = {};  // as they follow the destination in --volume: "ro,z,rslave"
};

// The label of a container that we made (copy.hpp). Its value is the id of the original.
inline constexpr const char* kCopyLabel = "faultline.copy-of";
// Its name is that of the original, this text, and a number. The label alone proves nothing, since
// `docker commit` hands it on to an image, and so to containers of the user.
inline constexpr const char* kCopyInfix = "-faultline-";

struct Container {
  std::string id;
  std::string name;     // "kv_etcd1_1"
  std::string image;    // as it was named
  std::string project;  // of Compose, as are the next
  std::string service;
  int number = 0;  // among those of the service
  bool is_one_off = false;
  std::vector<std::string> compose_files;  // full paths
  pid_t pid = 0;                           // on the host; 0: it is down
  bool running = false;                    // or paused
  bool paused = false;
  int exit_code = 0;             // of its last life
  bool lacked_memory = false;    // and so the kernel ended it
  bool removes_itself = false;   // when it ends: --rm
  std::string borrowed_network;  // "host", "container:..."; empty: it has one of its own
  std::vector<Attachment> attachments;
  std::string assertion_file;         // that its ANTITHESIS_SDK_LOCAL_OUTPUT names; empty: none
  std::string shared_assertion_file;  // sdk.jsonl in its ANTITHESIS_OUTPUT_DIR; empty: none
  std::string image_id;
  std::vector<Mount> mounts;
  bool is_read_only = false;   // its own file system
  bool is_restarting = false;  // its program has ended, and a restart policy waits to start it
  int stop_timeout_s = 10;     // `stop` kills it after this time; negative: never
  std::string copy_of;         // the value of kCopyLabel, if the name has kCopyInfix
  std::string inspected;       // all that `inspect` said, as JSON

  const Attachment* in(const std::string& network) const;
};

// Of `inspect`. Error: it is not what Docker or Podman would say.
Result<std::vector<Container>> parse_containers(const std::string& text);

// n2 comes before n10: by service, name and number.
void sort_by_name(std::vector<Container>& containers);

// A network gives out the lowest free address. Containers that are started in this order therefore
// get their addresses again.
bool has_lower_address(const Container& a, const Container& b);

// Returns whether `cp` failed since the file is not there, in the words of Docker or Podman.
bool says_no_such_file(const std::string& said);

// The name of the network that all of them are in; empty if there is none.
std::string shared_network(const std::vector<Container>& containers);

}  // namespace faultline::containers
