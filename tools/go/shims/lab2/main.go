// The program of lab 2. A node runs either the key/value server or a client with clerks and locks.
package main

import (
	"6.5840/faultlab/clerks"
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	kvsrv "6.5840/kvsrv1"
	"6.5840/kvsrv1/lock"
)

func main() {
	program.Layers["server"] = func(f host.Frame) { program.Serve(program.Fill(kvsrv.StartKVServer, f)...) }
	clerks.Clerk("clerk", func(f host.Frame) interface{} { return program.Fill(kvsrv.MakeClerk, f)[0] })
	clerks.Lock(lock.MakeLock)
	program.Run()
}
