package main

import (
	"slices"

	"subjects/disk"
)

type ballot struct {
	Term, Vote uint64
}

// Snapshot replaces all entries up to and including Index.
type Snapshot struct {
	Index, Term uint64
	Data        []byte
}

// Storage is the durable state of a node. Each change is on disk when its method returns.
type Storage struct {
	term, vote uint64 // The vote is 0 if the node has not voted in this term.
	snapshot   Snapshot
	entries    []Entry // These entries follow the snapshot without a gap.

	ballotFile, snapshotFile disk.File
	logFile                  disk.File // Each record is a list of entries, as for merge.
}

func loadStorage() *Storage {
	s := &Storage{ballotFile: disk.File{Name: "ballot"}, snapshotFile: disk.File{Name: "snapshot"},
		logFile: disk.File{Name: "log"}}
	for _, stored := range disk.Read[ballot](&s.ballotFile) {
		s.term = stored.Term
		s.vote = stored.Vote
	}
	for _, entries := range disk.Read[[]Entry](&s.logFile) {
		s.merge(entries)
	}
	var snapshot Snapshot
	for _, stored := range disk.Read[Snapshot](&s.snapshotFile) {
		snapshot = stored
	}
	// The previous process may have died before it synced these files, or between two of them.
	s.saveBallot()
	s.saveSnapshot(snapshot)
	return s
}

func (s *Storage) saveBallot() {
	s.ballotFile.Replace(ballot{s.term, s.vote})
}

func (s *Storage) lastIndex() uint64 {
	return s.snapshot.Index + uint64(len(s.entries))
}

// entry requires an index between the snapshot and the end of the log.
func (s *Storage) entry(index uint64) Entry {
	return s.entries[index-s.snapshot.Index-1]
}

// termAt also accepts the index of the snapshot.
func (s *Storage) termAt(index uint64) uint64 {
	if index == s.snapshot.Index {
		return s.snapshot.Term
	}
	return s.entry(index).Term
}

// has reports whether the log agrees with the leader's entry. A snapshot has only committed
// entries, so it agrees with every later leader.
func (s *Storage) has(index, term uint64) bool {
	if index < s.snapshot.Index {
		return true
	}
	return index <= s.lastIndex() && s.termAt(index) == term
}

// merge puts consecutive entries into the log, and removes the old ones from their index on.
func (s *Storage) merge(entries []Entry) {
	if len(entries) == 0 {
		return
	}
	kept := len(s.entries)
	for kept > 0 && s.entries[kept-1].Index >= entries[0].Index {
		kept--
	}
	s.entries = append(s.entries[:kept], entries...)
}

func (s *Storage) saveEntries(entries []Entry) {
	s.merge(entries)
	s.logFile.Append(entries)
	s.logFile.Sync()
}

// saveSnapshot discards the entries that the snapshot covers. It discards all entries if the log
// conflicts with the snapshot.
func (s *Storage) saveSnapshot(snapshot Snapshot) {
	s.snapshotFile.Replace(snapshot)
	s.snapshot = snapshot
	rest := s.entries
	for len(rest) > 0 && rest[0].Index <= snapshot.Index {
		if rest[0].Index == snapshot.Index && rest[0].Term != snapshot.Term {
			rest = nil
			break
		}
		rest = rest[1:]
	}
	s.entries = slices.Clone(rest)
	s.logFile.Replace(s.entries)
}
