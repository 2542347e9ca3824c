// What an operator does to a node, and the parts of the library that an application may do without.
package main

import (
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/hashicorp/raft"
)

// batched is a state machine that gets several entries at once, and hears of the members.
type batched struct{ *Objects }

func (b batched) ApplyBatch(entries []*raft.Log) []any {
	results := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			results[i] = b.Apply(entry)
		}
	}
	return results
}

func (b batched) StoreConfiguration(index uint64, members raft.Configuration) {
	log.Printf("entry %d has %d members", index, len(members.Servers))
}

// withExtras turns on what Consul and Nomad use: a cache of the log, batches, and news of the lead.
func withExtras(config *raft.Config, entries raft.LogStore, objects *Objects) (raft.LogStore, raft.FSM, error) {
	config.BatchApplyCh = true
	leads := make(chan bool, 1)
	config.NotifyCh = leads
	go func() {
		for isLeader := range leads {
			log.Printf("this node leads: %t", isLeader)
		}
	}()
	cache, err := raft.NewLogCache(16, entries)
	return cache, batched{objects}, err
}

// observe logs the library's events, such as a failed heartbeat.
func (n *Node) observe() {
	events := make(chan raft.Observation, 16)
	n.raft.RegisterObserver(raft.NewObserver(events, false, nil))
	for event := range events {
		log.Printf("observed %T", event.Data)
	}
}

// operate serves POST /operator/snapshot, /operator/reload and /operator/step-down.
func (n *Node) operate(writer http.ResponseWriter, request *http.Request) {
	var err error
	switch request.URL.Path {
	case "/operator/snapshot":
		if err = n.raft.Snapshot().Error(); err == raft.ErrNothingNewToSnapshot {
			err = nil
		}
	case "/operator/reload":
		err = n.raft.ReloadConfig(n.raft.ReloadableConfig())
	case "/operator/step-down":
		if n.raft.State() == raft.Leader {
			err = n.raft.LeadershipTransfer().Error()
		}
	default:
		http.NotFound(writer, request)
		return
	}
	if err != nil {
		n.fail(writer, request, err)
		return
	}
	answer(writer, "done")
}

// shutDownAtSignal ends the node as the library wants it to be ended.
func (n *Node) shutDownAtSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	if err := n.raft.Shutdown().Error(); err != nil {
		log.Fatal(err)
	}
	os.Exit(0)
}
