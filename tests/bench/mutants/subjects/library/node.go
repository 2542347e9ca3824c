package main

import (
	"encoding/binary"
	"log"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"subjects/service"
)

// read waits for its index from the leader, and then until that entry is applied.
type read struct {
	command service.Command
	index   uint64
}

// Node carries out what the library asks for.
type Node struct {
	service.Config
	raft       *raft.RawNode
	storage    *Storage
	members    raftpb.ConfState
	snapshotAt uint64           // The next snapshot is due when this index is applied.
	reads      map[uint64]*read // These reads have no index yet. The key is the command's ID.
	indexed    []*read
}

// Flush saves, sends and applies, in this order, until the library has no work left.
func (n *Node) Flush() {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.storage.save(ready)
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.restore(ready.Snapshot)
		}
		var unreachable []uint64
		for _, m := range ready.Messages {
			if !n.Network.Send(toWire(m)) {
				unreachable = append(unreachable, m.To)
			}
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		n.answerReads(ready.ReadStates)
		n.raft.Advance(ready)
		n.report(ready.Messages, unreachable)
		n.compact()
	}
}

// report treats each snapshot as delivered. If it was lost, the follower refuses the next append.
func (n *Node) report(sent []raftpb.Message, unreachable []uint64) {
	for _, m := range sent {
		if m.Type == raftpb.MsgSnap {
			n.raft.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
	for _, id := range unreachable {
		n.raft.ReportUnreachable(id)
	}
}

func (n *Node) restore(snapshot raftpb.Snapshot) {
	n.Store.Restore(snapshot.Data)
	n.members = snapshot.Metadata.ConfState
	n.snapshotAt = snapshot.Metadata.Index + n.SnapshotEvery
}

func (n *Node) apply(entry raftpb.Entry) {
	if entry.Type == raftpb.EntryNormal {
		n.Store.Apply(entry.Index, entry.Data)
		return
	}
	var change raftpb.ConfChange
	must(change.Unmarshal(entry.Data))
	n.Store.Apply(entry.Index, nil)
	// The library panics if a change leaves no voter.
	if len(n.members.Voters) > 1 || n.members.Voters[0] != change.NodeID {
		n.members = *n.raft.ApplyConfChange(change)
	}
	n.Store.Confirm(binary.BigEndian.Uint64(change.Context))
	// A new member refuses a snapshot that does not list it.
	n.snapshotAt = entry.Index
}

func (n *Node) answerReads(states []raft.ReadState) {
	for _, state := range states {
		id := binary.BigEndian.Uint64(state.RequestCtx)
		if read := n.reads[id]; read != nil {
			read.index = state.Index
			n.indexed = append(n.indexed, read)
			delete(n.reads, id)
		}
	}
	for len(n.indexed) > 0 && n.indexed[0].index <= n.Store.Applied {
		n.Store.Read(n.indexed[0].command)
		n.indexed = n.indexed[1:]
	}
}

func (n *Node) compact() {
	applied := n.Store.Applied
	if applied < n.snapshotAt {
		return
	}
	n.storage.takeSnapshot(applied, n.members, n.Store.Snapshot(), n.SnapshotEvery/4)
	n.snapshotAt = applied + n.SnapshotEvery
	log.Printf("saved a snapshot at %d", applied)
}
