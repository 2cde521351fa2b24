package host

import "time"

// Go cannot preempt a goroutine in WebAssembly, so a busy loop would block the simulator forever.
// After many iterations the goroutine sleeps briefly, as if it had been preempted. Virtual time
// then advances and messages arrive.

const (
	maxIterations   = 100_000
	minIterations   = 1_000
	preemptionSleep = time.Millisecond
	// An iteration that takes a lock counts as this many ordinary ones.
	iterationsPerLock = 50
)

var limit uint32 = maxIterations

var reportedAt time.Time

// Loop is called at the start of each iteration of each loop in the student's code.
func Loop() {
	if mailbox.iterations++; mailbox.iterations > limit {
		pauseLoop()
	}
}

// Unlocked is called when the student's code releases a lock. If the program has recently been in a
// busy loop, it counts the release as several loop iterations, so that a loop that polls under a
// lock is paused sooner.
func Unlocked() {
	if limit <= 8*minIterations {
		mailbox.iterations += iterationsPerLock
	}
	Loop()
}

func pauseLoop() {
	// Report at most once per second, so that the trace is not flooded.
	if Traced && time.Since(reportedAt) >= time.Second {
		reportedAt = time.Now()
		Remark("at " + Place() + ": a loop that does not wait; other goroutines continue")
	}
	// The loop will probably continue, so preempt it sooner next time.
	if limit /= 4; limit < minIterations {
		limit = minIterations
	}
	mailbox.iterations = 0
	time.Sleep(preemptionSleep)
}

func newEntry() {
	if mailbox.iterations < limit && limit < maxIterations {
		limit *= 2
	}
	mailbox.iterations = 0
}
