// Records the calls of the methods of clerks and controllers.

package tracer

import "runtime"

var invocations int64

// Invoke is called when a method starts, and its result must be deferred. A method that another one
// has called is part of the outer invocation.
func Invoke() (returned func()) {
	context := runtime.FaultlabCurrent()
	if !isTraced || context.Invocation != 0 {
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
