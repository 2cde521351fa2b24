package host

import (
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"syscall"
)

// Traced is true if the run records a trace.
var Traced bool

// maxContent is the number of characters of a message that a trace shows.
const maxContent = 200

// Tell writes a line to the trace. It uses standard output, because sending a frame would change
// the run: Persister.Save merges two saves only if no frame was sent between them.
func Tell(text string) { syscall.Write(1, []byte(text+"\n")) }

// Remark writes a line that is not the solution's own output. The first character of this line and
// of the next two kinds marks them for trace-lines.ts.
func Remark(text string) { Tell("\x1d" + text) }

// echo writes a line about an RPC or a change, for which a timeline already has its own row.
func echo(text string) { Tell("\x1e" + text) }

// warn writes a line to the trace that the explanation of a failure repeats.
func warn(text string) { Tell("\x1cat " + Place() + ": " + text) }

// TellCall writes a finished RPC to the trace, with the line that has made the call.
func TellCall(to, method string, args interface{}, ok bool, reply interface{}) {
	outcome := "got no reply"
	if ok {
		outcome = "replied " + content(reply)
	}
	echo(to + " " + method + " " + content(args) + " " + outcome + " (called at " + Place() + ")")
}

func content(value interface{}) string {
	v := reflect.ValueOf(value)
	for v.Kind() == reflect.Ptr && !v.IsNil() {
		v = v.Elem()
	}
	text := fmt.Sprintf("%+v", v.Interface())
	if len(text) > maxContent {
		return text[:maxContent] + "..."
	}
	return text
}

// watchedField is a field of a server, with the value that the trace has shown last.
type watchedField struct {
	name string
	now  reflect.Value
	last string
}

var fields []*watchedField

// Watch adds the fields of a struct to those whose changes the trace shows.
func Watch(service interface{}) {
	v := reflect.Indirect(reflect.ValueOf(service))
	if v.Kind() != reflect.Struct {
		return
	}
	for i := 0; i < v.NumField(); i++ {
		f := &watchedField{name: v.Type().Field(i).Name, now: v.Field(i)}
		// Skip fields whose names start with "lock", such as lockName. Solutions use them for
		// debugging, and they change whenever the lock is taken.
		isAboutLock := strings.HasPrefix(strings.ToLower(f.name), "lock")
		if f.last = textOf(f.now); f.last != "" && !isAboutLock {
			fields = append(fields, f)
		}
	}
}

// textOf formats a field's value. It returns "" for types that the trace does not show.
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

// TraceChanges prints the watched fields that have changed, with the line that is releasing a lock.
func TraceChanges() {
	var changes []string
	for _, f := range fields {
		if now := textOf(f.now); now != f.last {
			changes = append(changes, f.name+" "+f.last+" -> "+now)
			f.last = now
		}
	}
	if len(changes) > 0 {
		echo("at " + Place() + ": " + strings.Join(changes, ", ") + " (in " + Function() + ")")
	}
}

// HasSnapshot is true once the service has passed a snapshot to Raft.
var HasSnapshot bool

// TraceSave writes a line to the trace if a call to the persister discards the snapshot.
func TraceSave(previous, snapshot []byte) {
	if Traced && len(snapshot) == 0 && (HasSnapshot || len(previous) > 0) {
		warn("saved an empty snapshot; every Save must pass the current snapshot")
	}
}

// TraceDecodeError writes a line to the trace if a call to Decode has failed. It returns err.
func TraceDecodeError(err error) error {
	if Traced && err == io.EOF {
		// Solutions commonly decode an empty snapshot at the first start, and ignore the error.
		Remark("at " + Place() + ": Decode failed: EOF")
	} else if Traced && err != nil {
		warn("Decode failed: " + err.Error() + "; check the order of Encode calls and labgob.Register")
	}
	return err
}
