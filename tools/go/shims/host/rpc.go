package host

import (
	"encoding/json"
	"reflect"
	"unsafe"

	"6.5840/faultlab/codec"
)

// method is an RPC handler.
type method struct {
	call        func(args, reply reflect.Value)
	args, reply reflect.Type
}

type answer struct {
	ok, isRejected bool
	// data is the reply, or the reason why the course's labrpc would reject the call.
	data []byte
}

var (
	calls    = map[uint32]chan answer{}
	lastCall uint32
	methods  = map[string]method{}
)

// Do calls a method on another node. If it returns false, the call may or may not have been
// executed.
func Do(to, method string, args, reply interface{}) bool {
	a := exchange(to, method, 0, Encode(args), []byte(argumentType(reflect.TypeOf(args))))
	if a.ok {
		codec.WarnIfNotZero(reply)
		Decode(a.data, reply)
	}
	if Traced {
		TellCall(to, method, args, a.ok, reply)
	}
	return a.ok
}

// checksArgumentTypes is true if a call must pass the type that its handler declares. The build
// sets it to match the solution's labrpc.
const checksArgumentTypes = true

// argumentType returns the name by which the simulator compares an argument with the parameter of
// its handler. It returns "" for types that may be assignable although their names differ.
func argumentType(t reflect.Type) string {
	isPlainPointer := t.Kind() == reflect.Ptr && t.Name() == ""
	isNamedValue := t.Kind() != reflect.Ptr && t.Kind() != reflect.Interface && t.Name() != ""
	if checksArgumentTypes && (isPlainPointer || isNamedValue) {
		return t.String()
	}
	return ""
}

// DoPlain is like Do, for a server written in TypeScript. It sends the arguments as JSON.
func DoPlain(to, method string, args, reply interface{}) bool {
	text, err := json.Marshal(args)
	if err != nil {
		panic(err)
	}
	a := exchange(to, method, 1, text)
	if a.ok {
		if err := json.Unmarshal(a.data, reply); err != nil {
			panic(err)
		}
	}
	return a.ok
}

// CallSimulator calls a function that the simulator provides on this node, and waits for its
// result.
func CallSimulator(to, method string, n int, args ...[]byte) []byte {
	return exchange(to, method, n, args...).data
}

func exchange(to, method string, n int, args ...[]byte) answer {
	lastCall++
	id := lastCall
	done := make(chan answer, 1)
	calls[id] = done
	Send(Call, id, n, append([][]byte{[]byte(to), []byte(method)}, args...)...)
	a := <-done
	if a.isRejected {
		panic("labrpc: " + string(a.data))
	}
	return a
}

// Answered delivers a reply to the goroutine that is waiting for it.
func Answered(f Frame) {
	if done, ok := calls[f.Id]; ok {
		delete(calls, f.Id)
		done <- answer{f.N == 1, f.N == 2, f.Parts[0]}
	}
}

// Serve registers the RPC handlers among the methods of service. For each, it returns the name and
// the type of the argument, separated by a tab.
func Serve(service interface{}) []string {
	value := reflect.ValueOf(service)
	name := reflect.Indirect(value).Type().Name()
	var signatures []string
	for i := 0; i < value.NumMethod(); i++ {
		t := value.Method(i).Type()
		if t.NumIn() == 2 && t.NumOut() == 0 && t.In(1).Kind() == reflect.Ptr {
			full := name + "." + value.Type().Method(i).Name
			methods[full] = method{callerOf(value, i), t.In(0), t.In(1).Elem()}
			signatures = append(signatures, full+"\t"+argumentType(t.In(0)))
		}
	}
	return signatures
}

// callerOf returns a function that calls handler i of a service. A call by reflection costs as much
// as a typical handler. If the receiver and both parameters are pointers, the handler is called
// directly instead, which works because all pointers are passed in the same way.
func callerOf(service reflect.Value, i int) func(args, reply reflect.Value) {
	bound := service.Method(i)
	if service.Kind() != reflect.Ptr || bound.Type().In(0).Kind() != reflect.Ptr {
		return func(args, reply reflect.Value) { bound.Call([]reflect.Value{args, reply}) }
	}
	function := service.Type().Method(i).Func.Interface()
	// The second word of an interface that holds a function is that function.
	direct := (*[2]func(receiver, args, reply unsafe.Pointer))(unsafe.Pointer(&function))[1]
	return func(args, reply reflect.Value) {
		direct(unsafe.Pointer(service.Pointer()), unsafe.Pointer(args.Pointer()), unsafe.Pointer(reply.Pointer()))
	}
}

// idle holds the handler goroutines that are waiting for a request. They are reused because their
// stacks have already grown.
var idle []chan Frame

// Handle executes a request in a separate goroutine.
func Handle(f Frame) {
	if last := len(idle) - 1; last >= 0 {
		idle[last] <- f
		idle = idle[:last]
		return
	}
	go func() {
		next := make(chan Frame, 1)
		for {
			handle(f)
			idle = append(idle, next)
			f = <-next
		}
	}()
}

func handle(f Frame) {
	m := methods[string(f.Parts[0])]
	args, reply := reflect.New(m.args), reflect.New(m.reply)
	if f.N == 0 {
		Decode(f.Parts[1], args.Interface())
	} else if err := json.Unmarshal(f.Parts[1], args.Interface()); err != nil {
		panic(err)
	}
	m.call(args.Elem(), reply)
	if Traced {
		echo(f.Text(0) + " " + content(args.Interface()) + " answers " + content(reply.Interface()))
	}
	if f.N == 0 {
		Send(Reply, f.Id, 0, Encode(reply.Interface()), outlineOfPromise(f.Parts[0], args, reply))
		return
	}
	text, err := json.Marshal(reply.Interface())
	if err != nil {
		panic(err)
	}
	Send(Reply, f.Id, 1, text)
}

var encoded []byte

// Encode encodes the arguments or the reply of an RPC. The result is valid until the next call.
func Encode(value interface{}) []byte {
	b, err := codec.Append(encoded[:0], value)
	if err != nil {
		panic("labgob: " + err.Error())
	}
	encoded = b
	return b
}

// Decode is the inverse of Encode.
func Decode(data []byte, value interface{}) {
	if err := codec.Decode(data, value); err != nil {
		panic("labgob: " + err.Error())
	}
}
