package host

import (
	"runtime"
	"runtime/debug"
	"syscall/js"

	"6.5840/faultlab/codec"
)

func init() {
	// Turn off automatic garbage collection. The simulator starts each collection instead, while
	// all goroutines are blocked. Otherwise memory that is allocated for a print could trigger a
	// collection, and change the order of goroutines.
	debug.SetGCPercent(-1)
	runtime.MemProfileRate = 0
}

// Control handles the simulator's requests to the process itself: seeding, tracing, garbage
// collection and stack dumps.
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
		codec.Warn = func(message string) { Remark("at " + Place() + ": " + message) }
	case Seed:
		js.Seed(f.Id, uint32(f.N))
	}
}
