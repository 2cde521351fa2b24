// The build includes this file only if it can call the student's server of lab 2.

package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	kvsrv "6.5840/kvsrv1"
	tester "6.5840/tester1"
)

func init() {
	tester.IsStoreInGo = true
	program.Layers["server"] = func(f host.Frame) { program.Serve(program.Fill(kvsrv.StartKVServer, f)...) }
}
