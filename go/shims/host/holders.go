package host

import (
	"runtime"
	"sort"
	"syscall/js"
	"unsafe"
)

// Where the locks that are held have been taken, if there is a trace. Few are ever asked for, and it
// takes long to find file and line.
var holders = map[interface{}]*[4]uintptr{}

var changed = js.Global().Get("changed")

// Held notes that a lock was taken. If the simulator has to look at what it guards before that goes on,
// it does so here.
func Held(lock interface{}) {
	if Traced {
		var callers [4]uintptr
		runtime.Callers(3, callers[:])
		holders[lock] = &callers
	}
	if box.watched != 0 && *(*uint32)(unsafe.Pointer(uintptr(box.watched))) != box.seen {
		changed.Invoke(int(uintptr((*[2]unsafe.Pointer)(unsafe.Pointer(&lock))[1])))
	}
}

// LetGo notes that nobody holds it any more.
func LetGo(lock interface{}) { delete(holders, lock) }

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
