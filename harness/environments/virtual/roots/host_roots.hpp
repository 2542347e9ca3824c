// HostRoots: the roots of all hosts of a stack, and which of them each host runs now. It is for the
// supervisor's process. One thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/environments/linux/file_view.hpp"
#include "harness/environments/stack/stack.hpp"
#include "harness/environments/virtual/roots/host_root.hpp"

namespace faultline::virtual_time {

// Opens the folder of each image for each host that may run it. Call it before the world's own file
// systems can hide the cache, and give the result to the view. Without a stack there are none.
std::map<std::string, FileDescriptor> open_images(const stack::Stack* stack);

class HostRoots {
 public:
  // Fills the volumes, and writes what Docker adds to an image, such as /etc/hosts. The view must
  // have the images. `world_files` are shown to all hosts at the supervisor's own paths.
  static Result<HostRoots> make(const stack::Stack& stack, const local::FileView& view,
                                const std::vector<std::string>& world_files);

  // Programs that start on the host from now on run in that image, with these further variables.
  void use(NodeId host, const std::string& image, const std::vector<std::string>& variables);

  std::shared_ptr<const HostRoot> of(NodeId host) const;  // null: it has the machine's files
  bool is_node(NodeId host) const { return host != kClients && host < nodes_; }

  // Returns the paths by which other hosts know a file that this host has on a volume.
  std::vector<std::pair<NodeId, std::string>> paths_on_others(NodeId host,
                                                              const std::string& path) const;
  // Returns the folders of the disk to which this node writes, and no other host.
  std::vector<std::string> own_volumes(NodeId node) const;

 private:
  void find_other_writers(const stack::Stack& stack);

  int nodes_ = 0;
  std::map<std::pair<NodeId, std::string>, HostRoot> all_;
  std::map<NodeId, std::shared_ptr<const HostRoot>> in_use_;
};

// Gives a variable of the list, NAME=VALUE, another value, or adds it.
void set_variable(std::vector<std::string>& environment, const std::string& variable);

}  // namespace faultline::virtual_time
