// The deterministic scheduler for the course's tests. A build overlay adds the files of this folder
// to Go's runtime package, and ../../node-runtime-patches.ts inserts the calls to them.
//
// The program's goroutines are "managed": they wait in a run queue of their own, and at most one of
// them has the turn. A goroutine keeps the turn until it blocks on a channel, a lock or a timer, or
// until it exits. It also keeps the turn while it waits for the garbage collector, whose goroutines
// use Go's ordinary scheduler. Collections therefore change neither the order of the program's
// goroutines nor the clock, and allocating memory for a print statement does not change a run.

package runtime

const (
	// The number of simulated cores. Runnable goroutines would run in parallel on a real machine,
	// so they reduce the virtual time of a switch by up to this factor.
	faultlabCores = 4

	// If more goroutines than this are runnable, the virtual time of a goroutine switch shrinks in
	// proportion to their number. This bounds how long a goroutine waits in the run queue, so that
	// a burst of RPCs does not cause timeouts.
	faultlabFullQueue = 16

	// The lower bound for the mean time of a switch, in ns. It is about the real cost.
	faultlabMinSwitchNs = 2_000

	faultlabMaxGoroutines = 200_000
)

// FaultlabHasRaceDetector is true in a program that was built with -race.
const FaultlabHasRaceDetector = raceenabled

// faultlabGoroutine is the scheduler's state for one goroutine. It is a field of g.
type faultlabGoroutine struct {
	isManaged bool
	// True from the time the goroutine blocks until it enters the run queue again.
	isBlocked   bool
	blockedAtNs int64
	// The number of busy-loop iterations (calls to FaultlabSpin) since the goroutine last blocked
	// on anything but a lock.
	spins int64
	// See FaultlabSpin. Only reports and the tracer read these two.
	wasBusy, isPausedInBusyLoop bool
	// The same count for the iterations of counting loops (calls to FaultlabCount).
	counts int64
	// True if the goroutine last blocked in faultlabPauseLongLoop. Its loop has then used the CPU
	// time since faultlabCPU.ownMs was loopStartMs, which moves ahead while others run.
	isInLongLoop bool
	loopStartMs  int64
	context      FaultlabContext
	// The address of the mutex that the goroutine is taking, and whether a statement of the
	// solution takes it. See locks.go.
	wantedMutex         uintptr
	isLockingInSolution bool
}

var faultlab struct {
	isOn bool
	// True while one of the program's goroutines is running, or is waiting for the garbage
	// collector.
	isTurnTaken bool
	startNs     int64
	deadlineNs  int64
	// The mean virtual time of one goroutine switch. Time must pass while goroutines run, or a
	// client that retries without sleeping would stop the clock.
	switchNs   uint64
	switches   uint64
	goroutines int
	// The OS thread that last ran the program's code. The watchdog signals it to get a stack trace.
	thread muintptr

	// Both tables are indexed by Go's waitReason. endsTurn is true if a goroutine that blocks for
	// that reason lets the next one run. isLockWait is true if the reason is a mutex.
	endsTurn, isLockWait [256]bool
}

// faultlabStart turns the scheduler on. The main goroutine calls it before any package of the
// program is initialized.
func faultlabStart() {
	// A program without a seed is not a test, and only shares the compiled library with the tests.
	if gogetenv("FAULTLAB_SEED") == "" {
		return
	}
	// Run the first garbage collection before the deterministic scheduler is on. That collection
	// waits on a channel for the collector's worker to start, and the scheduler would mistake the
	// wait for one of the program's own.
	GC()
	for reason, name := range waitReasonStrings {
		faultlab.isLockWait[reason] = faultlabHasPrefix(name, "sync.Mutex", "sync.RWMutex")
		faultlab.endsTurn[reason] = faultlabHasPrefix(name,
			"chan ", "select", "sleep", "sync.", "semacquire", "IO wait")
	}
	faultlabSeedStreams(gogetenv("FAULTLAB_SEED"))
	// Choose the start date from the test's seed, because programs seed their own generators with
	// the time. Every run starts at midnight, so that the time of day in a log line equals the time
	// since the start.
	const firstDay, dayNs = 20_089, 86_400_000_000_000
	faketime = (firstDay + int64(faultlabSchedule.below(3650))) * dayNs
	faultlab.startNs = faketime
	faultlab.deadlineNs = faketime + faultlabSetting("FAULTLAB_TIMEOUT_MS")*1_000_000
	faultlabWork.maxNs = faultlabSetting("FAULTLAB_MAX_WORK_MS") * 1_000_000
	faultlabWork.paceRatio = faultlabSetting("FAULTLAB_PACE_RATIO")
	faultlab.switchNs = uint64(faultlabSetting("FAULTLAB_SWITCH_NS"))
	faultlabIsStress = faultlabSetting("FAULTLAB_STRESS") == 1

	gp := getg()
	gp.faultlab.isManaged = true
	faultlab.thread.set(gp.m)
	faultlab.goroutines = 1
	faultlab.isTurnTaken = true
	faultlabJoinRoot()
	faultlab.isOn = true
	faultlabStartWatchdog()
}

