package main

import (
	"log"
	"slices"
)

// progress is what the leader knows about a follower.
type progress struct {
	next   uint64 // The leader sends this entry next, without waiting for replies.
	match  uint64 // The follower has stored the leader's log up to this index.
	round  uint64 // This is the latest round that the follower has answered.
	active bool   // The follower has answered since the last check of the quorum.
}

func (r *Raft) broadcast() {
	for _, id := range r.Members {
		if id != r.ID {
			r.replicate(id)
		}
	}
}

// replicate sends a follower its next entries, or the snapshot if the log no longer has them.
func (r *Raft) replicate(id uint64) {
	p := r.followers[id]
	if p.next <= r.snapshot.Index {
		r.send(id, Message{Type: "snapshot", Term: r.term, Round: r.round, Index: r.snapshot.Index,
			LogTerm: r.snapshot.Term, Data: r.snapshot.Data})
		p.next = r.snapshot.Index + 1
		return
	}
	m := Message{Type: "append", Term: r.term, Round: r.round, Index: p.next - 1,
		LogTerm: r.termAt(p.next - 1), Commit: r.commit}
	for p.next <= r.lastIndex() && uint64(len(m.Entries)) < r.Batch {
		m.Entries = append(m.Entries, r.entry(p.next))
		p.next++
	}
	r.send(id, m)
}

func (r *Raft) onLeaderMessage(m Message) {
	reply := Message{Type: m.Type + "-reply", Term: r.term, Index: m.Index}
	if m.Term < r.term {
		// The sender may lead again when this arrives, so the reply must not name its old round.
		r.send(m.From, reply)
		return
	}
	r.becomeFollower(m.From)
	r.resetTimer()
	reply.Round = m.Round
	switch {
	case m.Type == "snapshot":
		r.install(Snapshot{m.Index, m.LogTerm, m.Data})
		reply.OK = true
	case r.has(m.Index, m.LogTerm):
		reply.Index = r.accept(m)
		reply.OK = true
	default:
		reply.Hint = r.lastPossibleMatch(m.Index)
	}
	r.send(m.From, reply)
}

// accept stores the entries that the log lacks, and returns the last index of the message.
func (r *Raft) accept(m Message) uint64 {
	fresh := m.Entries
	for len(fresh) > 0 && r.has(fresh[0].Index, fresh[0].Term) {
		fresh = fresh[1:]
	}
	if len(fresh) > 0 {
		r.saveEntries(fresh)
	}
	last := m.Index + uint64(len(m.Entries))
	commit := m.Commit
	if commit > last {
		commit = last
	}
	if commit > r.commit {
		r.commit = commit
	}
	return last
}

// lastPossibleMatch skips the whole term of a conflicting entry, to save round trips.
func (r *Raft) lastPossibleMatch(refused uint64) uint64 {
	if refused > r.lastIndex() {
		return r.lastIndex()
	}
	index := refused
	for index > r.commit && r.termAt(index) == r.termAt(refused) {
		index--
	}
	return index
}

func (r *Raft) install(snapshot Snapshot) {
	if snapshot.Index <= r.commit {
		return
	}
	r.saveSnapshot(snapshot)
	r.Store.Restore(snapshot.Data)
	r.commit = snapshot.Index
	log.Printf("installed a snapshot at %d", snapshot.Index)
}

func (r *Raft) onReply(m Message) {
	p := r.followers[m.From]
	p.active = true
	if m.Round > p.round {
		p.round = m.Round
	}
	if !m.OK {
		if m.Index > p.match && m.Index < p.next {
			p.next = max(m.Hint, p.match) + 1
			r.replicate(m.From)
		}
		return
	}
	if m.Index > p.match {
		p.match = m.Index
	}
	if p.next <= p.match {
		p.next = p.match + 1
	}
	if p.next <= r.lastIndex() {
		r.replicate(m.From)
	}
}

// agreed returns the highest value that a majority has reached, given that of the leader.
func (r *Raft) agreed(own uint64, value func(*progress) uint64) uint64 {
	values := []uint64{own}
	for _, p := range r.followers {
		values = append(values, value(p))
	}
	slices.Sort(values)
	return values[(len(values)-1)/2]
}

func (r *Raft) advanceCommit() {
	index := r.agreed(r.lastIndex(), func(p *progress) uint64 { return p.match })
	if index > r.commit && r.termAt(index) == r.term {
		r.commit = index
	}
}

// apply executes the committed entries, and compacts the log when a snapshot is due.
func (r *Raft) apply() {
	for index := r.Store.Applied + 1; index <= r.commit; index++ {
		r.Store.Apply(index, r.entry(index).Command)
	}
	applied := r.Store.Applied
	if applied >= r.snapshot.Index+r.SnapshotEvery {
		r.saveSnapshot(Snapshot{applied, r.termAt(applied), r.Store.Snapshot()})
		log.Printf("saved a snapshot at %d", applied)
	}
}
