// Package raft is a stub that imitates the behaviors and bugs of real solutions. It is used to test
// the runner of the course's tests, and does not implement Raft.
package raft

import (
	"log"
	"math/rand"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const Debug = false

var outputMu sync.Mutex

// DPrintf takes a lock, reads the clock, iterates over a map and allocates, as loggers do.
func DPrintf(format string, state map[int]bool) {
	if Debug {
		outputMu.Lock()
		defer outputMu.Unlock()
		log.Printf(format, time.Now(), state, len(make([]byte, 1<<14+len(state))))
	}
}

type Raft struct {
	mu      sync.Mutex
	votes   map[int]bool
	applyCh chan int
}

// Vote grants one vote. Its bug is that it releases the lock between the check and the update.
func (rf *Raft) Vote(candidate int) {
	rf.mu.Lock()
	isFree := len(rf.votes) == 0
	DPrintf("%v votes %v %d", rf.votes)
	rf.mu.Unlock()
	rf.mu.Lock()
	if isFree {
		rf.votes[candidate] = true
	}
	rf.mu.Unlock()
}

// Apply sends on the channel while it holds the lock.
func (rf *Raft) Apply() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.applyCh <- 1
}

func (rf *Raft) Snapshot() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
}

// Await waits without ever blocking.
func Await(flag *int32) {
	for atomic.LoadInt32(flag) == 0 {
	}
}

// AwaitByGoto waits in a loop that has no for statement.
func AwaitByGoto(flag *int32) {
retry:
	if atomic.LoadInt32(flag) == 0 {
		runtime.Gosched()
		goto retry
	}
}

// AwaitBounded gives up after many attempts.
func AwaitBounded(flag *int32) bool {
	for i := 0; i < 50000000; i++ {
		if atomic.LoadInt32(flag) != 0 {
			return true
		}
	}
	return false
}

func Timeout() time.Duration {
	return time.Duration(300+rand.Intn(300)) * time.Millisecond
}
