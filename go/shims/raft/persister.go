package raft

// The build copies this file into package raft for the editions until 2024, and into tester1 for
// later ones. It shares that package with the student's code, so private names have a prefix.

import (
	"sync"

	"6.5840/faultlab/compare"
	"6.5840/faultlab/host"
)

// faultlabEmptyIsNil is set by the build for the 2020 edition, whose Persister returns nil before
// the first save. Later editions return an empty slice.
const faultlabEmptyIsNil = false

// faultlabHidesFields is set by the build in tester1, whose fields the student's Raft cannot reach.
const faultlabHidesFields = false

// Persister has the fields of the course's Persister, because students use them directly and add
// methods that do. It has the methods of all editions.
type Persister struct {
	mu                  faultlabMutex
	raftstate, snapshot []byte
	// saved connects to the simulated disk. It is nil in a Persister that the student has created.
	saved *host.Persister
	// isShared is true once other code may refer to raftstate, which must then not be overwritten.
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
