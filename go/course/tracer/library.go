// Connects the tracer to the hooks in Go's library: prints, exits, and the RPCs of lab 1.

package tracer

import (
	"runtime"
	"strings"
)

func init() {
	if isDebugged {
		return
	}
	hooks := &runtime.FaultlabTracer
	hooks.Print = printing
	// The processes of lab 1 are not servers of labrpc, which would name them.
	if name != "coordinator" && !strings.HasPrefix(name, "worker") {
		return
	}
	emit("start", "server", name)
	hooks.Exit = func(code int) { emit("exit", "code", code) }
	hooks.Call = func(method string, args any) func(bool) {
		Call("", method, args, nil, nil)
		return func(ok bool) { emit("return", "ok", ok) }
	}
	hooks.Handle = func(method string, reply any) func(any) {
		call := CurrentCall()
		emit("handle", "method", method)
		return func(err any) {
			// Package rpc sends no reply with an error, whose text only the error's method knows.
			if err != nil {
				reply = "an error"
			}
			emit("reply", "call", call, "value", reply)
		}
	}
}

// printing announces a write to the output. In a gap, only the tester may write.
func printing(size int) bool {
	if isFull() {
		return owner() == 0 && !isSpinning()
	}
	// The text must follow its record directly, so nothing may be recorded after that record.
	if spend(size + printBytes); leftBytes > 0 {
		write("print", "size", size)
	}
	return true
}

// The approximate size of the record of a print.
const printBytes = 100
