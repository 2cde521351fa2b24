// Package versions adapts the clerks of the course years up to 2024, which have Put, Append and
// Get, to the versioned Put and Get of the current labs.
package versions

import (
	"strconv"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
)

// Clerk registers the handlers with which the simulator creates the solution's clerks and runs
// versioned gets and puts on them.
func Clerk(makeClerk func(f host.Frame) interface{}) {
	program.Layers["clerk"] = func(f host.Frame) {
		program.MakeObject(f, newClerk(makeClerk(f)))
	}
	program.Questions["get"] = serialized(func(ck *clerk, f host.Frame) string {
		now, err := ck.get(f.Text(1)), "OK"
		if now.version == 0 {
			err = "ErrNoKey"
		}
		return err + " " + strconv.Itoa(now.version) + " " + now.value
	})
	program.Questions["put"] = serialized(func(ck *clerk, f host.Frame) string {
		version, _ := strconv.Atoi(f.Text(3))
		return ck.put(f.Text(1), f.Text(2), version)
	})
}

// serialized returns a handler that runs call while no other request uses the same clerk.
func serialized(call func(ck *clerk, f host.Frame) string) func(f host.Frame) {
	return func(f host.Frame) {
		ck := program.Object(f.N).(*clerk)
		ck.mu.Lock()
		defer ck.mu.Unlock()
		host.Send(host.Result, f.Id, 0, []byte(call(ck, f)))
	}
}
