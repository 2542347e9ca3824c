package main

import (
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"subjects/disk"
)

// record is one atomic change. Only the first record of the file can have a snapshot.
type record struct {
	Snapshot  *raftpb.Snapshot `json:",omitempty"`
	HardState raftpb.HardState
	Entries   []raftpb.Entry
}

// Storage is the library's MemoryStorage, with a copy in a write-ahead log.
type Storage struct {
	*raft.MemoryStorage
	file          disk.File
	initialVoters []uint64
}

func loadStorage(initialVoters []uint64) *Storage {
	s := &Storage{raft.NewMemoryStorage(), disk.File{Name: "wal"}, initialVoters}
	for _, stored := range disk.Read[record](&s.file) {
		s.remember(stored)
	}
	s.rewrite()
	return s
}

// InitialState gives the initial voters until a snapshot lists the members.
func (s *Storage) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	state, members, err := s.MemoryStorage.InitialState()
	if len(members.Voters) == 0 {
		members.Voters = s.initialVoters
	}
	return state, members, err
}

func (s *Storage) hardState() raftpb.HardState {
	state, _, _ := s.InitialState()
	return state
}

func (s *Storage) remember(change record) {
	if change.Snapshot != nil && !raft.IsEmptySnap(*change.Snapshot) {
		must(s.ApplySnapshot(*change.Snapshot))
	}
	if !raft.IsEmptyHardState(change.HardState) {
		must(s.SetHardState(change.HardState))
	}
	must(s.Append(change.Entries))
}

func changesMembers(entry raftpb.Entry) bool {
	return entry.Type != raftpb.EntryNormal
}

func (s *Storage) save(ready raft.Ready) {
	s.remember(record{&ready.Snapshot, ready.HardState, ready.Entries})
	if !raft.IsEmptySnap(ready.Snapshot) {
		s.rewrite()
		return
	}
	if len(ready.Entries) > 0 || !raft.IsEmptyHardState(ready.HardState) {
		s.file.Append(record{nil, ready.HardState, ready.Entries})
	}
	// A node that forgot the commit of a change of members would count votes by the old members.
	if ready.MustSync || slices.ContainsFunc(ready.CommittedEntries, changesMembers) {
		s.file.Sync()
	}
}

// takeSnapshot keeps some entries before the snapshot in memory, for followers that lag a little.
func (s *Storage) takeSnapshot(index uint64, members raftpb.ConfState, data []byte, kept uint64) {
	_, err := s.CreateSnapshot(index, &members, data)
	must(err)
	s.rewrite()
	if first, _ := s.FirstIndex(); index >= first+kept {
		must(s.Compact(index - kept))
	}
}

// rewrite replaces the file with the snapshot and all that follows it.
func (s *Storage) rewrite() {
	snapshot, _ := s.Snapshot()
	all := record{Snapshot: &snapshot, HardState: s.hardState()}
	if last, _ := s.LastIndex(); last > snapshot.Metadata.Index {
		entries, err := s.Entries(snapshot.Metadata.Index+1, last+1, math.MaxUint64)
		must(err)
		all.Entries = entries
	}
	s.file.Replace(all)
}
