// Bounds the cost of a trace. A process records details until its budget is spent. It gets a
// further budget for the end of the run, so a run that is too long has a gap in its middle.

package tracer

import (
	"os"
	"runtime"
	"strconv"

	"6.5840/faultlab/recorder"
)

const (
	// A process writes no record of any kind once it has written this many bytes.
	maxBytes = 128 << 20
	// The price of reading a stack, in bytes of the budget.
	stackBytes = 8
)

var (
	budgetBytes, _ = strconv.Atoi(os.Getenv("FAULTLAB_TRACE_BYTES"))
	endFromNs, _   = strconv.ParseInt(os.Getenv("FAULTLAB_END_FROM_NS"), 10, 64)
	leftBytes      = budgetBytes
	isAtEnd        bool
)

// isFull reports whether details are left out at present. Each RPC, print and Unlock calls it,
// so it also ends a gap.
func isFull() bool {
	if !isAtEnd && elapsedNs() >= endFromNs {
		hasGap := leftBytes <= 0
		isAtEnd, leftBytes = true, max(leftBytes, 0)+budgetBytes/4
		leftPrintBytes = max(leftPrintBytes, 0) + budgetBytes/4
		for i := 0; hasGap && i < len(rafts); i++ {
			rafts[i].sample(nil)
		}
	}
	recorder.Pause(leftBytes <= 0 || *freeBytes() <= 0)
	return leftBytes <= 0
}

func spend(bytes int) {
	if leftBytes -= bytes; leftBytes <= 0 && leftBytes+bytes > 0 {
		emit("gap")
	}
}

// isDetail reports whether the records of a kind are left out in a gap. ../trace/raw-trace.ts has
// the same list.
func isDetail(kind string) bool {
	switch kind {
	case "call", "route", "handle", "reply", "return", "save", "apply", "print":
		return true
	}
	return false
}

// isSpinning reports whether the goroutine is in a loop whose iterations are too many to record.
func isSpinning() bool {
	const maxSpins, maxSpinsOfBusyGoroutine = 4096, 8
	spins, wasBusy := runtime.FaultlabSpins()
	return spins > maxSpins || wasBusy && spins > maxSpinsOfBusyGoroutine
}
