// Package locks replaces package sync in the solution's own files. Releasing one of its locks may
// switch goroutines, and writes the fields that have changed to the trace.
package locks

import (
	"runtime"
	"sync"
	"time"

	"6.5840/faultlab/host"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

func NewCond(l Locker) *Cond { return sync.NewCond(l) }

// Mutex is a sync.Mutex that the simulator can observe.
type Mutex struct {
	mu sync.Mutex
	// The number of times the lock has been acquired. It must be the last field, because the
	// simulator reads it from the last four bytes of the struct.
	acquisitions uint32
}

func (m *Mutex) Lock() {
	m.mu.Lock()
	m.acquisitions++
	host.Held(m)
}
func (m *Mutex) TryLock() bool { return m.mu.TryLock() }
func (m *Mutex) Unlock() {
	traceRelease(m)
	m.mu.Unlock()
	pause()
}

// RWMutex is a sync.RWMutex that the simulator can observe.
type RWMutex struct {
	mu sync.RWMutex
	// The number of times the lock has been acquired. It must be the last field, because the
	// simulator reads it from the last four bytes of the struct.
	acquisitions uint32
}

func (m *RWMutex) Lock() {
	m.mu.Lock()
	m.acquisitions++
	host.Held(m)
}
func (m *RWMutex) TryLock() bool { return m.mu.TryLock() }
func (m *RWMutex) RLock() {
	m.mu.RLock()
	m.acquisitions++
}
func (m *RWMutex) TryRLock() bool  { return m.mu.TryRLock() }
func (m *RWMutex) RLocker() Locker { return m.mu.RLocker() }
func (m *RWMutex) Unlock() {
	traceRelease(m)
	m.mu.Unlock()
	pause()
}
func (m *RWMutex) RUnlock() {
	m.mu.RUnlock()
	pause()
}

func traceRelease(lock interface{}) {
	if host.Traced {
		host.TraceChanges()
		host.Released(lock)
	}
}

// pause is called after a lock is released, and may let other goroutines run first.
func pause() {
	host.Unlocked()
	switchGoroutines()
}

// switchGoroutines sometimes yields or sleeps, as the seeded generator of host.Pause decides.
// Yielding runs the goroutines that are ready. Sleeping also lets messages arrive.
func switchGoroutines() {
	switch ms := host.Pause(); {
	case ms == 0:
		runtime.Gosched()
	case ms > 0:
		time.Sleep(time.Duration(ms) * time.Millisecond)
	}
}
