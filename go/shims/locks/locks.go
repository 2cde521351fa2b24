// Package locks stands in for sync in the solution alone: when it lets go of a lock, others may go
// on, and a trace says what has changed.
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

type Mutex struct{ mu sync.Mutex }

func (m *Mutex) Lock() {
	m.mu.Lock()
	host.Held(m)
}
func (m *Mutex) TryLock() bool { return m.mu.TryLock() }
func (m *Mutex) Unlock() {
	look(m)
	m.mu.Unlock()
	pause()
}

type RWMutex struct{ mu sync.RWMutex }

func (m *RWMutex) Lock() {
	m.mu.Lock()
	host.Held(m)
}
func (m *RWMutex) TryLock() bool   { return m.mu.TryLock() }
func (m *RWMutex) RLock()          { m.mu.RLock() }
func (m *RWMutex) TryRLock() bool  { return m.mu.TryRLock() }
func (m *RWMutex) RLocker() Locker { return m.mu.RLocker() }
func (m *RWMutex) Unlock() {
	look(m)
	m.mu.Unlock()
	pause()
}
func (m *RWMutex) RUnlock() {
	m.mu.RUnlock()
	pause()
}

func look(lock interface{}) {
	if host.Traced {
		host.Look()
		host.LetGo(lock)
	}
}

// pause lets others go on at the moments that the simulator has drawn: those that are ready, or also
// those who get a message in the meantime.
func pause() {
	host.Unlocked()
	switch ms := host.Pause(); {
	case ms == 0:
		runtime.Gosched()
	case ms > 0:
		time.Sleep(time.Duration(ms) * time.Millisecond)
	}
}
