// What is replicated: registers, sets, counters, queues, ids and locks.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// Op is what a client asks, and what an entry of the log holds.
type Op struct {
	What   string // "register write"
	Key    string
	Values []int // of a write [3], of a cas [3, 4], of a lock's op the process that asks
}

// How many values an op has.
var arity = map[string]int{
	"register read": 0, "register write": 1, "register cas": 2,
	"set read": 0, "set add": 1,
	"counter read": 0, "counter add": 1,
	"queue enqueue": 1, "queue dequeue": 0,
	"ids generate": 0,
	"lock acquire": 1, "lock release": 1,
}

// Result is what an op returned, or why it changed nothing.
type Result struct {
	Value   any
	Failure string
}

// Kept is everything, by kind and key, as a snapshot has it.
type Kept struct {
	Numbers map[string]int   // what registers and counters are, and who holds a lock
	Lists   map[string][]int // sets and queues
	Applied uint64           // the index of the last entry that was carried out
	History uint32           // a running hash of those entries, which no later write repairs
}

// Objects is the state machine that the library feeds.
type Objects struct {
	sync.Mutex
	kept Kept
}

func newObjects() *Objects {
	return &Objects{kept: Kept{Numbers: map[string]int{}, Lists: map[string][]int{}}}
}

// Apply carries out an entry that is committed.
func (o *Objects) Apply(entry *raft.Log) any {
	var op Op
	if err := json.Unmarshal(entry.Data, &op); err != nil {
		panic(err)
	}
	return o.carryOut(op, entry.Index)
}

// The index of the entry serves as an id, and as a lock's fencing token. A read has no entry,
// and passes 0.
func (o *Objects) carryOut(op Op, index uint64) Result {
	o.Lock()
	defer o.Unlock()
	if index > 0 {
		o.kept.Applied = index
		o.kept.History = crc32.Update(o.kept.History, crc32.IEEETable, []byte(fmt.Sprint(index, op)))
	}
	numbers, lists, name := o.kept.Numbers, o.kept.Lists, op.What[:3]+op.Key
	number, exists := numbers[name]
	switch op.What {
	case "register read":
		if exists {
			return Result{Value: number}
		}
	case "register write":
		numbers[name] = op.Values[0]
	case "register cas":
		if !exists || number != op.Values[0] {
			return Result{Failure: "mismatch"}
		}
		numbers[name] = op.Values[1]
	case "counter read":
		return Result{Value: number}
	case "counter add":
		numbers[name] += op.Values[0]
	case "set read":
		return Result{Value: append([]int{}, lists[name]...)}
	case "set add", "queue enqueue":
		lists[name] = append(lists[name], op.Values[0])
	case "queue dequeue":
		elements := lists[name]
		if len(elements) == 0 {
			return Result{Failure: "empty"}
		}
		lists[name] = elements[1:]
		return Result{Value: elements[0]}
	case "ids generate":
		return Result{Value: index}
	case "lock acquire":
		if exists {
			return Result{Failure: "taken"}
		}
		numbers[name] = op.Values[0]
		return Result{Value: index}
	case "lock release":
		if !exists || number != op.Values[0] {
			return Result{Failure: "not-held"}
		}
		delete(numbers, name)
	}
	return Result{}
}

// digest returns how far the log is applied, and a hash of all objects and of their history. JSON
// sorts the keys of maps.
func (o *Objects) digest() (uint64, string) {
	o.Lock()
	defer o.Unlock()
	text, _ := json.Marshal(o.kept)
	return o.kept.Applied, fmt.Sprintf("%x", sha256.Sum256(text))
}

// Snapshot copies everything: ops go on while the copy is written.
func (o *Objects) Snapshot() (raft.FSMSnapshot, error) {
	o.Lock()
	defer o.Unlock()
	text, err := json.Marshal(o.kept)
	return copied(text), err
}

// Restore replaces everything.
func (o *Objects) Restore(source io.ReadCloser) error {
	var kept Kept
	if err := json.NewDecoder(source).Decode(&kept); err != nil {
		return err
	}
	o.Lock()
	defer o.Unlock()
	o.kept = kept
	return nil
}

type copied []byte

func (c copied) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(c); err != nil {
		return err // upon which the library cancels it
	}
	return sink.Close()
}

func (c copied) Release() {}
