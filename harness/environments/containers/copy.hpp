// A copy of a container has its configuration and its data, but another image. A run with
// --versions works on copies only, while all originals are stopped. If only the upgraded nodes went
// back to their old data afterwards, they would have forgotten what they promised to the others.
//
// These functions decide what a copy looks like. They change nothing.
#pragma once

#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/containers/container.hpp"

namespace faultline::containers {

// Returns an error, with the remedy, if copies of these containers could not stand in for them.
Result<void> check_copyable(const std::vector<Container>& containers);

// Returns whether the container has both the label and the name of a copy of `original`.
bool is_copy_of(const Container& container, const Container& original);

// The names of the volumes that hold the data of a container's copies begin with this.
std::string volume_prefix(const Container& original);

// Returns the networks of a copy. It also answers to the name of the original.
std::vector<Attachment> attachments_of_copy(const Container& original);

struct CopyOrder {
  const Container& original;
  const std::string& original_image;  // as `image inspect` describes it
  const Container& previous;          // has the data: the original, or the last copy
  std::string image;
  std::string network;  // the copy is created in this one, and must be connected to the others
  std::string run;      // differs from run to run, so that no volume that was left is used again
};

// Each returns the body of a request to create a container, for the Docker Engine API.
std::string copy_request(const CopyOrder& order);
// This container only receives the data for the volumes, if the copy's file system is read-only.
std::string filler_request(const CopyOrder& order);
// This container only shows the files of the image, and which program a copy would start.
std::string probe_request(const CopyOrder& order);

// Returns the paths at which the probe would look for its program, in that order.
std::vector<std::string> places_of_program(const Container& probe);

// Returns whether the path lies in a mount of the container.
bool is_mounted(const std::string& path, const Container& container);

// Returns what must be carried from the previous container to the next, given the output of `diff`
// for it. "A /data" stands for a whole tree, and "C /etc/kv.conf" for something that the image has
// and the node has touched, if only by chown.
std::vector<std::string> paths_to_carry(const CopyOrder& order, const std::string& diff);

}  // namespace faultline::containers
