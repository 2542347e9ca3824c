package service

import (
	"encoding/json"
	"hash/fnv"
	"net/http"
)

// Command is an operation of a client on a register.
type Command struct {
	ID    uint64 `json:"id"` // The ID is random, and so differs between nodes and restarts.
	F     string `json:"f"`
	Key   int64  `json:"key"`
	Old   int64  `json:"old,omitempty"`
	Value int64  `json:"value,omitempty"`
}

// Encode returns the command as the data of a log entry.
func (c Command) Encode() []byte {
	data, _ := json.Marshal(c)
	return data
}

type answer struct {
	status int
	value  any
	leader uint64 // The client is redirected to this node, unless it is 0.
}

type state struct {
	Applied   uint64 // This is the index of the last applied entry.
	Hash      uint64 // The hash covers all applied entries, in their order.
	Registers map[int64]int64
}

// Store is the replicated state machine. It also answers the clients that wait at this node.
type Store struct {
	state
	waiting map[uint64]chan answer
}

// Apply executes the entry at an index. The data is empty if the entry has no command.
func (s *Store) Apply(index uint64, data []byte) {
	hash := fnv.New64a()
	hash.Write(data)
	s.Applied, s.Hash = index, s.Hash*31+hash.Sum64()
	var command Command
	if json.Unmarshal(data, &command) != nil {
		return
	}
	value, exists := s.Registers[command.Key]
	switch {
	case command.F == "read":
		s.Read(command)
	case command.F == "cas" && (!exists || value != command.Old):
		s.answer(command.ID, answer{status: http.StatusConflict})
	default:
		s.Registers[command.Key] = command.Value
		s.Confirm(command.ID)
	}
}

// Read answers a read from the local state.
func (s *Store) Read(command Command) {
	result := answer{status: http.StatusOK}
	if value, exists := s.Registers[command.Key]; exists {
		result.value = value
	}
	s.answer(command.ID, result)
}

// Confirm reports that a command has taken effect.
func (s *Store) Confirm(id uint64) {
	s.answer(id, answer{status: http.StatusOK})
}

// Refuse reports that a command will never take effect. The leader is 0 if it is unknown.
func (s *Store) Refuse(id, leader uint64) {
	s.answer(id, answer{status: http.StatusServiceUnavailable, leader: leader})
}

func (s *Store) answer(id uint64, result answer) {
	if client, waits := s.waiting[id]; waits {
		client <- result
		delete(s.waiting, id)
	}
}

// Snapshot returns the whole state.
func (s *Store) Snapshot() []byte {
	data, _ := json.Marshal(s.state)
	return data
}

// Restore replaces the state with a snapshot. Empty data stands for the initial state.
func (s *Store) Restore(data []byte) {
	s.state = state{Registers: map[int64]int64{}}
	if err := json.Unmarshal(data, &s.state); err != nil && len(data) > 0 {
		panic(err)
	}
}
