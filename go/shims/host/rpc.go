package host

import (
	"encoding/json"
	"reflect"
	"strings"

	"6.5840/faultlab/codec"
)

// method is one that other nodes can call.
type method struct {
	call        reflect.Value
	args, reply reflect.Type
}

type answer struct {
	ok   bool
	data []byte
}

var (
	calls    = map[uint32]chan answer{}
	lastCall uint32
	methods  = map[string]method{}
	// By the name of a service: the names of its methods.
	services = map[string][]string{}
)

// Do calls a method of another node. False: it may or may not have been carried out.
func Do(to, method string, args, reply interface{}) bool {
	check(method)
	a := exchange(to, method, 0, Encode(args))
	if a.ok {
		codec.WarnIfNotZero(reply)
		Decode(a.data, reply)
	}
	if Traced {
		TellCall(to, method, args, a.ok, reply)
	}
	return a.ok
}

// check panics as the course does if a service that this program has, too, has no such method.
func check(name string) {
	if _, ok := methods[name]; ok {
		return
	}
	if known := services[strings.SplitN(name, ".", 2)[0]]; known != nil {
		panic("labrpc: unknown method " + name + "; expecting one of " + strings.Join(known, ", "))
	}
}

// DoPlain is Do for a server in TypeScript: what travels are the fields alone.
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

// Back calls something on this node that the simulator has, and waits for its answer.
func Back(to, method string, n int, args ...[]byte) []byte {
	return exchange(to, method, n, args...).data
}

func exchange(to, method string, n int, args ...[]byte) answer {
	lastCall++
	id := lastCall
	done := make(chan answer, 1)
	calls[id] = done
	Send(Call, id, n, append([][]byte{[]byte(to), []byte(method)}, args...)...)
	return <-done
}

// Answered takes the answer to a call.
func Answered(f Frame) {
	if done, ok := calls[f.Id]; ok {
		delete(calls, f.Id)
		done <- answer{f.N == 1, f.Parts[0]}
	}
}

// Serve lets others call the methods of a value that have the form of handlers.
func Serve(service interface{}) []string {
	value := reflect.ValueOf(service)
	name := reflect.Indirect(value).Type().Name()
	var names []string
	for i := 0; i < value.NumMethod(); i++ {
		t := value.Method(i).Type()
		if t.NumIn() == 2 && t.NumOut() == 0 && t.In(1).Kind() == reflect.Ptr {
			full := name + "." + value.Type().Method(i).Name
			methods[full] = method{value.Method(i), t.In(0), t.In(1).Elem()}
			names = append(names, full)
		}
	}
	services[name] = names
	return names
}

// Goroutines that have carried out a request wait for the next one: their stacks have grown already.
var idle []chan Frame

// Handle carries out a request, in a goroutine of its own.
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
	m.call.Call([]reflect.Value{args.Elem(), reply})
	if Traced {
		Tell(f.Text(0) + " " + content(args.Interface()) + " answers " + content(reply.Interface()))
	}
	if f.N == 0 {
		Send(Reply, f.Id, 0, Encode(reply.Interface()))
		return
	}
	text, err := json.Marshal(reply.Interface())
	if err != nil {
		panic(err)
	}
	Send(Reply, f.Id, 1, text)
}

var encoded []byte

// Encode is what the course does with arguments and replies. The result holds until the next call.
func Encode(value interface{}) []byte {
	b, err := codec.Append(encoded[:0], value)
	if err != nil {
		panic("labgob: " + err.Error())
	}
	encoded = b
	return b
}

// Decode is the opposite of Encode.
func Decode(data []byte, value interface{}) {
	if err := codec.Decode(data, value); err != nil {
		panic("labgob: " + err.Error())
	}
}
