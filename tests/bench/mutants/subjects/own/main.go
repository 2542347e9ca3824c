// This program is a store of registers on a Raft of our own. It has pre-votes, pipelined appends,
// reads by read index, snapshots and log compaction. Its members are fixed.
package main

import "subjects/service"

type (
	Entry   = service.Entry
	Message = service.Message
)

func main() {
	service.Run(func(config service.Config) service.Node { return newRaft(config) })
}

// Status reports the role and the stored term.
func (r *Raft) Status() map[string]any {
	return map[string]any{"leads": r.role == leader, "term": r.term}
}
