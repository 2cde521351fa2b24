// Finds the line that chose the result in a reply.
//
// A service usually chooses an Err on the goroutine that applies operations, and passes it to the
// handler through channels and tables. Each line therefore gets its own copy of the string, and the
// address of the string in a reply identifies the line.

package tracer

import (
	"reflect"
	"runtime"
	"strings"
	"unsafe"
)

type choice struct {
	value string
	stack stack
}

var (
	copies  = map[choice]string{}
	origins = map[*byte]stack{}
)

// Chosen wraps each use of an Err constant as a value. It returns the calling line's copy.
func Chosen(value string) string {
	if !isTraced || value == "" {
		return value
	}
	here := choice{value: value}
	runtime.Callers(2, here.stack[:2])
	if copies[here] == "" {
		copies[here] = strings.Clone(value)
		origins[unsafe.StringData(copies[here])] = here.stack
	}
	return copies[here]
}

// originOf returns the stack that chose a reply's Err. For a rejection by Raft, it returns the
// handler's last assignment to the flag, or else to another field. It returns an empty list if the
// origin is unknown.
func originOf(reply reflect.Value, call int64) encodedJSON {
	var flag, last site
	reply = reflect.Indirect(reply)
	if reply.Kind() != reflect.Struct {
		return encodedJSON("[]")
	}
	if err := reply.FieldByName("Err"); err.Kind() == reflect.String {
		return origins[unsafe.StringData(err.String())].encode()
	}
	for i, field := range fieldsOf(reply.Type()) {
		isFlag := field.Type.Kind() == reflect.Bool
		if isFlag && reply.Field(i).Bool() {
			return encodedJSON("[]")
		}
		assigned := sites[siteKey{owner(), field.Name}]
		if assigned.call == call && assigned.step > last.step {
			last = assigned
		}
		if assigned.call == call && isFlag {
			flag = assigned
		}
	}
	if flag.step != 0 {
		last = flag
	}
	return stack{last.stack[0]}.encode()
}
