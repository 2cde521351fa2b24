// Checks histories with Porcupine. `checker FILE` prints one line per history in FILE, with the
// verdict and the CPU time in ns.
package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"runtime"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

// Timeout for checking one history.
const patience = 10 * time.Second

// Short checks are repeated for this long, and their mean time is reported.
const longEnough = 20 * time.Millisecond

type history struct {
	Model      string
	Operations []struct {
		Call          int64
		Return        *int64
		Input, Output json.RawMessage
	}
}

// A Porcupine model with parsers for its inputs and outputs.
type judge struct {
	porcupine.Model
	read func(input, output json.RawMessage) (interface{}, interface{})
}

var judges = map[string]judge{
	"cas-register": {casRegister, read[registerInput, registerOutput]},
	"append":       {appendKv, read[kvInput, kvOutput]},
	"versioned-kv": {versionedKv, read[kvInput, kvOutput]},
}

func read[I, O any](input, output json.RawMessage) (interface{}, interface{}) {
	var in I
	var out O
	if err := json.Unmarshal(input, &in); err != nil {
		panic(err)
	}
	if output != nil {
		if err := json.Unmarshal(output, &out); err != nil {
			panic(err)
		}
	}
	return in, out
}

// A register's value. isKnown is false if the value is absent.
type number struct {
	isKnown bool
	value   int
}

const null = -1

func (n *number) UnmarshalJSON(text []byte) error {
	*n = number{true, null}
	if string(text) == "null" {
		return nil
	}
	return json.Unmarshal(text, &n.value)
}

type registerInput struct {
	Op              string
	Value, From, To number
}

type registerOutput struct {
	Value number
	Ok    *bool
}

var casRegister = porcupine.Model{
	Init: func() interface{} { return null },
	Step: func(state, in, out interface{}) (bool, interface{}) {
		value, input, output := state.(int), in.(registerInput), out.(registerOutput)
		switch input.Op {
		case "read":
			return !output.Value.isKnown || output.Value.value == value, state
		case "write":
			return true, input.Value.value
		}
		holds := value == input.From.value
		if output.Ok != nil && *output.Ok != holds {
			return false, state
		}
		if holds {
			return true, input.To.value
		}
		return true, state
	},
}

type kvInput struct {
	Op, Key, Value string
	Version        int
}

type kvOutput struct {
	Value, Err string
	Version    int
}

var appendKv = porcupine.Model{
	Partition: byKey,
	Init:      func() interface{} { return "" },
	Step: func(state, in, out interface{}) (bool, interface{}) {
		value, input := state.(string), in.(kvInput)
		switch input.Op {
		case "get":
			return out.(kvOutput).Value == value, state
		case "put":
			return true, input.Value
		}
		return true, value + input.Value
	},
}

type versioned struct {
	value   string
	version int
}

var versionedKv = porcupine.Model{
	Partition: byKey,
	Init:      func() interface{} { return versioned{} },
	Step: func(state, in, out interface{}) (bool, interface{}) {
		current, input, output := state.(versioned), in.(kvInput), out.(kvOutput)
		if input.Op == "get" {
			return output.Value == current.value && output.Version == current.version, state
		}
		if input.Version == current.version {
			return output.Err == "OK", versioned{input.Value, current.version + 1}
		}
		return output.Err != "OK", state
	},
}

func byKey(history []porcupine.Operation) [][]porcupine.Operation {
	places := map[string]int{}
	var parts [][]porcupine.Operation
	for _, operation := range history {
		key := operation.Input.(kvInput).Key
		place, known := places[key]
		if !known {
			place = len(parts)
			places[key] = place
			parts = append(parts, nil)
		}
		parts[place] = append(parts[place], operation)
	}
	return parts
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func main() {
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		panic(err)
	}
	var histories []history
	if err := json.Unmarshal(text, &histories); err != nil {
		panic(err)
	}
	for _, history := range histories {
		judge := judges[history.Model]
		operations := make([]porcupine.Operation, 0, len(history.Operations))
		for _, each := range history.Operations {
			input, output := judge.read(each.Input, each.Output)
			operation := porcupine.Operation{Input: input, Call: each.Call, Output: output, Return: math.MaxInt64}
			if each.Return != nil {
				operation.Return = *each.Return
			}
			operations = append(operations, operation)
		}
		runtime.GC()
		var verdict porcupine.CheckResult
		checks := 0
		start := processorTime()
		for checks == 0 || processorTime()-start < longEnough {
			verdict = porcupine.CheckOperationsTimeout(judge.Model, operations, patience)
			checks++
		}
		fmt.Println(verdict, int(processorTime()-start)/checks)
	}
}
