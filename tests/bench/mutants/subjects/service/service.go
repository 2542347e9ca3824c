// Package service has what both subjects need around Raft: an event loop, the network, a store of
// registers and its HTTP interface. The benchmark does not mutate this package.
package service

import (
	"encoding/json"
	"flag"
	"log"
	"math/rand"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	// Tick is the time between two heartbeats.
	Tick = 100 * time.Millisecond
	// ElectionTicks is the shortest election timeout. The longest is twice as long.
	ElectionTicks = 6

	clientTimeout = time.Second
	maxEvents     = 64      // The loop calls Flush after at most this many events.
	maxMemory     = 1 << 30 // A mutant may allocate in an endless loop.
)

// Node is an implementation of Raft. Only the event loop calls it.
type Node interface {
	Tick()
	Step(Message)
	// Submit starts a command. The node answers it later through the Store, or never.
	Submit(Command)
	// Flush does the work that the preceding calls have left, such as saving new entries.
	Flush()
	// Status returns the answer to GET /status.
	Status() map[string]any
}

// Config has the settings of a node, and the parts that it works with.
type Config struct {
	ID            uint64
	Members       []uint64 // These are the initial voters, including this node.
	SnapshotEvery uint64   // The node takes a snapshot after this many applied entries.
	Batch         uint64   // A message has at most about this many entries.
	PreVote       bool
	LogReads      bool // Reads go through the log, instead of using a read index.
	Store         *Store
	Network       *Network
}

type server struct {
	Config
	addresses []string
	node      Node
	events    chan func()
}

// Run parses the command line, creates the node, and serves until the process is stopped.
func Run(create func(Config) Node) {
	s := &server{events: make(chan func(), 4*maxEvents)}
	flag.Uint64Var(&s.ID, "number", 1, "this node's position in -addresses, counted from 1")
	flag.Uint64Var(&s.SnapshotEvery, "snapshots", 500, "entries between two snapshots")
	flag.Uint64Var(&s.Batch, "batch", 64, "entries in a message")
	addresses := flag.String("addresses", "", "the addresses of all nodes, separated by commas")
	preVote := flag.String("pre-vote", "on", "on or off")
	reads := flag.String("reads", "index", "index or log")
	flag.Parse()
	s.addresses = strings.Split(*addresses, ",")
	s.PreVote, s.LogReads = *preVote == "on", *reads == "log"
	syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: maxMemory, Max: maxMemory})
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)

	s.Store = &Store{waiting: map[uint64]chan answer{}}
	s.Store.Restore(nil)
	s.Network = &Network{links: map[uint64]*link{}}
	for i, address := range s.addresses {
		id := uint64(i + 1)
		s.Members = append(s.Members, id)
		if id != s.ID {
			s.Network.links[id] = &link{address: address + ":7000", queue: make(chan []byte, 256)}
			go s.Network.links[id].run()
		}
	}
	s.node = create(s.Config)
	s.node.Flush()
	s.listen(s.addresses[s.ID-1])
	s.loop(stop)
}

func (s *server) listen(address string) {
	go s.Network.listen(address+":7000", func(m Message) { s.events <- func() { s.node.Step(m) } })
	http.HandleFunc("/command", s.serveCommand)
	http.HandleFunc("/status", s.query(func() any { return s.node.Status() }))
	http.HandleFunc("/contents", s.query(func() any {
		hash := strconv.FormatUint(s.Store.Hash, 16)
		return map[string]any{"applied": s.Store.Applied, "hash": hash}
	}))
	go func() { log.Fatal(http.ListenAndServe(address+":8000", nil)) }()
}

func (s *server) loop(stop chan os.Signal) {
	// The random phase keeps nodes that start together from timing out together.
	ticker := time.NewTimer(time.Duration(rand.Int63n(int64(Tick))))
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
			ticker.Reset(Tick)
			s.node.Tick()
		case event := <-s.events:
			event()
			for i := 1; i < maxEvents && len(s.events) > 0; i++ {
				(<-s.events)()
			}
		}
		s.node.Flush()
	}
}

// query returns a handler that evaluates a question in the event loop.
func (s *server) query(question func() any) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		result := make(chan any, 1)
		s.events <- func() { result <- question() }
		json.NewEncoder(w).Encode(<-result)
	}
}

func (s *server) serveCommand(w http.ResponseWriter, request *http.Request) {
	var command Command
	if err := json.NewDecoder(request.Body).Decode(&command); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	command.ID = rand.Uint64()
	client := make(chan answer, 1)
	s.events <- func() {
		s.Store.waiting[command.ID] = client
		s.node.Submit(command)
	}
	timeout := time.NewTimer(clientTimeout)
	defer timeout.Stop()
	select {
	case result := <-client:
		if result.leader != 0 && result.leader != s.ID {
			w.Header().Set("Location", "http://"+s.addresses[result.leader-1]+":8000/command")
			result.status = http.StatusTemporaryRedirect
		}
		w.WriteHeader(result.status)
		json.NewEncoder(w).Encode(result.value)
	case <-timeout.C:
		s.events <- func() { delete(s.Store.waiting, command.ID) }
		w.WriteHeader(http.StatusGatewayTimeout)
	}
}
