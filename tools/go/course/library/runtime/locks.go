// Remembers where the solution last took each of its mutexes, so that a report can say who holds
// the lock that other goroutines wait for. A stack dump does not show that if the holder has
// returned without unlocking. Nothing here affects a run.

package runtime

import "unsafe"

// faultlabHolder is the latest acquisition of a mutex.
type faultlabHolder struct {
	mutex uintptr
	// The return addresses of the innermost calls, followed by zeros.
	calls [5]uintptr
}

// faultlabHolders is indexed by a hash of the mutex's address. A collision evicts the older mutex,
// whose holder is then not reported.
var faultlabHolders [4099]faultlabHolder

func faultlabHolderSlot(mutex uintptr) *faultlabHolder {
	return &faultlabHolders[mutex%uintptr(len(faultlabHolders))]
}

// FaultlabLocking is called before a goroutine waits for a mutex.
func FaultlabLocking(mutex uintptr) {
	getg().faultlab.wantedMutex = mutex
}

// FaultlabLocked is called when a goroutine has taken a mutex. A mutex is tracked once a statement
// of the solution has taken it, so that the many mutexes of the tester do not fill the table.
//
//go:noinline
func FaultlabLocked(mutex uintptr) {
	state, holder := &getg().faultlab, faultlabHolderSlot(mutex)
	if state.isLockingInSolution || holder.mutex == mutex {
		*holder = faultlabHolder{mutex: mutex}
		fpTracebackPCs(unsafe.Pointer(getfp()), holder.calls[:])
	}
	// The writer of an RWMutex may now wait for the readers, which are not tracked.
	state.isLockingInSolution, state.wantedMutex = false, 0
}

// faultlabPrintHolder prints where the mutex that a goroutine waits for was taken, if known.
func faultlabPrintHolder(gp *g) {
	mutex := gp.faultlab.wantedMutex
	holder := faultlabHolderSlot(mutex)
	if !faultlab.isLockWait[gp.waitreason] || mutex == 0 || holder.mutex != mutex {
		return
	}
	print("lock taken by\n")
	for _, pc := range holder.calls {
		faultlabPrintCall(pc)
	}
}
