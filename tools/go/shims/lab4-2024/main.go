// This program is a server or a client of the replicated key/value service, for solutions from the
// course years up to 2024.
package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/faultlab/versions"
	"6.5840/kvraft"
)

func main() {
	program.Layers["server"] = func(f host.Frame) {
		server := program.Fill(kvraft.StartKVServer, f)[0].(*kvraft.KVServer)
		program.Serve(server, server.RaftOfFaultlab())
	}
	versions.Clerk(func(f host.Frame) interface{} { return program.Fill(kvraft.MakeClerk, f)[0] })
	program.Run()
}
