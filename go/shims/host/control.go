package host

import (
	"runtime"
	"runtime/debug"
	"syscall/js"

	"6.5840/faultlab/codec"
)

func init() {
	// A collection begins where the simulator says, when all goroutines wait: otherwise what is
	// allocated for a print would move a switch between goroutines.
	debug.SetGCPercent(-1)
	runtime.MemProfileRate = 0
}

// Control takes the frames that are for no layer.
func Control(f Frame) {
	switch f.Op {
	case Collect:
		go runtime.GC()
	case Stacks:
		stacks := make([]byte, 1<<18)
		Tell(string(stacks[:runtime.Stack(stacks, true)]))
		tellHolders()
	case Trace:
		Traced = true
		codec.Warn = func(message string) { Tell("at " + Place() + ": " + message) }
	case Seed:
		js.Seed(f.Id, uint32(f.N))
	}
}
