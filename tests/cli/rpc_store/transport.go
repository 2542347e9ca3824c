package main

import (
	"context"
	"net"
	"net/rpc"
	"reflect"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding"
	"google.golang.org/protobuf/encoding/protowire"
)

const callTimeout = 300 * time.Millisecond

// The messages of raft.proto. A field's position, counted from 1, is its number there.
type (
	RequestVoteArgs  struct{ Term, CandidateId, LastLogIndex, LastLogTerm uint64 }
	RequestVoteReply struct {
		Term        uint64
		VoteGranted bool
	}
	Entry struct {
		Term    uint64
		Command []byte
	}
	AppendEntriesArgs struct {
		Term, LeaderId, PrevLogIndex, PrevLogTerm uint64
		Entries                                   []Entry
		LeaderCommit                              uint64
	}
	AppendEntriesReply struct {
		Term    uint64
		Success bool
	}
)

// protoCodec encodes these structs as generated proto3 code would: it omits zero values.
type protoCodec struct{}

func (protoCodec) Name() string { return "proto" }

func (c protoCodec) Marshal(message any) (out []byte, _ error) {
	fields := reflect.ValueOf(message).Elem()
	for i := 0; i < fields.NumField(); i++ {
		number := protowire.Number(i + 1)
		tag := func(t protowire.Type) []byte { return protowire.AppendTag(out, number, t) }
		if fields.Field(i).IsZero() {
			continue
		}
		switch value := fields.Field(i).Interface().(type) {
		case uint64:
			out = protowire.AppendVarint(tag(protowire.VarintType), value)
		case bool:
			out = protowire.AppendVarint(tag(protowire.VarintType), 1)
		case []byte:
			out = protowire.AppendBytes(tag(protowire.BytesType), value)
		case []Entry:
			for j := range value {
				entry, _ := c.Marshal(&value[j])
				out = protowire.AppendBytes(tag(protowire.BytesType), entry)
			}
		}
	}
	return out, nil
}

// Unmarshal trusts the sender to use only the fields of raft.proto.
func (c protoCodec) Unmarshal(in []byte, message any) error {
	fields := reflect.ValueOf(message).Elem()
	for len(in) > 0 {
		number, _, size := protowire.ConsumeField(in)
		if size < 0 {
			return protowire.ParseError(size)
		}
		value := in[protowire.SizeTag(number):size]
		in = in[size:]
		varint, _ := protowire.ConsumeVarint(value)
		bytes, _ := protowire.ConsumeBytes(value)
		switch field := fields.Field(int(number) - 1).Addr().Interface().(type) {
		case *uint64:
			*field = varint
		case *bool:
			*field = varint != 0
		case *[]byte:
			*field = append([]byte(nil), bytes...)
		case *[]Entry:
			*field = append(*field, Entry{})
			if err := c.Unmarshal(bytes, &(*field)[len(*field)-1]); err != nil {
				return err
			}
		}
	}
	return nil
}

func init() { encoding.RegisterCodec(protoCodec{}) }

func grpcMethod[Args, Reply any](name string, handle func(*Args, *Reply) error) grpc.MethodDesc {
	return grpc.MethodDesc{MethodName: name, Handler: func(_ any, _ context.Context,
		decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		args, reply := new(Args), new(Reply)
		if err := decode(args); err != nil {
			return nil, err
		}
		return reply, handle(args, reply)
	}}
}

// servePeers answers the calls of the other nodes forever.
func servePeers(r *Raft, listener net.Listener) {
	if *transport == "rpc" {
		check(rpc.Register(r))
		rpc.Accept(listener)
		return
	}
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "raft.Raft", Methods: []grpc.MethodDesc{
		grpcMethod("RequestVote", r.RequestVote),
		grpcMethod("AppendEntries", r.AppendEntries),
	}}, nil)
	check(server.Serve(listener))
}

// A link carries the calls to one other node. Concurrent calls share its connection.
type link struct {
	address    string
	mutex      sync.Mutex
	connection interface{ Close() error } // *rpc.Client, *grpc.ClientConn or nil
}

func (l *link) dial() any {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.connection == nil && *transport == "grpc" {
		client, err := grpc.NewClient("passthrough:///"+l.address, grpc.WithNoProxy(),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		check(err)
		l.connection = client
	} else if l.connection == nil {
		if socket, err := net.DialTimeout("tcp", l.address, callTimeout); err == nil {
			l.connection = rpc.NewClient(socket)
		}
	}
	return l.connection
}

// call returns true if the reply came in time. Otherwise the next call dials again.
func (l *link) call(method string, args, reply any) (ok bool) {
	connection := l.dial()
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	switch client := connection.(type) {
	case *grpc.ClientConn:
		ok = client.Invoke(ctx, "/raft.Raft/"+method, args, reply) == nil
	case *rpc.Client:
		done := make(chan error, 1)
		go func() { done <- client.Call("Raft."+method, args, reply) }()
		select {
		case err := <-done:
			ok = err == nil
		case <-ctx.Done():
		}
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !ok && connection != nil && connection == l.connection {
		go l.connection.Close()
		l.connection = nil
	}
	return ok
}
