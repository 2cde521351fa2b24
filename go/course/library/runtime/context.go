// Support for the tracer in ../../tracer/. Nothing here affects a run.

package runtime

import "unsafe"

// FaultlabContext says on whose behalf a goroutine runs. A new goroutine inherits it.
type FaultlabContext struct {
	// The server or clerk, or 0 for the tester.
	Owner int64
	// The RPC that the goroutine is making or handling.
	Call int64
	// The server that this goroutine has created last.
	Created int64
	// The outermost running call of a method of a clerk or controller, or 0.
	Invocation int64
}

// FaultlabCurrent returns the context of the calling goroutine.
func FaultlabCurrent() *FaultlabContext {
	return &getg().faultlab.context
}

// FaultlabIsTraced is true if each write to stdout or stderr is preceded by a trace record.
var FaultlabIsTraced bool

// A process that prints more than this is stopped, so that it cannot fill the disk.
const faultlabMaxOutputBytes = 1 << 30

var faultlabOutputBytes int64

// faultlabPrinting is called before each write to stdout or stderr.
func faultlabPrinting(size int32) {
	faultlabOutputBytes += int64(size)
	// The runtime's own prints run on the system stack or hold the print lock.
	gp := getg()
	isProgram := gp.faultlab.isManaged && gp.m.printlock == 0
	for isProgram && faultlabIsAborting {
		usleep(faultlabCheckEveryMs * 1_000)
	}
	if isProgram && FaultlabIsTraced {
		print("\x1e{\"kind\":\"print\",\"ns\":", faketime-faultlab.startNs)
		owner := gp.faultlab.context.Owner
		if faultlabTurns.root != nil {
			owner = -faultlabSetting("FAULTLAB_NUMBER")
		}
		print(",\"owner\":", owner, ",\"size\":", size, "}\n")
	}
}

// FaultlabWriteRecord writes a trace record to stdout, where it has its place among the prints.
func FaultlabWriteRecord(record []byte) {
	write1(1, unsafe.Pointer(&record[0]), int32(len(record)))
}

// FaultlabSleepInRealTime sleeps for some µs while the goroutine keeps the turn.
func FaultlabSleepInRealTime(us uint32) {
	usleep(us)
}
