// Package mr is a test fixture, not a solution: all pairs pass through the coordinator, and a lost
// task is never assigned again. The variable HABIT selects a behavior of real solutions.
package mr

import (
	"fmt"
	"log"
	"net"
	"net/rpc"
	"os"
	"time"
)

var habit = os.Getenv("HABIT")

type KeyValue struct{ Key, Value string }

type Task struct {
	Kind, File string
	Values     map[string][]string
}

type Coordinator struct {
	files      []string
	unfinished int
	values     map[string][]string
}

func MakeCoordinator(files []string, reduces int) *Coordinator {
	m := &Coordinator{files, len(files) + 1, map[string][]string{}}
	rpc.Register(m)
	net.Listen("unix", "/var/tmp/coordinator")
	return m
}

func (m *Coordinator) Done() bool { return m.unfinished == 0 }

func (m *Coordinator) Ask(_ int, task *Task) error {
	switch {
	case len(m.files) > 0:
		log.Printf("assigns\t%v", m.files[0])
		*task, m.files = Task{Kind: "map", File: m.files[0]}, m.files[1:]
	case m.unfinished == 1 && m.values != nil:
		*task, m.values = Task{Kind: "reduce", Values: m.values}, nil
	case m.Done():
		task.Kind = "exit"
	}
	return nil
}

func (m *Coordinator) Finish(pairs []KeyValue, _ *int) error {
	for _, pair := range pairs {
		m.values[pair.Key] = append(m.values[pair.Key], pair.Value)
	}
	m.unfinished--
	return nil
}

func call(method string, args, reply interface{}) {
	client, err := rpc.Dial("unix", "/var/tmp/coordinator")
	if err != nil || client.Call(method, args, reply) != nil {
		os.Exit(1)
	}
}

func Worker(mapf func(string, string) []KeyValue, reducef func(string, []string) string) {
	for start := time.Now(); habit != "leaves after 10 s" || time.Since(start) < 10*time.Second; {
		var task Task
		call("Coordinator.Ask", 0, &task)
		switch {
		case task.Kind == "map":
			content, _ := os.ReadFile(task.File)
			call("Coordinator.Finish", mapf(task.File, string(content)), new(int))
		case task.Kind == "reduce":
			time.Sleep(time.Second)
			var output []byte
			for key, values := range task.Values {
				output = fmt.Appendf(output, "%v %v\n", key, reducef(key, values))
			}
			os.WriteFile("mr-out-0", output, 0o644)
			call("Coordinator.Finish", []KeyValue{}, new(int))
		case task.Kind == "exit" || habit == "leaves when idle":
			return
		case habit == "prints when idle" && time.Since(start) < 15*time.Second:
			fmt.Println("no task after", time.Since(start))
			fmt.Println("asking again")
		default:
			time.Sleep(time.Second)
		}
		if habit == "returns early" {
			return // returns early
		}
		if habit == "exits early" {
			os.Exit(0) // exits early
		}
	}
}
