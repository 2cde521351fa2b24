package tracer

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
)

// allowDebugger lets a debugger attach that the process with this ID starts.
var allowDebugger = func(pid int) {}

// awaitDebugger asks for a debugger and waits until it is attached, while the clock stands still.
// It returns false if another process already has the debugger. FAULTLAB_DEBUG names a folder: this
// function creates the file "waiting" there, and ../node-debug.ts answers with the file "attached".
func awaitDebugger() bool {
	hasStopped = true
	folder := os.Getenv("FAULTLAB_DEBUG")
	if _, err := os.Stat(folder + "/waiting"); err == nil {
		return false
	}
	var faultlab int
	fmt.Sscan(os.Getenv("FAULTLAB_DEBUGGER_PARENT"), &faultlab)
	allowDebugger(faultlab)
	request := fmt.Sprintf(`{"pid":%d,"server":%q,"ns":%d}`, syscall.Getpid(), name, elapsedNs())
	os.WriteFile(folder+"/request", []byte(request), 0600)
	os.Rename(folder+"/request", folder+"/waiting")
	for {
		if _, err := os.Stat(folder + "/attached"); err == nil {
			return true
		}
		runtime.FaultlabSleepInRealTime(20000)
	}
}
