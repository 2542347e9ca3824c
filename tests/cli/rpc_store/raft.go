package main

import (
	"log"
	"math/rand"
	"sync"
	"time"
)

const (
	heartbeat       = 50 * time.Millisecond
	electionTimeout = 300 * time.Millisecond // The actual timeout is up to twice as long.
	maxBatch        = 64
)

// Raft follows figure 2 of the paper. Nodes are numbered from 1, and 0 means none.
type Raft struct {
	mutex sync.Mutex // Guards all other fields.
	durable
	id, leader, commit uint64
	links              map[uint64]*link
	deadline           time.Time                // When the next election starts.
	match              map[uint64]uint64        // On the leader: the last index of each follower.
	wake               map[uint64]chan struct{} // On the leader: signals new entries.
	apply              func(index uint64, entry Entry)
}

// Go has this function only from release 1.21 on, and Debian 12 has 1.19.
func min(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func (r *Raft) last() uint64 { return uint64(len(r.log) - 1) }

func (r *Raft) isMajority(count int) bool { return 2*count > len(r.links)+1 }

func (r *Raft) leads(term uint64) bool { return r.leader == r.id && r.term == term }

func (r *Raft) resetTimer() {
	jitter := time.Duration(rand.Int63n(int64(electionTimeout)))
	r.deadline = time.Now().Add(electionTimeout + jitter)
}

// observe makes the node a follower if the term is newer than its own.
func (r *Raft) observe(term uint64) {
	if term > r.term {
		r.leader = 0
		r.save(record{Term: term})
	}
}

func (r *Raft) commitUpTo(index uint64) {
	for r.commit < index {
		r.commit++
		r.apply(r.commit, r.log[r.commit])
	}
}

func (r *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.observe(args.Term)
	lastTerm := r.log[r.last()].Term
	upToDate := args.LastLogTerm > lastTerm ||
		args.LastLogTerm == lastTerm && args.LastLogIndex >= r.last()
	reply.Term = r.term
	reply.VoteGranted = args.Term == r.term && (r.vote == 0 || r.vote == args.CandidateId) &&
		(upToDate || *bug == "vote-ignores-log")
	if reply.VoteGranted {
		r.save(record{Term: r.term, Vote: args.CandidateId})
		r.resetTimer()
	}
	return nil
}

func (r *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.observe(args.Term)
	reply.Term = r.term
	if args.Term < r.term {
		return nil
	}
	r.leader = args.LeaderId
	r.resetTimer()
	if args.PrevLogIndex > r.last() || r.log[args.PrevLogIndex].Term != args.PrevLogTerm {
		return nil
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + uint64(i)
		if index > r.last() || r.log[index].Term != entry.Term {
			r.save(record{r.term, r.vote, index, args.Entries[i:]})
			break
		}
	}
	r.commitUpTo(min(args.LeaderCommit, args.PrevLogIndex+uint64(len(args.Entries))))
	reply.Success = true
	return nil
}

// runTimer starts an election whenever the deadline passes. It never returns.
func (r *Raft) runTimer() {
	for range time.Tick(10 * time.Millisecond) {
		r.mutex.Lock()
		if r.leader == r.id {
			r.resetTimer()
		} else if time.Now().After(r.deadline) {
			r.campaign()
		}
		r.mutex.Unlock()
	}
}

func (r *Raft) campaign() {
	r.leader = 0
	r.save(record{Term: r.term + 1, Vote: r.id})
	r.resetTimer()
	args, votes := RequestVoteArgs{r.term, r.id, r.last(), r.log[r.last()].Term}, 1
	for _, peer := range r.links {
		go func(peer *link) {
			var reply RequestVoteReply
			if !peer.call("RequestVote", &args, &reply) {
				return
			}
			r.mutex.Lock()
			defer r.mutex.Unlock()
			r.observe(reply.Term)
			if reply.VoteGranted && r.term == args.Term && r.leader == 0 {
				if votes++; r.isMajority(votes) {
					r.lead()
				}
			}
		}(peer)
	}
}

func (r *Raft) lead() {
	log.Printf("leading in term %d", r.term)
	r.leader, r.match, r.wake = r.id, map[uint64]uint64{}, map[uint64]chan struct{}{}
	for id := range r.links {
		r.wake[id] = make(chan struct{}, 1)
		go r.replicate(id, r.term, r.last(), r.wake[id])
	}
	r.propose(nil) // This empty entry commits the entries of earlier terms.
}

// propose appends a command to the leader's log.
func (r *Raft) propose(command []byte) {
	r.save(record{r.term, r.vote, r.last() + 1, []Entry{{r.term, command}}})
	r.advanceCommit()
	for _, wake := range r.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

func (r *Raft) advanceCommit() {
	for index := r.last(); index > r.commit && r.log[index].Term == r.term; index-- {
		copies := 1
		for _, match := range r.match {
			if match >= index {
				copies++
			}
		}
		if r.isMajority(copies) || *bug == "commit-alone" {
			r.commitUpTo(index)
		}
	}
}

// replicate sends a follower the entries after the index prev, while the node leads in this term.
func (r *Raft) replicate(id, term, prev uint64, wake chan struct{}) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for step := uint64(1); r.leads(term); {
		entries := append([]Entry(nil), r.log[prev+1:min(r.last(), prev+maxBatch)+1]...)
		args := AppendEntriesArgs{term, r.id, prev, r.log[prev].Term, entries, r.commit}
		var reply AppendEntriesReply
		r.mutex.Unlock()
		ok := r.links[id].call("AppendEntries", &args, &reply)
		r.mutex.Lock()
		if ok {
			r.observe(reply.Term)
		}
		switch {
		case !r.leads(term):
			return
		case ok && reply.Success:
			prev, step = prev+uint64(len(entries)), 1
			r.match[id] = prev
			r.advanceCommit()
		case ok: // The logs differ at prev. Go back twice as far each time.
			prev, step = prev-min(prev, step), 2*step
		}
		if !ok || prev == r.last() {
			r.mutex.Unlock()
			if !ok {
				time.Sleep(heartbeat)
			} else {
				select {
				case <-wake:
				case <-time.After(heartbeat):
				}
			}
			r.mutex.Lock()
		}
	}
}
