package main

import (
	"log"
	"math/rand"

	"subjects/service"
)

type role int

const (
	follower role = iota
	preCandidate
	candidate
	leader
)

// Raft is one node. Nodes are numbered from 1, and 0 means none.
type Raft struct {
	service.Config
	*Storage
	role      role
	leader    uint64
	commit    uint64
	elapsed   int // This counts the ticks since the election timer was reset.
	timeout   int
	votes     map[uint64]bool
	followers map[uint64]*progress // The remaining fields matter only on the leader.
	proposals []service.Command    // These commands are not in the log yet.
	reads     []read
	round     uint64 // The leader starts a new round of appends to confirm reads.
}

func newRaft(config service.Config) *Raft {
	r := &Raft{Config: config, Storage: loadStorage()}
	r.Store.Restore(r.snapshot.Data)
	r.commit = r.snapshot.Index
	r.resetTimer()
	return r
}

func (r *Raft) send(to uint64, m Message) {
	m.From = r.ID
	m.To = to
	r.Network.Send(m)
}

func (r *Raft) isMajority(count int) bool {
	return count > len(r.Members)/2
}

func (r *Raft) resetTimer() {
	r.elapsed = 0
	r.timeout = service.ElectionTicks + rand.Intn(service.ElectionTicks)
}

// Tick sends heartbeats, and handles the election timeout.
func (r *Raft) Tick() {
	r.elapsed++
	if r.role == leader {
		r.broadcast()
	}
	if r.elapsed < r.timeout {
		return
	}
	r.resetTimer()
	switch {
	case r.role == leader:
		r.checkQuorum()
	case r.PreVote:
		r.stand(preCandidate, "pre-vote", r.term+1)
	default:
		r.startElection()
	}
}

// checkQuorum makes a leader step down if no majority has answered since the last check.
func (r *Raft) checkQuorum() {
	active := 1
	for _, p := range r.followers {
		if p.active {
			active++
		}
		p.active = false
	}
	if !r.isMajority(active) {
		r.becomeFollower(0)
	}
}

func (r *Raft) becomeFollower(leader uint64) {
	r.role = follower
	r.leader = leader
	r.refusePending()
}

func (r *Raft) startElection() {
	r.term++
	r.vote = r.ID
	r.saveBallot()
	r.stand(candidate, "vote", r.term)
}

// stand asks all other nodes for their votes or pre-votes in a term.
func (r *Raft) stand(as role, request string, term uint64) {
	r.role = as
	r.leader = 0
	r.votes = map[uint64]bool{}
	last := r.lastIndex()
	for _, id := range r.Members {
		if id != r.ID {
			r.send(id, Message{Type: request, Term: term, Index: last, LogTerm: r.termAt(last)})
		}
	}
	r.countVote(r.ID)
}

func (r *Raft) countVote(voter uint64) {
	r.votes[voter] = true
	if !r.isMajority(len(r.votes)) {
		return
	}
	r.resetTimer()
	if r.role == preCandidate {
		r.startElection()
	} else {
		r.becomeLeader()
	}
}

func (r *Raft) becomeLeader() {
	log.Printf("became the leader of term %d", r.term)
	r.role = leader
	r.leader = r.ID
	r.followers = map[uint64]*progress{}
	for _, id := range r.Members {
		if id != r.ID {
			r.followers[id] = &progress{next: r.lastIndex() + 1}
		}
	}
	// Entries of earlier terms are committed together with this empty one.
	r.saveEntries([]Entry{{Index: r.lastIndex() + 1, Term: r.term}})
	r.broadcast()
}

// Step handles a message from another node.
func (r *Raft) Step(m Message) {
	asksForVote := m.Type == "vote" || m.Type == "pre-vote"
	if asksForVote && r.hasLiveLeader() {
		return
	}
	// A pre-vote and its grant name a term that has not begun.
	tentative := m.Type == "pre-vote" || m.Type == "pre-vote-reply" && m.OK
	if m.Term > r.term && !tentative {
		r.term = m.Term
		r.vote = 0
		r.saveBallot()
		r.becomeFollower(0)
	}
	switch m.Type {
	case "pre-vote":
		r.onPreVote(m)
	case "pre-vote-reply":
		if r.role == preCandidate && m.Term == r.term+1 && m.OK {
			r.countVote(m.From)
		}
	case "vote":
		r.onVote(m)
	case "vote-reply":
		if r.role == candidate && m.Term == r.term && m.OK {
			r.countVote(m.From)
		}
	case "append", "snapshot":
		r.onLeaderMessage(m)
	case "append-reply", "snapshot-reply":
		if r.role == leader && m.Term == r.term {
			r.onReply(m)
		}
	}
}

// hasLiveLeader keeps a node with bad links from deposing a leader that works.
func (r *Raft) hasLiveLeader() bool {
	return r.role == leader || r.leader != 0 && r.elapsed < service.ElectionTicks-1
}

// isUpToDate reports whether a candidate's log is at least as new as the log of this node.
func (r *Raft) isUpToDate(m Message) bool {
	lastTerm := r.termAt(r.lastIndex())
	return m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= r.lastIndex()
}

func (r *Raft) onPreVote(m Message) {
	reply := Message{Type: "pre-vote-reply", Term: r.term}
	if m.Term > r.term && r.isUpToDate(m) {
		reply.Term = m.Term
		reply.OK = true
	}
	r.send(m.From, reply)
}

func (r *Raft) onVote(m Message) {
	granted := m.Term == r.term && (r.vote == 0 || r.vote == m.From) && r.isUpToDate(m)
	if granted {
		r.vote = m.From
		r.saveBallot()
		r.resetTimer()
	}
	r.send(m.From, Message{Type: "vote-reply", Term: r.term, OK: granted})
}
