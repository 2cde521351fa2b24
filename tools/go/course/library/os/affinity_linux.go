// Keeps the processes of a test on one core. Only one of them runs at a time, and waking a process
// on another core costs far more than switching to it. Errors are ignored, because a run is the
// same on any core.

package os

import (
	"runtime"
	"syscall"
	"unsafe"
)

// The root lets the kernel choose a core again after this many turns, so that tests which run at
// the same time do not stay on one core while another core is idle.
const faultlabTurnsPerChoice = 512

// faultlabCoreSet is Linux's cpu_set_t.
type faultlabCoreSet [16]uint64

var faultlabAffinity = struct {
	// The cores that the root was allowed to use when it started.
	allowed faultlabCoreSet
	// The core that the processes share, or -1.
	core  int
	turns int
}{core: -1}

// faultlabSharedCore is called by the root before each turn of a child. It returns the core on which
// the child should run, or -1 if there is none.
func faultlabSharedCore() int {
	state := &faultlabAffinity
	if state.turns == 0 {
		state.allowed.call(syscall.SYS_SCHED_GETAFFINITY)
	}
	switch state.turns++; state.turns % faultlabTurnsPerChoice {
	case 0:
		// When this turn ends, the kernel wakes the root on the core that it finds best.
		state.allowed.call(syscall.SYS_SCHED_SETAFFINITY)
	case 1:
		state.core = faultlabCurrentCore()
		faultlabPin(state.core)
	}
	return state.core
}

// faultlabPin restricts the calling thread to one core.
func faultlabPin(core int) {
	var set faultlabCoreSet
	if core >= 0 && core < 64*len(set) {
		set[core/64] = 1 << (core % 64)
		set.call(syscall.SYS_SCHED_SETAFFINITY)
	}
}

// call reads or writes the set of the calling thread, depending on the system call.
func (set *faultlabCoreSet) call(number uintptr) {
	syscall.RawSyscall(number, 0, unsafe.Sizeof(*set), uintptr(unsafe.Pointer(set)))
}

// faultlabCurrentCore returns the core of the calling thread, or -1 if it is unknown.
func faultlabCurrentCore() int {
	// Package syscall does not have the number of getcpu for every architecture.
	var getcpu uintptr
	switch runtime.GOARCH {
	case "amd64":
		getcpu = 309
	case "arm64":
		getcpu = 168
	default:
		return -1
	}
	core := int32(-1)
	syscall.RawSyscall(getcpu, uintptr(unsafe.Pointer(&core)), 0, 0)
	return int(core)
}
