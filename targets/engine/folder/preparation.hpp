// The commands that prepare a cluster: 'install' and 'files' before its nodes start, 'setup' and
// 'sync' afterwards. On the event loop. An error says what failed on which node, and what it
// printed.
#pragma once

#include "targets/engine/folder/asking.hpp"
#include "targets/engine/folder/folder_target.hpp"

namespace faultline::folder {

// Runs 'install' for all nodes at the same time.
Task<Result<void>> install_on_nodes(const FolderOptions& options, Asked asked);

// Writes each node's configuration files, so that they survive a power failure.
Task<Result<void>> write_files(const FolderOptions& options, Asked asked);

// Returns the number of nodes that start before the setup. The next one needs a secret from it.
int nodes_before_secrets(Asked asked);

// Starts the nodes from `first` up to `end`. With 'bootstrap', each one waits until those before it
// are ready.
Task<Result<void>> launch_nodes(const FolderOptions& options, Asked asked, NodeId first,
                                NodeId end);

// Waits until the nodes listen, and runs the 'setup' of each role and then that of the target. It
// starts the remaining nodes once it has all secrets. A command that fails is tried again until the
// time for a start that began at `begin` is up, since a node that listens may not work yet.
Task<Result<void>> run_setup(const FolderOptions& options, Asked asked, Time begin);

// Makes all that the nodes have written durable. It does nothing where the power cannot fail.
Task<Result<void>> sync_disks(const FolderOptions& options, Asked asked);

}  // namespace faultline::folder
