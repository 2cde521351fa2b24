// This program is a node of lab 4: a key/value server, a replicated state machine, or a client.
package main

import (
	"6.5840/faultlab/clerks"
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	kvraft "6.5840/kvraft1"
	tester "6.5840/tester1"
)

func main() {
	program.Layers["server"] = func(f host.Frame) {
		tester.MaxRaftState = program.SettingsOf(f).MaxRaftState
		program.Serve(program.Fill(kvraft.StartKVServer, f)...)
	}
	program.Layers["rsm"] = makeRsm
	clerks.Clerk("clerk", func(f host.Frame) interface{} { return program.Fill(kvraft.MakeClerk, f)[0] })
	program.Run()
}
