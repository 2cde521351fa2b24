// Estimates the CPU time of a run from the work that it does, because measuring it would not be
// deterministic. The estimate is used to slow down the tester's clients, and to limit the length of
// a run.

package runtime

const (
	faultlabWorkPerSwitchNs = 6_000
	faultlabWorkPerByteNs   = 6
	// An estimate of how many times cheaper ../gob/cache.go makes the encoding of a long log.
	faultlabEncodingSpeedup = 10

	// A client pauses at most this long, so that even a short test performs many operations.
	faultlabMaxPaceNs = 80_000_000
)

var faultlabWork struct {
	// The CPU time that the run would take with "go test".
	totalNs int64
	// The CPU time that it takes here, and its limit.
	spentNs, maxNs int64
	// The virtual time at which the tester's clients may start their next operations.
	resumeAtNs int64
	// FaultlabPace pauses the tester's clients for this many ns of virtual time per ns of estimated
	// CPU time. hasPaced is true once one has paused.
	paceRatio int64
	hasPaced  bool
}

func faultlabAddWork(ns, spentNs int64) {
	work := &faultlabWork
	work.totalNs += ns
	work.spentNs += spentNs
	resumeAtNs := max(work.resumeAtNs, faketime) + ns*work.paceRatio
	work.resumeAtNs = min(resumeAtNs, faketime+faultlabMaxPaceNs)
}

// FaultlabEncoded is called for each gob message. Encoding dominates the CPU time of most
// solutions, because they encode their whole log whenever they persist it.
func FaultlabEncoded(bytes int) {
	ns := int64(bytes) * faultlabWorkPerByteNs
	faultlabAddWork(ns, ns/faultlabEncodingSpeedup)
}

// FaultlabPace is called by a client of the tester that sends requests in a loop until it is told
// to stop. On a real machine such a client is limited by the CPU. Here it pauses instead, which
// keeps the run fast. Slowing the servers down would do that too, but could cause false timeouts.
func FaultlabPace() {
	work := &faultlabWork
	work.hasPaced = work.hasPaced || work.resumeAtNs > faketime
	timeSleep(max(1, work.resumeAtNs-faketime))
}
