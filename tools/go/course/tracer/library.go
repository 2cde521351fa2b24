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
	hooks.Print = tracePrint
	if isOutlined {
		hooks.Print = logPrint
	}
	// The processes of lab 1 are not servers of labrpc, which would name them.
	if name != "coordinator" && !strings.HasPrefix(name, "worker") {
		return
	}
	emit("start", "server", name)
	hooks.Exit = exiting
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

// The stack with which lab 1's function Worker has returned, or nil.
var workerReturn encodedJSON

// WorkerReturns is deferred by Worker, so its caller's line is that of the return statement.
func WorkerReturns() {
	workerReturn = callers()
}

func exiting(code int) {
	stack := workerReturn
	if stack == nil {
		stack = callers()
	}
	emit("exit", "code", code, "stack", stack)
}
