// Functions that ../../instrument.ts inserts into the student's code and the tester. Nothing
// preempts a goroutine in real time, so these are the only places where a goroutine that could
// continue lets others run.

package runtime

import "unsafe"

// The number of goroutines that are paused by a preemption.
var faultlabPreempted uint64

// FaultlabTick advances the clock slightly. The tester calls it before it takes a lock, so that
// consecutive operations in its history have different timestamps.
func FaultlabTick() {
	faketime += 20
}

// The time at which the test's own code last ran, or 0.
var faultlabScriptRanNs int64

// FaultlabScriptRuns is called at the start of each function and loop iteration of the test's own
// code. It does not affect the run.
func FaultlabScriptRuns() {
	faultlabScriptRanNs = faketime
}

// FaultlabMaybePreempt is called before the solution takes a lock. It sometimes lets other
// goroutines run first. In stress mode it does so more often, and occasionally pauses for up to 2
// ms as a busy machine would.
func FaultlabMaybePreempt() {
	FaultlabTick()
	getg().faultlab.isLockingInSolution = true
	// Preempt rarely, because a whole RPC can complete during a preemption, which is unusual on a
	// real machine.
	odds := uint64(16_384)
	if faultlabIsStress {
		odds = 16
	}
	if faultlabSchedule.below(odds) != 0 {
		return
	}
	pauseNs := int64(1)
	if faultlabIsStress && faultlabSchedule.below(16) == 0 {
		pauseNs += int64(faultlabSchedule.below(2_000_000))
	}
	faultlabPreempted++
	faultlabPause(pauseNs)
	faultlabPreempted--
}

// FaultlabSettle is called while the tester creates a server or a clerk. It lets the runnable
// goroutines finish what they are doing, as they would on other cores. Otherwise the last ApplyMsg
// of a crashed server could arrive after its restart, which the tester reports as out of order.
func FaultlabSettle() {
	const maxSwitches = 200
	for i := 0; i < maxSwitches && faultlabQueue.length+faultlabPreempted > 0; i++ {
		faultlabPause(1)
	}
}

// A loop is busy once it has run this many iterations without blocking on anything but a lock.
const faultlabBusySpins = 51_200

// An address in the busy loop that has run last, or 0.
var faultlabBusyLoop [1]uintptr

// FaultlabSpin is called in each iteration of a loop that may be busy-waiting for another
// goroutine. Such a loop works on a real multi-core machine, but here only one goroutine runs at a
// time, so FaultlabSpin pauses the loop regularly. The first pauses are about as long as the
// iterations would really take. Once the loop is clearly waiting, they get longer to save CPU time.
//
//go:noinline
func FaultlabSpin() {
	const iterationsPerPause = 256
	state := &getg().faultlab
	if state.spins++; state.spins%iterationsPerPause != 0 {
		return
	}
	if state.spins <= faultlabBusySpins {
		faultlabPause(1)
	} else {
		state.wasBusy = true
		fpTracebackPCs(unsafe.Pointer(getfp()), faultlabBusyLoop[:])
		faultlabPause(2_000_000)
	}
}

// FaultlabSpins returns the number of iterations since the goroutine last blocked on anything but
// a lock, and whether it has ever been in a busy loop.
func FaultlabSpins() (spins int64, wasBusy bool) {
	state := &getg().faultlab
	return state.spins, state.wasBusy
}

// FaultlabCount is called in each iteration of a counting loop, which may be a busy wait with a
// limit. A million iterations without blocking take a millisecond, during which others can run.
func FaultlabCount() {
	const iterationsPerPause, pauseNs = 1 << 20, 1_000_000
	state := &getg().faultlab
	if state.counts++; state.counts%iterationsPerPause == 0 {
		faultlabPauseLongLoop(state, pauseNs)
	}
}

// faultlabPauseLongLoop pauses a counting loop, unless its goroutine has used up the CPU time of a
// turn since it last blocked by itself. The watchdog cannot see that, because each pause is a switch.
func faultlabPauseLongLoop(state *faultlabGoroutine, ns int64) {
	var usedMs int64
	if state.isInLongLoop {
		usedMs = faultlabCPU.ownMs - state.loopStartMs
	}
	if faultlabMaxTurnCPUMs > 0 && usedMs >= faultlabMaxTurnCPUMs {
		faultlabHasEndlessLoop = true
		return
	}
	faultlabPause(ns)
	state.isInLongLoop, state.loopStartMs = true, faultlabCPU.ownMs-usedMs
}

// FaultlabYield is called before runtime.Gosched, and passes the turn. Gosched itself cannot do
// that, because the garbage collector calls it too.
func FaultlabYield() {
	faultlabPause(1)
}

// FaultlabOverlap lets the runnable goroutines run before the caller continues. It is called before
// an RPC handler starts, and before a child process gets its messages, so that concurrent requests
// overlap as they would on several cores. If each handler ran to its end before the next request
// was decoded, the locks in labgob and labrpc would order all handlers, and the race detector would
// not find a race between them.
func FaultlabOverlap() {
	if faultlabQueue.length > 0 {
		faultlabPause(1)
	}
}

// FaultlabCheckerStep is called in each step of the tester's linearizability checker. The tester
// abandons the search after a timeout, which can expire only if the search takes virtual time.
func FaultlabCheckerStep() {
	const stepsPerPause, stepNs = 2_000, 500
	state := &getg().faultlab
	if state.spins++; state.spins%stepsPerPause == 0 {
		faultlabPause(stepsPerPause * stepNs)
	}
}

// faultlabPause sleeps without resetting the goroutine's count of loop iterations.
func faultlabPause(ns int64) {
	state := &getg().faultlab
	spins := state.spins
	state.isPausedInBusyLoop = spins > faultlabBusySpins
	timeSleep(ns)
	state.spins, state.isPausedInBusyLoop = spins, false
}
