// What an operator does to a node, and the parts of the library that an application may do without.
package main

import (
	"log"
	"net/http"
	"os"
	"os/signal"
	"reflect"
	"strconv"
	"syscall"
	"time"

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

// gapless is a log that cannot have gaps, as with raft-wal, so a snapshot replaces all of it.
type gapless struct{ raft.LogStore }

func (gapless) IsMonotonic() bool { return true }

// addressBook finds the address of a member by its name.
type addressBook struct{}

func (addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}

// withExtras turns on what Consul and Nomad use: a cache of the log, batches, and news of the lead.
func withExtras(config *raft.Config, entries raft.LogStore, objects *Objects) (raft.LogStore, raft.FSM, error) {
	if field := reflect.ValueOf(config).Elem().FieldByName("BatchApplyCh"); field.IsValid() {
		field.SetBool(true)
	}
	leads := make(chan bool, 1)
	config.NotifyCh = leads
	go func() {
		for isLeader := range leads {
			log.Printf("this node leads: %t", isLeader)
		}
	}()
	cache, err := raft.NewLogCache(16, gapless{entries})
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

// reload sets the present configuration again. Releases before v1.3.0 have nothing to reload.
func (n *Node) reload() error {
	library := reflect.ValueOf(n.raft)
	present := library.MethodByName("ReloadableConfig")
	if !present.IsValid() {
		return nil
	}
	err, _ := library.MethodByName("ReloadConfig").Call(present.Call(nil))[0].Interface().(error)
	return err
}

// pad appends entries that change nothing.
func (n *Node) pad(count int) error {
	for i := 1; i < count; i++ {
		n.raft.Barrier(patience)
	}
	return n.raft.Barrier(patience).Error()
}

// operate serves POST /operator/snapshot, /operator/reload, /operator/step-down and
// /operator/pad?entries=N.
func (n *Node) operate(writer http.ResponseWriter, request *http.Request) {
	var err error
	switch request.URL.Path {
	case "/operator/snapshot":
		// The library refuses a snapshot until some entry follows the latest change of the members.
		if n.raft.State() == raft.Leader {
			n.pad(1)
		}
		if err = n.raft.Snapshot().Error(); err == raft.ErrNothingNewToSnapshot {
			err = nil
		}
	case "/operator/reload":
		err = n.reload()
	case "/operator/step-down":
		// A single voter has nobody to hand over to.
		if n.raft.State() == raft.Leader && n.raft.Stats()["num_peers"] != "0" {
			err = n.raft.LeadershipTransfer().Error()
		}
	case "/operator/pad":
		if n.raft.State() != raft.Leader {
			err = raft.ErrNotLeader
			break
		}
		count, _ := strconv.Atoi(request.URL.Query().Get("entries"))
		// A node that was just cut off would get the entries later, over its open connection.
		time.Sleep(2 * patience)
		if err = n.pad(count); err == nil {
			err = n.raft.Snapshot().Error()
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