// faultlabFindRunnable replaces findRunnable in the scheduler's main loop.
func faultlabFindRunnable() (gp *g, inheritTime, tryWakeP bool) {
	if !faultlab.isOn || faultlab.isTurnTaken || gcphase != _GCoff || sched.gcwaiting.Load() {
		return findRunnable()
	}
	pp := getg().m.p.ptr()
	if faultlabTurns.root != nil {
		// A child does not advance the clock while it is idle. It yields to the root instead.
		faultlabRunTimers(pp)
		if gp = faultlabTakeYielder(); gp != nil {
			return faultlabGiveTurn(gp)
		}
	}
	faketime += faultlabSwitchCost()
	for faultlabRunTimers(pp); faultlabQueue.length == 0; faultlabRunTimers(pp) {
		next := timeSleepUntil()
		if next == maxWhen {
			faultlabStop("deadlock")
		}
		faketime = max(faketime+1, min(next, faultlab.deadlineNs))
		faultlabCheckLimits()
	}
	faultlabAddWork(faultlabWorkPerSwitchNs, faultlabWorkPerSwitchNs)
	faultlabCheckLimits()
	return faultlabGiveTurn(faultlabPop())
}

func faultlabGiveTurn(gp *g) (next *g, inheritTime, tryWakeP bool) {
	faultlab.switches++
	faultlab.isTurnTaken = true
	faultlab.thread.set(getg().m)
	return gp, false, false
}

// faultlabSwitchCost draws the virtual time of a switch. It varies, because programs use the low
// digits of the time as random numbers.
func faultlabSwitchCost() int64 {
	waiting := max(1, faultlabQueue.length+faultlabTurns.waitingInRoot)
	mean := faultlab.switchNs / min(waiting, faultlabCores)
	mean = mean * faultlabFullQueue / max(waiting, faultlabFullQueue)
	return 1 + int64(faultlabSchedule.below(2*max(mean, faultlabMinSwitchNs)))
}

func faultlabCheckLimits() {
	if faketime >= faultlab.deadlineNs {
		faultlabStop("timeout")
	}
	cpu := &faultlabCPU
	isOverLimit := cpu.maxMs > 0 && cpu.ownMs+cpu.childrenMs > cpu.maxMs
	if isOverLimit || faultlabWork.spentNs > faultlabWork.maxNs {
		faultlabStop("work")
	}
}

// faultlabCreated registers a new goroutine with the deterministic scheduler. The runtime's own
// goroutines stay with Go's ordinary scheduler.
func faultlabCreated(gp *g) {
	isManaged := faultlab.isOn && !isSystemGoroutine(gp, false)
	gp.faultlab = faultlabGoroutine{isManaged: isManaged, isBlocked: isManaged}
	if !isManaged {
		return
	}
	if parent := getg().m.curg; parent != nil {
		gp.faultlab.context = parent.faultlab.context
	}
	faketime += 1_000
	if faultlab.goroutines++; faultlab.goroutines > faultlabMaxGoroutines {
		faultlabStop("goroutines")
	}
}

// faultlabEnqueue puts a blocked goroutine of the program that has become runnable into the
// deterministic run queue. It returns false for any other goroutine, which then uses Go's ordinary
// queue.
func faultlabEnqueue(gp *g) bool {
	if !gp.faultlab.isBlocked {
		return false
	}
	gp.faultlab.isBlocked = false
	faultlabPush(gp, faultlab.isTurnTaken)
	return true
}

// faultlabParking is called when the current goroutine blocks. It lets the program's next goroutine
// run, unless the current one only waits for the runtime, as during a garbage collection.
func faultlabParking(reason waitReason) {
	state := &getg().faultlab
	if !state.isManaged || !faultlab.endsTurn[reason] {
		return
	}
	state.isBlocked = true
	state.blockedAtNs = faketime
	state.isInLongLoop = false
	if !faultlab.isLockWait[reason] {
		state.spins, state.counts = 0, 0
	}
	faultlab.isTurnTaken = false
}

// faultlabExited is called when a goroutine exits, and lets the program's next goroutine run.
func faultlabExited(gp *g) {
	if gp.faultlab.isManaged {
		gp.faultlab.isManaged = false
		faultlab.goroutines--
		faultlab.isTurnTaken = false
	}
}

func faultlabHasPrefix(text string, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if len(text) >= len(prefix) && text[:len(prefix)] == prefix {
			return true
		}
	}
	return false
}

// faultlabSetting reads a decimal integer from an environment variable that the runner sets.
func faultlabSetting(name string) (value int64) {
	for _, digit := range gogetenv(name) {
		value = value*10 + int64(digit-'0')
	}
	return value
}
