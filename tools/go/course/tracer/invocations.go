// Records the calls of the methods of clerks and controllers, and the steps of the test.

package tracer

import (
	"runtime"
	"strings"
)

var invocations int64

// TestStep is called when one of the tester's helpers starts. It records the call if the test
// itself has made it. The arguments are pairs of a parameter's name and its value.
func TestStep(name string, arguments ...interface{}) {
	if _, file, _, _ := runtime.Caller(2); strings.HasSuffix(file, "_test.go") {
		emit("test-step", "name", name, "values", arguments)
	}
}

// Invoke is called when a method starts, and its result must be deferred. A method that another one
// has called is part of the outer invocation.
func Invoke() (returned func()) {
	context := runtime.FaultlabCurrent()
	if !(isTraced || isOutlined) || context.Invocation != 0 {
		return func() {}
	}
	invocations++
	context.Invocation = process*1e9 + invocations
	emit("invoke", "invocation", context.Invocation, "stack", callers())
	return func() {
		emit("result", "invocation", context.Invocation, "stack", callers())
		context.Invocation = 0
	}
}
