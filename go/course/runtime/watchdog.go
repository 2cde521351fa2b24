// The watchdog is the only code that looks at real time. It runs on a thread of its own, and never
// affects a run that it does not end.

package runtime

import "unsafe"

const (
	// A goroutine counts as being in an endless loop once it has used this many ms of CPU time
	// without blocking. Real time would be unfair, because a busy machine may not run the process
	// at all for a while.
	faultlabMaxTurnCPUMs = 20_000
	// A goroutine that runs this long without a switch, and uses little CPU time, is stuck in a
	// system call.
	faultlabMaxTurnRealMs = 300_000
	faultlabMaxHeapBytes  = 3 << 30
	faultlabCheckEveryMs  = 250
)

func faultlabStartWatchdog() {
	systemstack(func() { newm(faultlabWatch, nil, -1) })
}

//go:nowritebarrierrec
func faultlabWatch() {
	lock(&sched.lock)
	sched.nmsys++
	unlock(&sched.lock)

	switches := faultlab.switches
	var realMs, turnRealMs, turnCPUMs int64
	for {
		usleep(faultlabCheckEveryMs * 1_000)
		realMs += faultlabCheckEveryMs
		cpuMs := faultlabCPUMs(realMs)
		switch {
		case gcController.heapLive.Load() > faultlabMaxHeapBytes:
			faultlabAbort("memory")
		case switches != faultlab.switches:
			switches, turnRealMs, turnCPUMs = faultlab.switches, realMs, cpuMs
		case cpuMs-turnCPUMs >= faultlabMaxTurnCPUMs:
			faultlabAbort("loop")
		case realMs-turnRealMs >= faultlabMaxTurnRealMs:
			faultlabAbort("stalled")
		}
	}
}

var (
	faultlabStatPath = []byte("/proc/self/stat\x00")
	// A preallocated buffer for the process's statistics, because the watchdog must not allocate.
	faultlabStat [1024]byte
)

// faultlabCPUMs returns the CPU time of the process, or the fallback on a system without /proc.
func faultlabCPUMs(fallback int64) int64 {
	file := open(&faultlabStatPath[0], 0, 0)
	if file < 0 {
		return fallback
	}
	length := read(file, unsafe.Pointer(&faultlabStat), int32(len(faultlabStat)))
	closefd(file)
	// The positions of the user and system CPU time in /proc/self/stat. They are counted from the
	// ")" that ends the program's name, because the name may contain spaces.
	const userField, systemField, tickMs = 12, 13, 10
	var field, value, ticks int64
	for _, character := range faultlabStat[:max(length, 0)] {
		switch character {
		case ')':
			field, ticks = 0, 0
		case ' ':
			if field == userField || field == systemField {
				ticks += value
			}
			field, value = field+1, 0
		default:
			value = value*10 + int64(character-'0')
		}
	}
	return ticks * tickMs
}

// faultlabAbort ends the process with SIGQUIT, for which Go prints the running goroutine's stack.
func faultlabAbort(reason string) {
	print("\nfaultlab: stopped ", reason, "\n")
	signalM(faultlab.thread.ptr(), _SIGQUIT)
	for range [10]struct{}{} {
		usleep(500_000)
	}
	exit(1)
}
