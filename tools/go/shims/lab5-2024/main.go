// This program is a node of the sharded service of the editions up to 2024: a server of the shard
// controller, a server of a group, or a client.
package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/faultlab/versions"
	"6.5840/labrpc"
	ctrler "6.5840/shardctrler"
	"6.5840/shardkv"
)

func main() {
	program.Layers["store"] = func(f host.Frame) {
		server := program.Fill(ctrler.StartServer, f)[0]
		program.Serve(server, program.Call(server, "Raft")[0].Interface())
	}
	program.Layers["group"] = func(f host.Frame) {
		server := program.Fill(shardkv.StartServer, f, end)[0].(*shardkv.ShardKV)
		program.Serve(server, server.RaftOfFaultlab())
	}
	versions.ShardPrefix = shardPrefix
	versions.Clerk(func(f host.Frame) interface{} { return program.Fill(shardkv.MakeClerk, f, end)[0] })
	registerAdmin()
	program.Run()
}

// end is the make_end function that the course passes to groups and clerks.
func end(name string) *labrpc.ClientEnd {
	e := &labrpc.ClientEnd{}
	e.Connect(name)
	return e
}
