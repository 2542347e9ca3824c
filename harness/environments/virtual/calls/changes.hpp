// What calls that change files of the kernel's have in common: a power failure may take the change
// back, and programs see when it was. One thread.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <optional>
#include <string>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

// Where we find a program's open file.
std::string our_descriptor(const Thread& thread, int descriptor);

// To be called before the thread writes so much to one of the kernel's files, at an offset or where
// it stands. `at_once`: its bytes are safe when the call ends. Returns an error number below 0 if
// the disk refuses it, else 0.
long begin_write(Supervisor& supervisor, const Thread& thread, int descriptor, std::size_t size,
                 std::optional<off_t> offset = {}, bool at_once = false);

// Has the kernel carry out the thread's call, which changes these names, and returns its result.
long change_names(Supervisor& supervisor, Thread& thread, const NameCall& call);

// Whether a read of the file fails, as its disk is broken.
bool fails_to_read(Supervisor& supervisor, const Thread& thread, int descriptor);

// To be called when the thread syncs the file.
void note_sync(Supervisor& supervisor, const Thread& thread, int descriptor);

// Has the kernel carry out the thread's read of a file, and then damages the bytes in `pieces` as
// the corruption of its disk says. Without an offset, the read starts at the file position.
long read_corrupted(Supervisor& supervisor, Thread& thread, int descriptor, const Pieces& pieces,
                    std::optional<off_t> offset);

// The file at the path, which is ours, has changed; or a name for one has come or gone there.
void note_change(Supervisor& supervisor, const Thread& thread, const std::string& path);
void note_change_of_name(Supervisor& supervisor, const Thread& thread, const std::string& path);
Time time_of_day(const Supervisor& supervisor, const Thread& thread);  // by its host's clock

}  // namespace faultline::virtual_time
