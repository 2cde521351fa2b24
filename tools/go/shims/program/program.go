// Package program is the main loop of a node. The simulator sends it messages, called frames, that
// create the solution's servers and clerks and call their methods.
package program

import (
	"6.5840/faultlab/host"
	// Third-party modules need this package for goroutine switches, even if the solution has no locks.
	_ "6.5840/faultlab/locks"
)

var (
	// Layers maps a name such as "raft" or "clerk" to the function that creates that part of the
	// solution.
	Layers = map[string]func(f host.Frame){}
	// Questions maps the name of a request from the simulator, such as "get", to its handler.
	Questions = map[string]func(f host.Frame){}
)

// Run handles frames from the simulator. It never returns.
func Run() {
	host.Listen(dispatch)
	select {}
}

func dispatch(f host.Frame) {
	switch f.Op {
	case host.Make:
		Go(func() {
			host.Making++
			Layers[f.Text(0)](f)
			host.Making--
		})
	case host.Request:
		host.Handle(f)
	case host.Answer:
		host.Answered(f)
	case host.Ask:
		Go(func() { Questions[f.Text(0)](f) })
	default:
		host.Control(f)
	}
}
