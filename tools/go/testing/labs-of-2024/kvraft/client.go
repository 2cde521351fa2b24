package kvraft

import "6.5840/labrpc"

// Clerk retries each request at the first server until it gets a reply.
type Clerk struct{ server *labrpc.ClientEnd }

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk { return &Clerk{servers[0]} }

func (ck *Clerk) Get(key string) string {
	var value string
	for !ck.server.Call("KVServer.Get", &key, &value) {
	}
	return value
}

func (ck *Clerk) PutAppend(key string, value string, op string) {
	args := PutAppendArgs{key, value, op}
	for !ck.server.Call("KVServer.PutAppend", &args, &PutAppendReply{}) {
	}
}

func (ck *Clerk) Put(key string, value string)    { ck.PutAppend(key, value, "Put") }
func (ck *Clerk) Append(key string, value string) { ck.PutAppend(key, value, "Append") }
