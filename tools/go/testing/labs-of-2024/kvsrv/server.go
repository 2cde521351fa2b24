// Package kvsrv is a test stub whose server executes every request, including duplicates.
package kvsrv

import "sync"

type PutAppendArgs struct{ Key, Value string }

type KVServer struct {
	mu   sync.Mutex
	data map[string]string
}

func StartKVServer() *KVServer { return &KVServer{data: map[string]string{}} }

func (kv *KVServer) Get(key *string, value *string) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*value = kv.data[*key]
}

func (kv *KVServer) Put(args *PutAppendArgs, old *string) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	kv.data[args.Key] = args.Value
}

func (kv *KVServer) Append(args *PutAppendArgs, old *string) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*old = kv.data[args.Key]
	kv.data[args.Key] += args.Value
}
