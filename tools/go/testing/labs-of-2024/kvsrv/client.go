package kvsrv

import "6.5840/labrpc"

type Clerk struct{ server *labrpc.ClientEnd }

func MakeClerk(server *labrpc.ClientEnd) *Clerk { return &Clerk{server} }

func (ck *Clerk) Get(key string) string {
	var value string
	for !ck.server.Call("KVServer.Get", &key, &value) {
	}
	return value
}

func (ck *Clerk) change(key, value, how string) string {
	var old string
	for !ck.server.Call("KVServer."+how, &PutAppendArgs{key, value}, &old) {
	}
	return old
}

func (ck *Clerk) Put(key string, value string)           { ck.change(key, value, "Put") }
func (ck *Clerk) Append(key string, value string) string { return ck.change(key, value, "Append") }
