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
			// This deferred call still sees the stack of the panic. If the solution is on that
			// stack, do not recover, because that would change how Go prints the panic.
			if returned || host.IsInSolution() {
				return
			}
			if cause := recover(); cause != nil {
				// Panic in a new goroutine, so that Go does not also print the recovered panic.
				go func() { panic(fmt.Sprint("faultlab: ", cause)) }()
			}
		}()
		work()
		returned = true
	}()
}
