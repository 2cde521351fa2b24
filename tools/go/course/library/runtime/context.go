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

// FaultlabTracer has the tracer's hooks in Go's library. All are nil unless the run is traced.
var FaultlabTracer struct {
	// Print is called before the program writes to stdout or stderr. If it returns false, the
	// write is left out.
	Print func(size int) bool
	// Exit is called before a child process exits.
	Exit func(code int)
	// Call and Handle are called when net/rpc starts a call or a handler, and their results when
	// it has returned.
	Call   func(method string, args any) func(ok bool)
	Handle func(method string, reply any) func(err any)
}

// A process that prints more than this is stopped, so that it cannot fill the disk.
const faultlabMaxOutputBytes = 1 << 30

var faultlabOutputBytes int64

// faultlabPrinting is called before each write to stdout or stderr, and returns false to skip it.
func faultlabPrinting(size int32) bool {
	// The runtime's own prints run on the system stack or hold the print lock.
	gp := getg()
	isProgram := gp.faultlab.isManaged && gp.m.printlock == 0
	for isProgram && faultlabIsAborting {
		usleep(faultlabCheckEveryMs * 1_000)
	}
	if isProgram && FaultlabTracer.Print != nil && !FaultlabTracer.Print(int(size)) {
		return false
	}
	faultlabOutputBytes += int64(size)
	faultlabFlushRecords()
	return true
}

// faultlabRecords holds the trace records that have not been written yet. It has no pointers,
// because the scheduler may flush it where write barriers are forbidden.
var faultlabRecords struct {
	length int
	bytes  [1 << 16]byte
}

// FaultlabWriteRecord writes a trace record to stdout, where it has its place among the prints.
func FaultlabWriteRecord(record []byte) {
	for pending := &faultlabRecords; len(record) > 0; {
		if pending.length == len(pending.bytes) {
			faultlabFlushRecords()
		}
		copied := copy(pending.bytes[pending.length:], record)
		pending.length += copied
		record = record[copied:]
	}
}

// FaultlabIsFlushed reports whether other output may have followed the last record.
func FaultlabIsFlushed() bool {
	return faultlabRecords.length == 0
}

// faultlabFlushRecords is called before any other output, and before another process gets the turn.
func faultlabFlushRecords() {
	if pending := &faultlabRecords; pending.length > 0 {
		write1(1, unsafe.Pointer(&pending.bytes[0]), int32(pending.length))
		pending.length = 0
	}
}

// FaultlabSleepInRealTime sleeps for some µs while the goroutine keeps the turn.
func FaultlabSleepInRealTime(us uint32) {
	usleep(us)
}
