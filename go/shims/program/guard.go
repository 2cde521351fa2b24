package program

import (
	"fmt"

	"6.5840/faultlab/host"
)

// Go runs work in a new goroutine. If work panics while none of the solution's functions is on the
// stack, the panic is marked as Faultlab's own, so that it is not reported as the student's bug.
func Go(work func()) {
	go func() {
		returned := false
		defer func() {
			// A deferred call runs on top of the stack that has panicked. A panic of the solution is
			// not recovered, because that would change how Go prints it.
			if returned || host.IsInSolution() {
				return
			}
			if cause := recover(); cause != nil {
				// A new goroutine prints this message alone, without the recovered one before it.
				go func() { panic(fmt.Sprint("faultlab: ", cause)) }()
			}
		}()
		work()
		returned = true
	}()
}
