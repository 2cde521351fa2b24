// The watchdog is the only code that looks at real time. It runs on a thread of its own, and never
// affects a run that it does not end.

package runtime

import "unsafe"

const (
	// A goroutine that runs this long without a switch, and uses little CPU time, is stuck in a
	// system call.
	faultlabMaxTurnRealMs = 300_000
	faultlabMaxHeapBytes  = 3 << 30
	faultlabCheckEveryMs  = 250
)

// A goroutine counts as being in an endless loop once it has used this many ms of CPU time
// without blocking. Real time would be unfair, because a busy machine may not run the process
// at all for a while.
var faultlabMaxTurnCPUMs int64

// faultlabHasEndlessLoop is true once a counting loop has reached that limit across its pauses.
var faultlabHasEndlessLoop bool

// The limit for the CPU time of each process of a traced run in ms, or 0 in any other run.
var faultlabMaxCPUMs int64

// The user and system CPU time in ms that the watchdog has measured in this process, the part of it
// that a child has reported to the root, and the sum of the reports that the root has received. The
// estimate in work.go misses the work between two switches, so the root also limits the total.
var faultlabCPU struct {
	ownMs, reportedMs, childrenMs, maxMs int64
}

// faultlabIsAborting is true once the watchdog has started to end the process.
var faultlabIsAborting bool

func faultlabStartWatchdog() {
	// A debugger may stop the process for any length of time.
	if gogetenv("FAULTLAB_DEBUG") != "" {
		return
	}
	faultlabMaxTurnCPUMs = faultlabSetting("FAULTLAB_MAX_TURN_MS")
	faultlabMaxCPUMs = faultlabSetting("FAULTLAB_MAX_CPU_MS")
	if faultlabTurns.root == nil {
		faultlabCPU.maxMs = faultlabSetting("FAULTLAB_MAX_RUN_MS")
	}
	systemstack(func() { newm(faultlabWatch, nil, -1) })
}

//go:nowritebarrierrec
func faultlabWatch() {
	lock(&sched.lock)
	sched.nmsys++
	unlock(&sched.lock)

	switches := faultlab.switches
	var turnRealMs, turnCPUMs, totalCPUMs int64
	faultlabElapsedCPUMs(faultlabUserTimer)
	faultlabElapsedCPUMs(faultlabTotalTimer)
	for {
		usleep(faultlabCheckEveryMs * 1_000)
		faultlabReportProgress()
		turnRealMs += faultlabCheckEveryMs
		faultlabCPU.ownMs += faultlabElapsedCPUMs(faultlabTotalTimer)
		cpuMs := faultlabElapsedCPUMs(faultlabUserTimer)
		turnCPUMs += cpuMs
		totalCPUMs += cpuMs
		switch {
		case gcController.heapLive.Load() > faultlabMaxHeapBytes:
			faultlabAbort("memory")
		case faultlabOutputBytes > faultlabMaxOutputBytes:
			faultlabAbort("output")
		case faultlabMaxCPUMs > 0 && totalCPUMs >= faultlabMaxCPUMs:
			faultlabAbort("cpu")
		case faultlabHasEndlessLoop:
			faultlabAbort("loop")
		case switches != faultlab.switches || faultlabTurns.isWaiting:
			switches, turnRealMs, turnCPUMs = faultlab.switches, 0, 0
		case turnCPUMs >= faultlabMaxTurnCPUMs:
			faultlabAbort("loop")
		case turnRealMs >= faultlabMaxTurnRealMs:
			faultlabAbort("stalled")
		}
	}
}

// faultlabReportProgress appends the virtual time to the file that ../../node-run-test.ts has opened.
func faultlabReportProgress() {
	const descriptor = 3
	if faultlabTurns.root == nil {
		ms := int32(faultlabElapsedMs())
		write1(descriptor, noescape(unsafe.Pointer(&ms)), 4)
	}
}

// The interval timers that count user time, and user and system time together.
const faultlabUserTimer, faultlabTotalTimer = 1, 2

// faultlabElapsedCPUMs returns the CPU time of the process since the previous call. It reads
// and restarts an interval timer that counts this time, because that is the only such clock that
// the runtime can read on both Linux and macOS. The timer never expires.
func faultlabElapsedCPUMs(timer int32) int64 {
	const fullSeconds = 1_000_000
	var full, left itimerval
	full.it_value.tv_sec = fullSeconds
	setitimer(timer, &full, &left)
	return max(0, (fullSeconds-int64(left.it_value.tv_sec))*1000-int64(left.it_value.tv_usec)/1000)
}

// faultlabAbort ends the process with SIGQUIT, for which Go prints the running goroutine's stack.
// The root then waits for this process to end, and ends too.
func faultlabAbort(reason string) {
	// A line is printed in several writes. Silence the program first, and give it time to finish its
	// last write, so that its output does not split the line.
	faultlabIsAborting = true
	usleep(faultlabCheckEveryMs * 1_000)
	faultlabPrintStop(reason)
	if root := faultlabTurns.root; root != nil {
		root.signal(faultlabStopRun)
	}
	signalM(faultlab.thread.ptr(), _SIGQUIT)
	for range [10]struct{}{} {
		usleep(500_000)
	}
	exit(1)
}
