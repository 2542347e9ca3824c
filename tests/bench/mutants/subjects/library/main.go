// This program is a store of registers on go.etcd.io/raft. Followers forward commands to the
// leader. With the arguments "change ADDRESS ACTION INDEX", the program instead asks the node at
// that address to add, remove or demote a member, or to make it lead.
package main

import (
	"encoding/binary"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"subjects/service"
)

const typicalEntryBytes = 70

var changes = map[string]raftpb.ConfChangeType{
	"add":    raftpb.ConfChangeAddNode,
	"remove": raftpb.ConfChangeRemoveNode,
	"demote": raftpb.ConfChangeAddLearnerNode,
}

func main() {
	if len(os.Args) == 5 && os.Args[1] == "change" {
		requestChange(os.Args[2], os.Args[3], os.Args[4])
		return
	}
	service.Run(func(config service.Config) service.Node { return newNode(config) })
}

// requestChange takes the member's index, which is counted from 0.
func requestChange(address, action, member string) {
	index, err := strconv.Atoi(member)
	must(err)
	body := strings.NewReader(fmt.Sprintf(`{"f":%q,"key":%d}`, action, index+1))
	response, err := http.Post("http://"+address+":8000/command", "application/json", body)
	if err != nil {
		log.Fatal(err)
	} else if response.StatusCode != http.StatusOK {
		log.Fatal(response.Status)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func newNode(config service.Config) *Node {
	n := &Node{Config: config, storage: loadStorage(config.Members), reads: map[uint64]*read{}}
	snapshot, _ := n.storage.Snapshot()
	n.restore(snapshot)
	_, n.members, _ = n.storage.InitialState()
	var err error
	n.raft, err = raft.NewRawNode(&raft.Config{
		ID:                        config.ID,
		ElectionTick:              service.ElectionTicks,
		HeartbeatTick:             1,
		Storage:                   n.storage,
		Applied:                   snapshot.Metadata.Index,
		MaxSizePerMsg:             config.Batch * typicalEntryBytes,
		MaxUncommittedEntriesSize: 256 * typicalEntryBytes,
		MaxInflightMsgs:           16,
		CheckQuorum:               true,
		PreVote:                   config.PreVote,
		StepDownOnRemoval:         true,
	})
	must(err)
	return n
}

// Tick advances the library's clock.
func (n *Node) Tick() {
	n.raft.Tick()
}

// Step ignores errors, which the library returns for a message from a removed member, for example.
func (n *Node) Step(m service.Message) {
	n.raft.Step(fromWire(m, n.ID))
}

// Submit passes a command of a client or an operator to the library.
func (n *Node) Submit(command service.Command) {
	var err error
	id := binary.BigEndian.AppendUint64(nil, command.ID)
	member := uint64(command.Key)
	change, changesMembers := changes[command.F]
	switch {
	case n.raft.BasicStatus().Lead == raft.None:
		err = raft.ErrProposalDropped
	case changesMembers:
		err = n.raft.ProposeConfChange(raftpb.ConfChange{Type: change, NodeID: member, Context: id})
	case command.F == "lead":
		n.raft.TransferLeader(member)
		n.Store.Confirm(command.ID)
	case command.F == "read" && !n.LogReads:
		n.reads[command.ID] = &read{command: command}
		n.raft.ReadIndex(id)
	default:
		err = n.raft.Propose(command.Encode())
	}
	if err != nil {
		n.Store.Refuse(command.ID, raft.None)
	}
}

// Status reports the role, the stored term and the members.
func (n *Node) Status() map[string]any {
	names := func(ids []uint64) []string {
		list := []string{}
		for _, id := range ids {
			list = append(list, fmt.Sprint("n", id))
		}
		return list
	}
	return map[string]any{"leads": n.raft.BasicStatus().RaftState == raft.StateLeader,
		"term": n.storage.hardState().Term, "voters": names(n.members.Voters),
		"learners": names(n.members.Learners)}
}
