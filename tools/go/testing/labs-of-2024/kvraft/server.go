// Package kvraft is a test stub whose server executes every request, including duplicates.
package kvraft

import (
	"sync"

	"6.5840/labrpc"
	"6.5840/raft"
)

type PutAppendArgs struct{ Key, Value, Op string }

type PutAppendReply struct{}

type KVServer struct {
	mu   sync.Mutex
	rf   *raft.Raft
	data map[string]string
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int) *KVServer {
	return &KVServer{rf: raft.Make(servers, me, persister, nil), data: map[string]string{}}
}

func (kv *KVServer) Get(key *string, value *string) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*value = kv.data[*key]
}

func (kv *KVServer) PutAppend(args *PutAppendArgs, reply *PutAppendReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if args.Op == "Put" {
		kv.data[args.Key] = ""
	}
	kv.data[args.Key] += args.Value
}
