// Package clerks lets the simulator use clerks and locks of a solution.
package clerks

import (
	"strconv"
	"strings"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/kvsrv1/rpc"
)

// Clerk registers the handlers with which the simulator creates the solution's clerks and calls Get
// and Put on them.
func Clerk(layer string, makeClerk func(f host.Frame) interface{}) {
	program.Layers[layer] = func(f host.Frame) { program.MakeObject(f, makeClerk(f)) }
	program.Questions["get"] = func(f host.Frame) {
		results := program.Call(program.Object(f.N), "Get", f.Text(1))
		value, version, err := results[0].String(), program.Int(results[1]), results[2].String()
		host.Send(host.Result, f.Id, 0, []byte(err+" "+strconv.Itoa(version)+" "+value))
	}
	program.Questions["put"] = func(f host.Frame) {
		version, _ := strconv.Atoi(f.Text(3))
		err := program.Call(program.Object(f.N), "Put", f.Text(1), f.Text(2), version)[0].String()
		host.Send(host.Result, f.Id, 0, []byte(err))
	}
}

// Lock registers the handlers with which the simulator creates, acquires and releases the
// solution's locks. A lock uses a clerk in the simulator, so that the scenario can observe its
// requests.
func Lock(makeLock interface{}) {
	program.Layers["lock"] = func(f host.Frame) {
		program.MakeObject(f, program.Fill(makeLock, f, &simulatorClerk{"clerk " + strconv.Itoa(int(f.N))})[0])
	}
	program.Questions["acquire"] = func(f host.Frame) {
		program.Call(program.Object(f.N), "Acquire")
		host.Send(host.Result, f.Id, 0)
	}
	program.Questions["release"] = func(f host.Frame) {
		program.Call(program.Object(f.N), "Release")
		host.Send(host.Result, f.Id, 0)
	}
}

// simulatorClerk forwards its calls to a clerk in the simulator.
type simulatorClerk struct{ name string }

func (ck *simulatorClerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	parts := strings.SplitN(string(host.CallSimulator(ck.name, "get", 0, []byte(key))), " ", 3)
	version, _ := strconv.Atoi(parts[1])
	return parts[2], rpc.Tversion(version), rpc.Err(parts[0])
}

func (ck *simulatorClerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	return rpc.Err(host.CallSimulator(ck.name, "put", int(version), []byte(key), []byte(value)))
}
