// Package kvsrv has a deliberate race: it releases the lock between reading a key and writing it.
package kvsrv

import (
	"sync"

	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

type KVServer struct {
	mu   sync.Mutex
	data map[string]rpc.GetReply
}

func (kv *KVServer) at(key string) rpc.GetReply {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	return kv.data[key]
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	*reply = kv.at(args.Key)
	if reply.Version == 0 {
		reply.Err = rpc.ErrNoKey
	}
}

func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	if kv.at(args.Key).Version != args.Version {
		reply.Err = rpc.ErrVersion
		return
	}
	kv.mu.Lock()
	defer kv.mu.Unlock()
	kv.data[args.Key] = rpc.GetReply{Value: args.Value, Version: args.Version + 1, Err: rpc.OK}
	reply.Err = rpc.OK
}

func StartKVServer(tc *tester.TesterClnt, ends []*labrpc.ClientEnd, gid tester.Tgid, me int, p *tester.Persister) []any {
	kv := &KVServer{data: map[string]rpc.GetReply{}}
	for i := 0; i < 20; i++ {
		kv.at("") // Takes the lock, to test that a goroutine switch never delays a server's start.
	}
	return []any{kv}
}
