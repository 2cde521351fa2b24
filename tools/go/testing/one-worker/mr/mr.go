// Package mr is a test fixture, not a solution: the first worker that asks does the whole job, and
// nothing tolerates a crash. The variable HABIT selects a behavior that real solutions have.
package mr

import (
	"fmt"
	"net"
	"net/rpc"
	"os"
	"time"
)

var habit = os.Getenv("HABIT")

type KeyValue struct{ Key, Value string }

type Master struct {
	files  []string
	isDone bool
}

func MakeMaster(files []string, reduces int) *Master {
	m := &Master{files: files}
	rpc.Register(m)
	net.Listen("unix", "/var/tmp/master")
	return m
}

func (m *Master) Done() bool { return m.isDone }

// Take calls the worker back before it hands out the job.
func (m *Master) Take(worker string, files *[]string) error {
	var pid int
	call(worker, "Health.Pid", 0, &pid)
	if worker != socketOf(pid) {
		panic("reached the wrong worker")
	}
	*files, m.files = m.files, nil
	return nil
}

func (m *Master) Finish(isDone bool, wasDone *bool) error {
	if isDone && habit == "has a fatal error" {
		os.WriteFile("mr-out-1", nil, 0o644)
		os.Exit(3)
	}
	m.isDone = m.isDone || isDone
	*wasDone = m.isDone
	return nil
}

type Health struct{}

func (Health) Pid(_ int, pid *int) error {
	*pid = os.Getpid()
	return nil
}

func socketOf(pid int) string { return fmt.Sprint("/tmp/worker-", pid) }

func call(address, method string, args, reply interface{}) {
	client, err := rpc.Dial("unix", address)
	if err == nil {
		err = client.Call(method, args, reply)
	}
	if err != nil {
		panic(err)
	}
}

func Worker(mapf func(string, string) []KeyValue, reducef func(string, []string) string) {
	rpc.Register(Health{})
	net.Listen("unix", socketOf(os.Getpid()))
	var files []string
	call("/var/tmp/master", "Master.Take", socketOf(os.Getpid()), &files)
	if len(files) > 0 {
		runJob(files, mapf, reducef)
	} else if habit == "panics when idle" {
		panic("no task")
	}
	for isDone := false; !isDone || habit == "panics after the job"; time.Sleep(time.Second) {
		call("/var/tmp/master", "Master.Finish", len(files) > 0, &isDone)
	}
	if habit == "never exits" {
		select {}
	}
}

func runJob(files []string, mapf func(string, string) []KeyValue, reducef func(string, []string) string) {
	values := map[string][]string{}
	for _, file := range files {
		content, _ := os.ReadFile(file)
		for _, pair := range mapf(file, string(content)) {
			values[pair.Key] = append(values[pair.Key], pair.Value)
		}
		if habit == "is slow" {
			time.Sleep(4 * time.Second)
		}
	}
	name := map[string]string{"adds .txt": "mr-out-10.txt", "misnames the output": "output"}[habit]
	if name == "" {
		name = "mr-out-1"
	}
	var output []byte
	for key := range values {
		output = fmt.Appendf(output, "%v %v\n", key, reducef(key, values[key]))
	}
	// Open the file once per byte, to test a worker that uses thousands of file descriptors.
	for _, b := range output {
		file, _ := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0o644)
		file.Write([]byte{b})
		file.Close()
	}
}
