// Ends a run that cannot finish, and reports where its goroutines are. ../test-output.ts parses the
// lines that start with "faultlab:".

package runtime

const (
	// A stopped run prints at most this many stacks.
	faultlabMaxStacks = 5_000
	// When a test fails, goroutines that have waited this long for a lock or a channel send are
	// printed.
	faultlabLongWaitNs = 2_000_000_000
	// A failed test gets this much more virtual time to clean up, which may block as well.
	faultlabCleanupNs = 10_000_000_000
)

// faultlabStop prints the reason and the blocked goroutines, and ends the process.
func faultlabStop(reason string) {
	print("\nfaultlab: stopped ", reason, "\n")
	if !faultlabHasFailed {
		faultlabPrintBlocked(func(*g) bool { return true })
	}
	faultlabPrintTotals()
	exit(1)
}

var faultlabHasFailed bool

// FaultlabTestFailed is called when the test fails, right after its message is printed. It reports
// the first failure while the servers are still running.
func FaultlabTestFailed() {
	if faultlabHasFailed {
		return
	}
	faultlabHasFailed = true
	faultlab.deadlineNs = min(faultlab.deadlineNs, faketime+faultlabCleanupNs)
	print("\nfaultlab: failed after ", faultlabElapsedMs(), " ms\n")
	stack := make([]byte, 1<<14)
	print(string(stack[:Stack(stack, false)]))
	systemstack(func() { faultlabPrintBlocked(faultlabIsStuck) })
	print("\nfaultlab: test continues\n")
}

// faultlabBeforeExit is called by os.Exit, which also ends a test that calls log.Fatal.
func faultlabBeforeExit(code int) {
	if code != 0 {
		FaultlabTestFailed()
	}
	faultlabPrintTotals()
}

func faultlabElapsedMs() int64 {
	return (faketime - faultlab.startNs) / 1_000_000
}

func faultlabIsStuck(gp *g) bool {
	isSuspect := faultlab.isLockWait[gp.waitreason] || gp.waitreason == waitReasonChanSend
	return isSuspect && faketime-gp.faultlab.blockedAtNs >= faultlabLongWaitNs
}

func faultlabPrintBlocked(isWanted func(*g) bool) {
	printed := 0
	forEachGRace(func(gp *g) {
		if !gp.faultlab.isManaged || !gp.faultlab.isBlocked || !isWanted(gp) {
			return
		}
		if printed++; printed > faultlabMaxStacks {
			return
		}
		waitedMs := (faketime - gp.faultlab.blockedAtNs) / 1_000_000
		print("\nfaultlab: blocked for ", waitedMs, " ms in ", gp.waitreason.String(), "\n")
		traceback(^uintptr(0), ^uintptr(0), 0, gp)
	})
}

// faultlabPrintTotals prints the elapsed virtual time and a hash that identifies the schedule. The
// hash combines the state of the scheduler's random generator, which reflects how many numbers were
// drawn, with the clock, which reflects the delays that were drawn.
func faultlabPrintTotals() {
	digest := faultlabStream{faultlabSchedule.state ^ uint64(faketime)}
	print("\nfaultlab: ended after ", faultlabElapsedMs(), " ms, ", faultlab.switches, " switches")
	print(", digest ", hex(digest.next()), "\n")
}
