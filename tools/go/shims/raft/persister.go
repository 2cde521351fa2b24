package raft

// The build copies this file into package raft for the editions until 2024, and into tester1 for
// later ones. It shares that package with the student's code, so private names have a prefix.

import (
	"sync"

	"6.5840/faultlab/compare"
	"6.5840/faultlab/host"
)

// faultlabEmptyIsNil is true if reading the Persister before the first save returns nil instead of
// an empty slice. The build sets it to true for solutions from 2020, to match that year's course.
const faultlabEmptyIsNil = false

// faultlabHidesFields is true if the student's Raft cannot access the Persister's fields. The build
// sets it to true when it copies this file into package tester1.
const faultlabHidesFields = false

// Persister replaces the course's Persister, and has the methods of all course years. It also has
// the same fields, because students access them directly and add methods that use them.
type Persister struct {
	mu                  faultlabMutex
	raftstate, snapshot []byte
	// saved connects to the simulated disk. It is nil in a Persister that the student has created.
	saved *host.Persister
	// isShared is true once the student's code may hold a reference to the raftstate slice. A save
	// must then allocate a new slice instead of overwriting that one.
	isShared bool
}

// faultlabMutex is the mutex of a Persister. Unlock also writes raftstate and snapshot to the
// simulated disk, because a student's method may have modified those fields directly.
type faultlabMutex struct {
	sync.Mutex
	persister *Persister
}

func (m *faultlabMutex) Unlock() {
	if m.persister != nil {
		m.persister.isShared = true
		m.persister.faultlabSync()
	}
	m.Mutex.Unlock()
}

// faultlabSync saves the fields if they have been modified directly.
func (p *Persister) faultlabSync() {
	if p.saved != nil && !p.saved.Holds(p.raftstate, p.snapshot) {
		p.saved.Save(p.raftstate, p.snapshot)
	}
}

func (p *Persister) faultlabSave(state, snapshot []byte) {
	// Copy the snapshot only if it has changed. Most calls pass the one that is already stored.
	if !compare.Equal(snapshot, p.snapshot) {
		p.snapshot = host.Clone(snapshot)
	}
	if faultlabHidesFields && !p.isShared {
		p.raftstate = append(p.raftstate[:0], state...)
	} else {
		p.raftstate = host.Clone(state)
	}
	if p.saved != nil {
		p.saved.Save(state, snapshot)
	}
}

func faultlabRead(data []byte) []byte {
	if faultlabEmptyIsNil && len(data) == 0 {
		return nil
	}
	return host.Clone(data)
}

func MakePersister() *Persister { return &Persister{} }

// Restore connects the Persister to the simulated disk and loads what the disk holds.
func (p *Persister) Restore(records, snapshot []byte) {
	p.mu.persister, p.saved = p, &host.Persister{}
	p.saved.Restore(records, snapshot)
	p.raftstate, p.snapshot = p.saved.ReadRaftState(), p.saved.ReadSnapshot()
}

func (p *Persister) ReadRaftState() []byte { return faultlabRead(p.raftstate) }

func (p *Persister) ReadSnapshot() []byte { return faultlabRead(p.snapshot) }

func (p *Persister) RaftStateSize() int { return len(p.raftstate) }

func (p *Persister) SnapshotSize() int { return len(p.snapshot) }

func (p *Persister) Save(state, snapshot []byte) { p.faultlabSave(state, snapshot) }

func (p *Persister) SaveRaftState(state []byte) { p.faultlabSave(state, p.snapshot) }

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.faultlabSave(state, snapshot) }

func (p *Persister) Copy() *Persister {
	p.isShared = true
	return &Persister{raftstate: p.raftstate, snapshot: p.snapshot, isShared: true}
}

func (p *Persister) Checkpoint() *Persister {
	return &Persister{raftstate: host.Clone(p.raftstate), snapshot: host.Clone(p.snapshot)}
}
