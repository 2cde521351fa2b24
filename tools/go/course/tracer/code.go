// Writes the steps of ../../record/recorder among the records. A record of the kind "code" says who
// takes the steps on the lines after it.

package tracer

import (
	"os"
	"runtime"
	"strconv"

	"6.5840/faultlab/recorder"
)

// Steps that are at most this far apart share one record.
const sameRecordNs = 500_000

var (
	// A process records its first steps, and those within this window.
	fromNs, _  = strconv.ParseInt(os.Getenv("FAULTLAB_CODE_FROM_NS"), 10, 64)
	untilNs, _ = strconv.ParseInt(os.Getenv("FAULTLAB_CODE_UNTIL_NS"), 10, 64)
	// The bytes that are left for the start, for the window, and for the rest of the run.
	startBytes, _  = strconv.Atoi(os.Getenv("FAULTLAB_START_BYTES"))
	windowBytes, _ = strconv.Atoi(os.Getenv("FAULTLAB_WINDOW_BYTES"))
	restBytes      = 0
	// The goroutine and time of the last record, if it is of the kind "code".
	open struct {
		goroutine *runtime.FaultlabContext
		context   runtime.FaultlabContext
		ns        int64
	}
)

// freeBytes returns the counter for the present part of the run.
func freeBytes() *int {
	if ns := elapsedNs(); ns < fromNs {
		return &startBytes
	} else if ns <= untilNs {
		return &windowBytes
	}
	return &restBytes
}

func init() {
	// A child process runs only one of several servers.
	if process != 0 {
		startBytes, windowBytes = startBytes/3, windowBytes/3
	}
	recorder.IsOn = func() bool {
		return isTraced && leftBytes > 0 && *freeBytes() > 0 && writtenBytes <= maxBytes
	}
	recorder.IsMuted = isSpinning
	recorder.Write = func(step []byte) {
		goroutine, ns := runtime.FaultlabCurrent(), elapsedNs()
		if goroutine != open.goroutine || *goroutine != open.context || ns-open.ns > sameRecordNs || runtime.FaultlabIsFlushed() {
			emit("code", "process", process)
			open.goroutine, open.context, open.ns = goroutine, *goroutine, ns
		}
		runtime.FaultlabWriteRecord(step)
		if *freeBytes() -= len(step); *freeBytes() <= 0 {
			emit("code-limit")
		}
	}
}
