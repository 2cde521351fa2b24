// The program of lab 1. A node runs either the coordinator or a worker. The map and reduce
// functions run in the simulator.
package main

import (
	"encoding/json"
	"reflect"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/faultlab/rpc"
	"6.5840/mr"
)

func main() {
	program.Layers["coordinator"] = makeCoordinator
	program.Questions["call"] = rpc.Handle
	program.Questions["work"] = func(f host.Frame) {
		program.Fill(mr.Worker, f, mapf, reducef)
		host.Send(host.Result, f.Id, 0, []byte(host.WorkerReturn))
	}
	program.Run()
}

func makeCoordinator(f host.Frame) {
	rejectExtraParameters("MakeCoordinator", mr.MakeCoordinator)
	rejectExtraParameters("Worker", mr.Worker)
	var files []string
	decode(f.Parts[program.State], &files)
	// made is nil until the coordinator's constructor returns. The simulator may ask for Done
	// before that, while the constructor is still reading the input.
	var made interface{ Done() bool }
	program.Questions["done"] = func(f host.Frame) {
		host.Send(host.Result, f.Id, program.Yes(made != nil && made.Done()))
	}
	made = program.Fill(mr.MakeCoordinator, f, files)[0].(interface{ Done() bool })
}

// rejectExtraParameters ends the run without a verdict if a student has added a parameter to Worker
// or to the coordinator's constructor. Faultlab cannot know which value the student's own main
// program passes for it. The course passes two arguments to each of these functions, and since 2026
// the name of a socket before them.
func rejectExtraParameters(name string, function interface{}) {
	t := reflect.TypeOf(function)
	count := t.NumIn()
	if t.IsVariadic() {
		count--
	}
	if count > 0 && t.In(0).Kind() == reflect.String {
		count--
	}
	if count > 2 {
		panic(name + " has a parameter that the course's programs in main/ do not pass")
	}
}

func mapf(file, content string) []mr.KeyValue {
	var texts []string // alternating keys and values
	decode(host.CallSimulator("application", "map", 0, []byte(file), []byte(content)), &texts)
	pairs := make([]mr.KeyValue, len(texts)/2)
	for i := range pairs {
		pairs[i] = mr.KeyValue{Key: texts[2*i], Value: texts[2*i+1]}
	}
	return pairs
}

func reducef(key string, values []string) string {
	text, err := json.Marshal(values)
	if err != nil {
		panic(err)
	}
	return string(host.CallSimulator("application", "reduce", 0, []byte(key), text))
}

func decode(text []byte, value interface{}) {
	if err := json.Unmarshal(text, value); err != nil {
		panic(err)
	}
}
