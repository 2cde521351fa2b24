package program

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"strings"

	"6.5840/faultlab/host"
)

// Positions of the parts in a frame that creates a server.
const (
	Servers = iota + 1 // names of the peers, separated by spaces
	State              // the persisted Raft state
	Snapshot
	Numbers // the fields of Settings, separated by a space
	Store   // names of the servers that store configurations
)

// Settings are the numbers with which the tester starts a server.
type Settings struct {
	GroupId int
	// The size of Raft's state, in bytes, at which the server must take a snapshot, or -1.
	MaxRaftState int
}

// SettingsOf parses the settings in a frame. A missing one is 0.
func SettingsOf(f host.Frame) (settings Settings) {
	fields := append(strings.Fields(f.Text(Numbers)), "0", "0")
	settings.GroupId, _ = strconv.Atoi(fields[0])
	settings.MaxRaftState, _ = strconv.Atoi(fields[1])
	return settings
}

// Fill calls one of the solution's constructors, such as Make, and returns its results. Signatures
// differ between editions, so each argument is chosen by the parameter's type: one of the given
// values if it converts to that type, and otherwise a value from the frame.
func Fill(function interface{}, f host.Frame, given ...interface{}) []interface{} {
	call := reflect.ValueOf(function)
	t := call.Type()
	settings := SettingsOf(f)
	numbers := []int{int(f.N), settings.MaxRaftState, settings.GroupId}
	lists := []int{Servers, Store}
	count := t.NumIn()
	if t.IsVariadic() {
		count-- // The course's tests pass nothing for a variadic parameter that a student has added.
	}
	params := make([]reflect.Value, count)
	for i := range params {
		params[i] = param(t.In(i), f, given, settings.GroupId, &numbers, &lists)
		if !params[i].IsValid() {
			RejectConstructor(function, fmt.Sprintf("parameter %d has the type %s", i+1, t.In(i)))
		}
	}
	var results []interface{}
	for _, result := range call.Call(params) {
		results = append(results, result.Interface())
	}
	return results
}

// RejectConstructor ends the run without a verdict, because a constructor's parameters are not
// those of any edition of the course. ../../wasm/node-load.ts recognizes the start of the message.
func RejectConstructor(function interface{}, problem string) {
	name := path.Base(runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name())
	panic(fmt.Sprintf("cannot call %s: %s", name, problem))
}

// param returns the argument for a constructor's parameter of type t. numbers and lists are queues
// of the values for integer and slice parameters, in the order in which the course's constructors
// take them. The result is invalid if the course passes no value of that type.
func param(t reflect.Type, f host.Frame, given []interface{}, gid int, numbers, lists *[]int) reflect.Value {
	for _, value := range given {
		if v := reflect.ValueOf(value); v.Type().ConvertibleTo(t) && t.Kind() != reflect.Int {
			return v.Convert(t)
		}
	}
	switch {
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.String:
		return reflect.ValueOf(strings.Fields(f.Text(Servers)))
	case t.Kind() == reflect.Slice && len(*lists) > 0 && isEnd(t.Elem()):
		next := (*lists)[0]
		*lists = (*lists)[1:]
		return ends(t, strings.Fields(f.Text(next)))
	case t.Kind() == reflect.String:
		return reflect.ValueOf(f.Text(Servers)).Convert(t)
	case t.Kind() == reflect.Int && t.Name() == "Tgid":
		return reflect.ValueOf(gid).Convert(t)
	case t.Kind() == reflect.Int:
		next := (*numbers)[0]
		*numbers = append((*numbers)[1:], 0)
		return reflect.ValueOf(next).Convert(t)
	case t.Kind() != reflect.Ptr:
		return reflect.Value{}
	}
	made := reflect.New(t.Elem())
	if p, ok := made.Interface().(interface{ Restore(state, snapshot []byte) }); ok {
		p.Restore(f.Parts[State], f.Parts[Snapshot])
	}
	if end, ok := made.Interface().(connector); ok {
		end.Connect(f.Text(Servers))
	}
	return made
}

type connector interface{ Connect(name string) }

func isEnd(t reflect.Type) bool {
	_, ok := reflect.Zero(t).Interface().(connector)
	return ok && t.Kind() == reflect.Ptr
}

// ends returns a slice of client ends of type t that are connected to the named servers.
func ends(t reflect.Type, names []string) reflect.Value {
	list := reflect.MakeSlice(t, len(names), len(names))
	for i, name := range names {
		end := reflect.New(t.Elem().Elem())
		end.Interface().(connector).Connect(name)
		list.Index(i).Set(end)
	}
	return list
}
