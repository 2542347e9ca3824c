package main

import (
	"go.etcd.io/raft/v3/raftpb"

	"subjects/service"
)

// The messages have the names of the Raft paper on the wire, so the target needs no mapping.
var wireNames = map[raftpb.MessageType]string{
	raftpb.MsgApp:            "append",
	raftpb.MsgAppResp:        "append-reply",
	raftpb.MsgVote:           "vote",
	raftpb.MsgVoteResp:       "vote-reply",
	raftpb.MsgPreVote:        "pre-vote",
	raftpb.MsgPreVoteResp:    "pre-vote-reply",
	raftpb.MsgHeartbeat:      "heartbeat",
	raftpb.MsgHeartbeatResp:  "heartbeat-reply",
	raftpb.MsgSnap:           "snapshot",
	raftpb.MsgProp:           "proposal",
	raftpb.MsgReadIndex:      "read-index",
	raftpb.MsgReadIndexResp:  "read-index-reply",
	raftpb.MsgTransferLeader: "transfer",
	raftpb.MsgTimeoutNow:     "timeout-now",
}

func toWire(m raftpb.Message) service.Message {
	wire := service.Message{Type: wireNames[m.Type], From: m.From, To: m.To, Term: m.Term,
		Index: m.Index, LogTerm: m.LogTerm, Commit: m.Commit, OK: !m.Reject, Hint: m.RejectHint,
		Data: m.Context}
	for _, entry := range m.Entries {
		wire.Entries = append(wire.Entries, service.Entry{Index: entry.Index, Term: entry.Term,
			Type: entry.Type.String(), Command: entry.Data})
	}
	if m.Snapshot != nil {
		wire.Index, wire.LogTerm = m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term
		wire.Data, _ = m.Snapshot.Marshal()
	}
	return wire
}

func fromWire(wire service.Message, to uint64) raftpb.Message {
	m := raftpb.Message{From: wire.From, To: to, Term: wire.Term, Commit: wire.Commit,
		RejectHint: wire.Hint}
	for messageType, name := range wireNames {
		if name == wire.Type {
			m.Type = messageType
		}
	}
	for _, entry := range wire.Entries {
		m.Entries = append(m.Entries, raftpb.Entry{Index: entry.Index, Term: entry.Term,
			Type: raftpb.EntryType(raftpb.EntryType_value[entry.Type]), Data: entry.Command})
	}
	switch m.Type {
	case raftpb.MsgSnap:
		m.Snapshot = &raftpb.Snapshot{}
		must(m.Snapshot.Unmarshal(wire.Data))
		return m
	case raftpb.MsgAppResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		m.Reject = !wire.OK
	}
	m.Index, m.LogTerm, m.Context = wire.Index, wire.LogTerm, wire.Data
	return m
}
