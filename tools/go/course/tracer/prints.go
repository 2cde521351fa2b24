// Announces each write to the output with its time and owner. Prints have limits of their own, so
// that they never take the place of other records.

package tracer

import (
	"io"
	"os"
	"runtime"
	"strconv"
	"syscall"
)

const (
	// The approximate size of the record of a print in a trace.
	printBytes = 100
	// A process measures the output, which all processes share, after logging this many bytes.
	measureEveryBytes = 64 << 10
)

var (
	leftPrintBytes  = budgetBytes / 4
	maxLogBytes, _  = strconv.ParseInt(os.Getenv("FAULTLAB_LOG_BYTES"), 10, 64)
	unmeasuredBytes int
	isLogFull       bool
)

// tracePrint announces a write in a trace. If the trace has no room, only the tester may write.
func tracePrint(size int) bool {
	if isFull() || leftPrintBytes <= 0 {
		return owner() == 0 && !isSpinning()
	}
	if leftPrintBytes -= size + printBytes; leftPrintBytes <= 0 {
		write("print-limit")
	}
	// The text must follow its record directly, so nothing may be recorded after that record.
	write("print", "size", size)
	return true
}

// logPrint announces a write in an outline. A log has millions of them, so the record consists of
// three numbers instead of JSON. ../trace/node-outline.ts reads it.
func logPrint(size int) bool {
	if unmeasuredBytes >= measureEveryBytes {
		unmeasuredBytes = 0
		if total, _ := syscall.Seek(syscall.Stdout, 0, io.SeekEnd); total >= maxLogBytes {
			isLogFull = true
			write("print-limit")
		}
	}
	if isLogFull {
		return false
	}
	record = strconv.AppendInt(append(record[:0], '\x1e'), elapsedNs(), 10)
	record = strconv.AppendInt(append(record, ' '), owner(), 10)
	record = strconv.AppendInt(append(record, ' '), int64(size), 10)
	record = append(record, '\n')
	runtime.FaultlabWriteRecord(record)
	unmeasuredBytes += len(record) + size
	return true
}
