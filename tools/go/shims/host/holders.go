package host

import (
	"runtime"
	"sort"
	"syscall/js"
	"unsafe"
)

// holders records where each held lock was acquired, in traced runs only. It stores program
// counters, because resolving them to a file and line is slow and rarely needed.
var holders = map[interface{}]*[4]uintptr{}

var changed = js.Global().Get("changed")

// Held records that a lock has been acquired. If Raft's commit index, which the simulator watches,
// has changed, Held also lets the simulator read Raft's state before the caller modifies it.
func Held(lock interface{}) {
	if Traced {
		var callers [4]uintptr
		runtime.Callers(3, callers[:])
		holders[lock] = &callers
	}
	if mailbox.watched != 0 && *(*uint32)(unsafe.Pointer(uintptr(mailbox.watched))) != mailbox.seen {
		changed.Invoke(int(uintptr((*[2]unsafe.Pointer)(unsafe.Pointer(&lock))[1])))
	}
}

// Released records that a lock is no longer held.
func Released(lock interface{}) { delete(holders, lock) }

// tellHolders prints where each held lock was acquired.
func tellHolders() {
	var places []string
	for _, callers := range holders {
		places = append(places, placeIn(callers[:]))
	}
	sort.Strings(places)
	for _, place := range places {
		Tell("lock taken at " + place)
	}
}
