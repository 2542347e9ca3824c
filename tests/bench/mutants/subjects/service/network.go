package service

import (
	"bufio"
	"encoding/json"
	"log"
	"net"
	"sync/atomic"
	"time"
)

// A connection to a peer that has been silent for this long is replaced. Otherwise the back-off of
// TCP would prolong each partition.
const maxSilence = time.Second

// Entry is an entry of the replicated log.
type Entry struct {
	Index   uint64 `json:"index"`
	Term    uint64 `json:"term"`
	Type    string `json:"type,omitempty"`
	Command []byte `json:"command"`
}

// Message is a message between nodes, which are numbered from 1.
type Message struct {
	Type     string
	From, To uint64
	Term     uint64
	Index    uint64 // Index and LogTerm give a position in the log, whose meaning depends on Type.
	LogTerm  uint64
	Entries  []Entry
	Commit   uint64
	OK       bool
	Hint     uint64 // A follower that refuses entries expects its log to match up to this index.
	Round    uint64 // A reply repeats the round of its request.
	Data     []byte
}

// fields returns pointers to the fields that the message's type has, by their names on the wire.
func (m *Message) fields() map[string]any {
	fields := map[string]any{"type": &m.Type, "from": &m.From, "term": &m.Term, "round": &m.Round,
		"data": &m.Data}
	switch m.Type {
	case "vote", "pre-vote":
		fields["last_log_index"], fields["last_log_term"] = &m.Index, &m.LogTerm
	case "vote-reply", "pre-vote-reply", "heartbeat-reply":
		fields["ok"] = &m.OK
	case "append":
		fields["prev_log_index"], fields["prev_log_term"] = &m.Index, &m.LogTerm
		fields["entries"], fields["commit"] = &m.Entries, &m.Commit
	case "append-reply", "snapshot-reply":
		fields["ok"], fields["match_index"] = &m.OK, &m.Index
		fields["hint"], fields["hint_term"] = &m.Hint, &m.LogTerm
	case "heartbeat":
		fields["commit"] = &m.Commit
	case "snapshot":
		fields["last_included_index"], fields["last_included_term"] = &m.Index, &m.LogTerm
	default:
		fields["position"], fields["payload"] = &m.Index, &m.Entries
	}
	return fields
}

// Network sends messages as lines of JSON over TCP. It may lose, delay and reorder them.
type Network struct {
	links map[uint64]*link
}

type link struct {
	address string
	queue   chan []byte
	heard   atomic.Bool // The peer has sent a message since the last check for silence.
	down    atomic.Bool
}

// Send never blocks. It returns false if the message is likely to be lost.
func (n *Network) Send(m Message) bool {
	link := n.links[m.To]
	if link == nil {
		return false
	}
	if m.Entries == nil {
		m.Entries = []Entry{}
	}
	line, _ := json.Marshal(m.fields())
	select {
	case link.queue <- append(line, '\n'):
		return !link.down.Load()
	default:
		return false
	}
}

func (l *link) run() {
	for line := range l.queue {
		connection, err := net.DialTimeout("tcp", l.address, maxSilence/2)
		l.down.Store(err != nil)
		if err == nil {
			l.write(connection, line)
			connection.Close()
			continue
		}
		time.Sleep(Tick)
		for len(l.queue) > 0 {
			<-l.queue
		}
	}
}

// write sends the line and those that follow it, until the connection has to be replaced.
func (l *link) write(connection net.Conn, line []byte) {
	for checked := time.Now(); ; line = <-l.queue {
		connection.SetWriteDeadline(time.Now().Add(maxSilence))
		if _, err := connection.Write(line); err != nil {
			return
		}
		if time.Since(checked) > maxSilence {
			if !l.heard.Swap(false) {
				return
			}
			checked = time.Now()
		}
	}
}

func (n *Network) listen(address string, deliver func(Message)) {
	listener, err := net.Listen("tcp", address)
	for err == nil {
		var connection net.Conn
		if connection, err = listener.Accept(); err == nil {
			go n.read(connection, deliver)
		}
	}
	log.Fatal(err)
}

func (n *Network) read(connection net.Conn, deliver func(Message)) {
	defer connection.Close()
	for reader := bufio.NewReader(connection); ; {
		var received map[string]json.RawMessage
		line, err := reader.ReadBytes('\n')
		if err != nil || json.Unmarshal(line, &received) != nil {
			return
		}
		var m Message
		json.Unmarshal(received["type"], &m.Type)
		for name, field := range m.fields() {
			json.Unmarshal(received[name], field)
		}
		if link := n.links[m.From]; link != nil {
			link.heard.Store(true)
			deliver(m)
		}
	}
}
