package shardgrp

import (
	"time"

	"6.5840/labrpc"
)

type Clerk struct{ End *labrpc.ClientEnd }

func (ck *Clerk) Get(key string) (string, Err) {
	for {
		reply := ck.Send("Get", Args{Key: key})
		if reply.Err == OK {
			return reply.Value, OK
		}
		if reply.Err != ErrWrongGroup {
			return "", reply.Err // result
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (ck *Clerk) Put(key, value string) Err {
	return ck.Send("Put", Args{Key: key, Value: value}).Err
}

func (ck *Clerk) Send(method string, args Args) (reply Reply) {
	isSent := ck.End.Call("KVServer."+method, &args, &reply)
	if !isSent {
		reply.Err = ErrWrongGroup
	}
	return
}
