// A node of a register store on Raft. The nodes talk by net/rpc or gRPC, and clients by HTTP.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

var (
	number    = flag.Uint64("number", 0, "this node's position in -addresses, counted from 1")
	addresses = flag.String("addresses", "", "the comma-separated addresses of all nodes")
	transport = flag.String("transport", "rpc", "rpc or grpc")
	bug       = flag.String("bug", "none", "none, vote-ignores-log or commit-alone")
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// A record is a line of the state file. Its entries, if any, replace the log from the index From.
type record struct {
	Term, Vote, From uint64
	Entries          []Entry
}

// durable is the state that survives a power failure. log[0] is a placeholder.
type durable struct {
	term, vote uint64
	log        []Entry
	file       *os.File
}

func (d *durable) update(change record) {
	d.term, d.vote = change.Term, change.Vote
	if len(change.Entries) > 0 {
		d.log = append(d.log[:change.From], change.Entries...)
	}
}

func (d *durable) save(change record) {
	check(json.NewEncoder(d.file).Encode(change))
	check(d.file.Sync())
	d.update(change)
}

// load reads the state file, and cuts off a last record that was torn.
func load() durable {
	file, err := os.OpenFile("state", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	data, err := io.ReadAll(file)
	check(err)
	state, size := durable{log: []Entry{{}}, file: file}, 0
	for _, line := range bytes.SplitAfter(data, []byte("\n")) {
		var change record
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &change) != nil {
			break
		}
		state.update(change)
		size += len(line)
	}
	check(file.Truncate(int64(size)))
	check(file.Sync())
	directory, err := os.Open(".")
	check(err)
	defer directory.Close()
	check(directory.Sync())
	return state
}

// A command is a client's request, and the content of a log entry. Reads go through the log too.
type command struct {
	F               string
	Key, Value, Old int
}

type answer struct {
	status int
	value  *int
}

// A position identifies a log entry on all nodes.
type position struct{ index, term uint64 }

// store is the state machine. The mutex of its Raft guards it.
type store struct {
	*Raft
	hosts     []string
	registers map[int]*int
	waiting   map[position]chan answer
}

func (s *store) execute(index uint64, entry Entry) {
	var c command
	if len(entry.Command) > 0 {
		check(json.Unmarshal(entry.Command, &c))
	}
	result := answer{http.StatusOK, s.registers[c.Key]}
	if c.F == "cas" && (result.value == nil || *result.value != c.Old) {
		result.status = http.StatusConflict
	} else if c.F == "cas" || c.F == "write" {
		s.registers[c.Key] = &c.Value
	}
	if client, ok := s.waiting[position{index, entry.Term}]; ok {
		client <- result
		delete(s.waiting, position{index, entry.Term})
	}
}

func (s *store) serveCommand(w http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	if err != nil || json.Unmarshal(body, new(command)) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	done := make(chan answer, 1)
	s.mutex.Lock()
	switch s.leader {
	case s.id:
		s.waiting[position{s.last() + 1, s.term}] = done
		s.propose(body)
	case 0:
		done <- answer{status: http.StatusServiceUnavailable}
	default:
		w.Header().Set("Location", "http://"+s.hosts[s.leader-1]+":8000/command")
		done <- answer{status: http.StatusTemporaryRedirect}
	}
	s.mutex.Unlock()
	select {
	case result := <-done:
		w.WriteHeader(result.status)
		json.NewEncoder(w).Encode(result.value)
	case <-time.After(time.Second):
		w.WriteHeader(http.StatusGatewayTimeout)
	}
}

func (s *store) serveStatus(w http.ResponseWriter, _ *http.Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	json.NewEncoder(w).Encode(map[string]any{"leads": s.leader == s.id, "term": s.term})
}

func main() {
	flag.Parse()
	r := &Raft{durable: load(), id: *number, links: map[uint64]*link{}}
	s := &store{r, strings.Split(*addresses, ","), map[int]*int{}, map[position]chan answer{}}
	r.apply = s.execute
	for i, host := range s.hosts {
		if id := uint64(i + 1); id != r.id {
			r.links[id] = &link{address: host + ":7000"}
		}
	}
	r.resetTimer()
	listener, err := net.Listen("tcp", s.hosts[r.id-1]+":7000")
	check(err)
	go servePeers(r, listener)
	go r.runTimer()
	http.HandleFunc("/command", s.serveCommand)
	http.HandleFunc("/status", s.serveStatus)
	check(http.ListenAndServe(s.hosts[r.id-1]+":8000", nil))
}
