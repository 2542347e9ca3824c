// A node of a small replicated store on hashicorp/raft, spoken to over HTTP. How to ask is in the
// README.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	clients  = "8000"          // the port for them
	patience = 1 * time.Second // for another node, or for the library to take an op
)

// Node is one of the servers.
type Node struct {
	raft    *raft.Raft
	objects *Objects
	address string // of the library, with its port: that is also its name
	reads   string
	padding string // It follows each op in its entry.
}

// Both halves of what the library keeps of its log, and its snapshots.
type store interface {
	raft.LogStore
	raft.StableStore
}

func openStore(kind string) (store, raft.SnapshotStore, error) {
	if kind == "memory" {
		return raft.NewInmemStore(), raft.NewInmemSnapshotStore(), nil
	}
	entries, err := raftboltdb.New(raftboltdb.Options{Path: "log", NoSync: kind == "unsynced"})
	if err != nil {
		return nil, nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	return entries, snapshots, err
}

// configure returns the library's configuration. With snapshots "500,100" it takes one every 500
// entries, and keeps 100 of them in the log.
func configure(address, snapshots string, preVote bool) (*raft.Config, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(address)
	config.LogLevel = "INFO"
	config.ShutdownOnRemove = false // it may be added again
	_, err := fmt.Sscanf(snapshots, "%d,%d", &config.SnapshotThreshold, &config.TrailingLogs)
	if err != nil {
		return nil, fmt.Errorf("-snapshots %s: %w", snapshots, err)
	}
	// The library counts the entries only once in this interval.
	config.SnapshotInterval = time.Second
	if config.SnapshotThreshold < 100 {
		config.SnapshotInterval = 200 * time.Millisecond
	}
	// Releases before v1.7.0 have no pre-vote, and lack this field.
	if field := reflect.ValueOf(config).Elem().FieldByName("PreVoteDisabled"); field.IsValid() {
		field.SetBool(!preVote)
	}
	return config, nil
}

func start(config *raft.Config, members, reads, kind string, hasExtras bool) (*Node, error) {
	address := string(config.LocalID)
	entries, snapshots, err := openStore(kind)
	if err != nil {
		return nil, err
	}
	network := &raft.NetworkTransportConfig{MaxPool: 3, Timeout: patience}
	if hasExtras {
		network.ServerAddressProvider = addressBook{}
	}
	transport, err := raft.NewTCPTransportWithConfig(address, nil, network)
	if err != nil {
		return nil, err
	}
	var all raft.Configuration
	for _, member := range strings.Split(members, ",") {
		all.Servers = append(all.Servers, raft.Server{
			ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	known, err := raft.HasExistingState(entries, entries, snapshots)
	if err == nil && !known && !hasExtras {
		err = raft.BootstrapCluster(config, entries, entries, snapshots, transport, all)
	}
	if err != nil {
		return nil, err
	}
	n := &Node{objects: newObjects(), address: address, reads: reads}
	logs, machine := raft.LogStore(entries), raft.FSM(n.objects)
	if hasExtras {
		if logs, machine, err = withExtras(config, entries, n.objects); err != nil {
			return nil, err
		}
	}
	n.raft, err = raft.NewRaft(config, machine, logs, entries, snapshots, transport)
	if err != nil || !hasExtras {
		return n, err
	}
	go n.observe()
	// A node cannot bootstrap if it has a state, which a leader may just have given it.
	if err = n.raft.BootstrapCluster(all).Error(); err == raft.ErrCantBootstrap {
		err = nil
	}
	return n, err
}

// refuse answers what had no effect: it goes to the leader, if there is one.
func (n *Node) refuse(writer http.ResponseWriter, request *http.Request) {
	leader := string(n.raft.Leader())
	if leader == "" || leader == n.address {
		http.Error(writer, "no leader", http.StatusServiceUnavailable)
		return
	}
	host, _, _ := net.SplitHostPort(leader)
	place := "http://" + net.JoinHostPort(host, clients) + request.URL.RequestURI()
	http.Redirect(writer, request, place, http.StatusTemporaryRedirect)
}

// fail answers what the library could not do. Only of some errors is it certain that nothing is in
// any log: all others may yet turn out to have happened.
func (n *Node) fail(writer http.ResponseWriter, request *http.Request, err error) {
	switch err {
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
		n.refuse(writer, request)
	default:
		http.Error(writer, err.Error(), http.StatusGatewayTimeout)
	}
}

func answer(writer http.ResponseWriter, value any) {
	writer.Header().Set("Content-Type", "application/json")
	json.NewEncoder(writer).Encode(value)
}

// mayRead says whether this node may answer from what it has.
func (n *Node) mayRead() error {
	switch n.reads {
	case "stale":
		return nil
	case "leader":
		if n.raft.State() != raft.Leader {
			return raft.ErrNotLeader
		}
		return nil
	case "verify":
		return n.raft.VerifyLeader().Error()
	}
	return n.raft.Barrier(patience).Error()
}

// GET or POST /register/7/write, with the values as a JSON list.
func (n *Node) op(writer http.ResponseWriter, request *http.Request) {
	parts := strings.Split(request.URL.Path, "/")
	if len(parts) != 4 {
		http.NotFound(writer, request)
		return
	}
	op := Op{What: parts[1] + " " + parts[3], Key: parts[2]}
	wanted, known := arity[op.What]
	if !known {
		http.NotFound(writer, request)
		return
	}
	err := json.NewDecoder(request.Body).Decode(&op.Values)
	if err != nil && err != io.EOF || len(op.Values) != wanted {
		http.Error(writer, "expected a list of as many integers as it needs", http.StatusBadRequest)
		return
	}
	var result Result
	if parts[3] == "read" {
		if err := n.mayRead(); err != nil {
			n.fail(writer, request, err)
			return
		}
		result = n.objects.carryOut(op, 0)
	} else {
		entry, _ := json.Marshal(op)
		done := n.raft.Apply(append(entry, n.padding...), patience)
		if err := done.Error(); err != nil {
			n.fail(writer, request, err)
			return
		}
		result = done.Response().(Result)
	}
	if result.Failure != "" {
		http.Error(writer, result.Failure, http.StatusConflict)
		return
	}
	answer(writer, result.Value)
}

// status is 200 when somebody leads.
func (n *Node) status(writer http.ResponseWriter, _ *http.Request) {
	leader := n.raft.Leader()
	if leader == "" {
		writer.WriteHeader(http.StatusServiceUnavailable)
	}
	answer(writer, map[string]any{"leader": leader, "term": n.raft.Stats()["term"]})
}

// contents answers from this node's own data, whoever leads.
func (n *Node) contents(writer http.ResponseWriter, _ *http.Request) {
	applied, hash := n.objects.digest()
	answer(writer, map[string]any{"applied": applied, "hash": hash})
}

// servers returns the members. Older releases fill in the answer on another thread.
func (n *Node) servers() []raft.Server {
	asked := n.raft.GetConfiguration()
	if asked.Error() != nil {
		return nil
	}
	return asked.Configuration().Servers
}

// demote makes a learner of a voter, or adds a node that is not a member as a learner.
func (n *Node) demote(id raft.ServerID, address raft.ServerAddress) raft.Future {
	for _, server := range n.servers() {
		if server.ID == id && server.Suffrage == raft.Voter {
			return n.raft.DemoteVoter(id, 0, patience)
		}
	}
	return n.raft.AddNonvoter(id, address, 0, patience)
}

// GET /members and /members/learners return the leader's lists. POST /members/add/ADDRESS adds a
// voter, and demote, remove and lead work likewise.
func (n *Node) members(writer http.ResponseWriter, request *http.Request) {
	parts := strings.Split(request.URL.Path, "/")
	onlyLearners := request.URL.Path == "/members/learners"
	if len(parts) == 2 || onlyLearners {
		if err := n.raft.VerifyLeader().Error(); err != nil {
			http.Error(writer, err.Error(), http.StatusServiceUnavailable)
			return
		}
		addresses := []raft.ServerAddress{}
		for _, server := range n.servers() {
			if !onlyLearners || server.Suffrage != raft.Voter {
				addresses = append(addresses, server.Address)
			}
		}
		answer(writer, addresses)
		return
	}
	if len(parts) != 4 {
		http.NotFound(writer, request)
		return
	}
	id, address := raft.ServerID(parts[3]), raft.ServerAddress(parts[3])
	var done raft.Future
	switch parts[2] {
	case "add":
		done = n.raft.AddVoter(id, address, 0, patience)
	case "demote":
		done = n.demote(id, address)
	case "remove":
		done = n.raft.RemoveServer(id, 0, patience)
	case "lead":
		if n.raft.State() != raft.Leader { // else the library waits for ever
			n.refuse(writer, request)
			return
		}
		done = n.raft.LeadershipTransferToServer(id, address)
	default:
		http.NotFound(writer, request)
		return
	}
	if err := done.Error(); err != nil {
		n.fail(writer, request, err)
		return
	}
	answer(writer, "done")
}

func main() {
	address := flag.String("address", "", "of the library, with its port")
	members := flag.String("members", "", "the same of all nodes, by comma")
	reads := flag.String("reads", "barrier", "barrier, verify, leader or stale")
	kind := flag.String("store", "disk", "disk, unsynced or memory")
	snapshots := flag.String("snapshots", "500,100", "entries between two, and entries that stay in the log")
	preVote := flag.String("pre-vote", "on", "on or off")
	padding := flag.Uint("padding", 0, "bytes that are added to each entry")
	extras := flag.String("extras", "off", "on or off: the optional parts of the library that Consul uses")
	batch := flag.Int("batch", raft.DefaultConfig().MaxAppendEntries, "the most entries in one message")
	flag.Parse()
	config, err := configure(*address, *snapshots, *preVote == "on")
	if err != nil {
		log.Fatal(err)
	}
	config.MaxAppendEntries = *batch
	n, err := start(config, *members, *reads, *kind, *extras == "on")
	if err != nil {
		log.Fatal(err)
	}
	n.padding = strings.Repeat(" ", int(*padding))
	http.HandleFunc("/", n.op)
	http.HandleFunc("/status", n.status)
	http.HandleFunc("/contents", n.contents)
	http.HandleFunc("/members", n.members)
	http.HandleFunc("/members/", n.members)
	http.HandleFunc("/operator/", n.operate)
	go n.shutDownAtSignal()
	host, _, _ := net.SplitHostPort(*address)
	log.Fatal(http.ListenAndServe(net.JoinHostPort(host, clients), nil))
}
