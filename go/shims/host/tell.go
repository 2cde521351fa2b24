package host

import (
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

// Traced: there is a trace, so it is worth to say what happens.
var Traced bool

// Longest content of a message that a trace shows.
const room = 200

// Tell writes a line into the trace. Not as a frame: the persister looks whether any was sent.
func Tell(text string) { syscall.Write(1, []byte(text+"\n")) }

func TellCall(to, method string, args interface{}, ok bool, reply interface{}) {
	answer := "is not answered"
	if ok {
		answer = "answers " + content(reply)
	}
	Tell(to + " " + method + " " + content(args) + " " + answer)
}

func content(value interface{}) string {
	v := reflect.ValueOf(value)
	for v.Kind() == reflect.Ptr && !v.IsNil() {
		v = v.Elem()
	}
	text := fmt.Sprintf("%+v", v.Interface())
	if len(text) > room {
		return text[:room] + "..."
	}
	return text
}

// seen is a field of a server, and what it was when somebody looked last.
type seen struct {
	name string
	now  reflect.Value
	last string
}

var fields []*seen

// Watch lets a trace say what changes in a struct.
func Watch(service interface{}) {
	v := reflect.Indirect(reflect.ValueOf(service))
	if v.Kind() != reflect.Struct {
		return
	}
	for i := 0; i < v.NumField(); i++ {
		f := &seen{name: v.Type().Field(i).Name, now: v.Field(i)}
		if f.last = textOf(f.now); f.last != "" {
			fields = append(fields, f)
		}
	}
}

func textOf(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Int, reflect.Int32, reflect.Int64, reflect.Int8, reflect.Int16:
		if v.Type().PkgPath() == "time" {
			return ""
		}
		return strconv.FormatInt(v.Int(), 10)
	case reflect.Uint, reflect.Uint8, reflect.Uint32, reflect.Uint64:
		return strconv.FormatUint(v.Uint(), 10)
	case reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case reflect.String:
		return strconv.Quote(v.String())
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Struct {
			return strconv.Itoa(v.Len()) + " entries"
		}
	}
	return ""
}

// Look says which fields have changed, and where: in the function that lets go of a lock.
func Look() {
	var changes []string
	for _, f := range fields {
		if now := textOf(f.now); now != f.last {
			changes = append(changes, f.name+" "+f.last+" -> "+now)
			f.last = now
		}
	}
	if len(changes) > 0 {
		Tell("at " + Place() + ": " + strings.Join(changes, ", "))
	}
}

// Place is the line of the solution that runs.
func Place() string {
	pcs := make([]uintptr, 16)
	return placeIn(pcs[:runtime.Callers(2, pcs)])
}

func placeIn(callers []uintptr) string {
	frames := runtime.CallersFrames(callers)
	for {
		frame, more := frames.Next()
		isOurs := strings.Contains(frame.File, "/faultlab/") || !strings.Contains(frame.File, "6.5840/")
		if !isOurs || !more {
			return strings.TrimPrefix(frame.File, "6.5840/") + ":" + strconv.Itoa(frame.Line)
		}
	}
}
