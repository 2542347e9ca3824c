package main

import "subjects/service"

// read waits until a majority has answered a round that began after the read arrived.
type read struct {
	command service.Command
	round   uint64
}

// Submit queues a command for the next Flush, or redirects its client to the leader.
func (r *Raft) Submit(command service.Command) {
	if r.role != leader {
		r.Store.Refuse(command.ID, r.leader)
		return
	}
	if command.F == "read" && !r.LogReads {
		r.reads = append(r.reads, read{command, r.round + 1})
	} else {
		r.proposals = append(r.proposals, command)
	}
}

// refusePending answers the commands that a former leader has not put into its log.
func (r *Raft) refusePending() {
	for _, command := range r.proposals {
		r.Store.Refuse(command.ID, r.leader)
	}
	for _, read := range r.reads {
		r.Store.Refuse(read.command.ID, r.leader)
	}
	r.proposals = nil
	r.reads = nil
}

// Flush starts the queued commands, and answers those that are complete.
func (r *Raft) Flush() {
	if r.role == leader {
		r.propose()
		r.advanceCommit()
	}
	r.apply()
	if r.role == leader {
		r.answerReads()
	}
}

func (r *Raft) propose() {
	var entries []Entry
	for i, command := range r.proposals {
		index := r.lastIndex() + 1 + uint64(i)
		entries = append(entries, Entry{Index: index, Term: r.term, Command: command.Encode()})
	}
	r.proposals = nil
	if len(entries) > 0 {
		r.saveEntries(entries)
	}
	hasNewReads := len(r.reads) > 0 && r.reads[len(r.reads)-1].round > r.round
	if len(entries) > 0 || hasNewReads {
		r.round++
		r.broadcast()
	}
}

// answerReads requires that all committed entries are applied.
func (r *Raft) answerReads() {
	// A new leader knows the commit index only after it has committed an entry of its own.
	if r.termAt(r.commit) != r.term {
		return
	}
	confirmed := r.agreed(r.round, func(p *progress) uint64 { return p.round })
	for len(r.reads) > 0 && r.reads[0].round <= confirmed {
		r.Store.Read(r.reads[0].command)
		r.reads = r.reads[1:]
	}
}
