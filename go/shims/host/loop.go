package host

import "time"

// Nothing interrupts a goroutine here, so that one that looks again and again whether something has
// changed would keep the simulator for ever. After many rounds it rests for a moment, as if others
// had been given the processor: time passes, and messages arrive.

const (
	mostRounds  = 100_000
	leastRounds = 1_000
	rest        = time.Millisecond
	// A round that takes a lock costs as much as so many others.
	lockRounds = 50
)

var limit uint32 = mostRounds

var toldAt time.Time

// Loop is called at the beginning of each round of each loop of a solution.
func Loop() {
	if box.rounds++; box.rounds > limit {
		pauseLoop()
	}
}

// Unlocked is called when a solution has let go of a lock: it may be in a loop that goes on until
// somebody else has changed something. Once a program is known for that, such loops rest early.
func Unlocked() {
	if limit <= 8*leastRounds {
		box.rounds += lockRounds
	}
	Loop()
}

func pauseLoop() {
	// Once a second is enough: otherwise a trace would say little else.
	if Traced && time.Since(toldAt) >= time.Second {
		toldAt = time.Now()
		Tell("at " + Place() + ": a loop that does not wait; others go on")
	}
	// It will probably do so again: the next time this takes less.
	if limit /= 4; limit < leastRounds {
		limit = leastRounds
	}
	box.rounds = 0
	time.Sleep(rest)
}

func newEntry() {
	if box.rounds < limit && limit < mostRounds {
		limit *= 2
	}
	box.rounds = 0
}
