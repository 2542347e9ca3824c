// FileCall: a system call of a node on a file, and the ways in which it can be made to fail. One
// thread.
#pragma once

#include <optional>
#include <string>

#include "harness/core/point.hpp"
#include "harness/environments/virtual/calls/reply.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Supervisor;

struct FileCall {
  PointCall call = PointCall::open;
  std::string path;                // It is relative if the file is in the node's directory.
  const char* context = nullptr;   // This word replaces the usual context of the point, as "link".
  const char* obstacle = nullptr;  // This says why the call has no point; see PointVisit.
};

// Returns what the thread is about to do, or nullopt if its call neither opens a file in its node's
// directory nor changes a file anywhere.
std::optional<FileCall> file_call_of(const Thread& thread);

// Returns four hexadecimal digits for the functions that led to the call. Only programs in Go are
// sure to have frame pointers, so it returns an empty text for all others.
std::string callers_of(const Thread& thread);

// Answers the call with an error number, such as EIO.
Reply fail_call(Supervisor& supervisor, Thread& thread, int error);
// Writes only the first half. Returns nullopt if the call cannot be cut short.
std::optional<Reply> write_half(Supervisor& supervisor, Thread& thread);

// Returns whether ext4 could refuse the call for lack of space.
bool needs_space(const Supervisor& supervisor, const Thread& thread);

}  // namespace faultline::virtual_time
