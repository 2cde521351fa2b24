// This program is the key/value server or a client of lab 2 in the 2024 edition.
package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/faultlab/versions"
	"6.5840/kvsrv"
)

func main() {
	program.Layers["server"] = func(f host.Frame) { program.Serve(program.Fill(kvsrv.StartKVServer, f)...) }
	versions.Clerk(func(f host.Frame) interface{} { return program.Fill(kvsrv.MakeClerk, f)[0] })
	program.Run()
}
