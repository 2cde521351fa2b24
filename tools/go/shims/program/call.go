package program

import (
	"fmt"
	"reflect"
)

// HasMethod reports whether receiver has an exported method with the given name.
func HasMethod(receiver interface{}, name string) bool {
	return receiver != nil && reflect.ValueOf(receiver).MethodByName(name).IsValid()
}

// Call calls a method of the solution by name. Unlike an interface assertion, it accepts every
// signature that a call expression in the course's tests accepts, such as named parameter types,
// an extra variadic parameter, or results that the caller ignores.
func Call(receiver interface{}, name string, args ...interface{}) []reflect.Value {
	if !HasMethod(receiver, name) {
		panic(fmt.Sprintf("%T has no method %s", receiver, name))
	}
	method := reflect.ValueOf(receiver).MethodByName(name)
	t := method.Type()
	values := make([]reflect.Value, len(args))
	for i, arg := range args {
		var param reflect.Type
		switch last := t.NumIn() - 1; {
		case t.IsVariadic() && i >= last:
			param = t.In(last).Elem()
		case i <= last:
			param = t.In(i)
		default:
			panic(fmt.Sprintf("%T.%s does not take %d arguments", receiver, name, len(args)))
		}
		if arg == nil {
			values[i] = reflect.Zero(param)
		} else {
			values[i] = reflect.ValueOf(arg).Convert(param)
		}
	}
	return method.Call(values)
}

// Start calls a Raft's Start. Scenarios call Start and GetState thousands of times per run, so both
// avoid reflection if the method has the course's signature.
func Start(raft, command interface{}) (index, term int, isLeader bool) {
	if usual, ok := raft.(interface {
		Start(interface{}) (int, int, bool)
	}); ok {
		return usual.Start(command)
	}
	results := Call(raft, "Start", command)
	return Int(results[0]), Int(results[1]), results[2].Bool()
}

func getState(raft interface{}) (term int, isLeader bool) {
	if usual, ok := raft.(interface{ GetState() (int, bool) }); ok {
		return usual.GetState()
	}
	results := Call(raft, "GetState")
	return Int(results[0]), results[1].Bool()
}

// Int returns the value of a result of any integer type.
func Int(result reflect.Value) int {
	return int(result.Convert(reflect.TypeOf(0)).Int())
}

// Yes encodes a boolean for the simulator: 1 for true and 0 for false.
func Yes(b bool) int {
	if b {
		return 1
	}
	return 0
}
