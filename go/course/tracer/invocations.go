// Records the calls of the methods of clerks and controllers, and the lines at which they return.

package tracer

import (
	"reflect"
	"runtime"
)

var invocations int64

// Invoke is called with a method's arguments when the method starts. The result must be deferred,
// with pointers to the line of the return statement and to the method's results. A method that
// another one has called is part of the outer invocation, and its result is recorded only if it has
// made an RPC.
func Invoke(arguments ...interface{}) (returned func(line *int, results ...interface{})) {
	if !isTraced {
		return func(*int, ...interface{}) {}
	}
	context := runtime.FaultlabCurrent()
	outer, lastCall := context.Invocation, context.Call
	if outer == 0 {
		invocations++
		context.Invocation = process*1e9 + invocations
		emit("invoke", "invocation", context.Invocation, "values", scalars(arguments), "stack", callers())
	}
	return func(line *int, results ...interface{}) {
		if outer == 0 || context.Call != lastCall {
			emit("result", "invocation", context.Invocation, "isNested", outer != 0,
				"line", *line, "values", scalars(results), "stack", callers())
		}
		context.Invocation = outer
	}
}

// scalars encodes a list of values. Anything but an integer, a string or a boolean becomes null.
func scalars(values []interface{}) encodedJSON {
	out := []byte{'['}
	for _, one := range values {
		value := reflect.Indirect(reflect.ValueOf(one))
		kind := value.Kind()
		if !value.CanInt() && !value.CanUint() && kind != reflect.String && kind != reflect.Bool {
			value = reflect.Value{}
		}
		out = appendValue(appendComma(out), value, 0)
	}
	return append(out, ']')
}
