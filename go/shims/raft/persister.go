package raft

import (
	"sync"

	"6.5840/faultlab/host"
)

// Persister stood in this package until 2024, so that solutions use its fields, too.
type Persister struct {
	mu                  lockOfFaultlab
	raftstate, snapshot []byte
	// What survives a crash; nil in one that a solution has made for itself.
	saved *host.Persister
}

// lockOfFaultlab saves what has been written into the fields while it was held.
type lockOfFaultlab struct {
	sync.Mutex
	of *Persister
}

func (l *lockOfFaultlab) Unlock() {
	if p := l.of; p != nil && !p.saved.Holds(p.raftstate, p.snapshot) {
		p.saved.Save(p.raftstate, p.snapshot)
	}
	l.Mutex.Unlock()
}

func MakePersister() *Persister { return &Persister{} }

// Restore says what was saved before.
func (p *Persister) Restore(records, snapshot []byte) {
	p.mu.of, p.saved = p, &host.Persister{}
	p.saved.Restore(records, snapshot)
	p.raftstate, p.snapshot = p.saved.ReadRaftState(), p.saved.ReadSnapshot()
}

func (p *Persister) Copy() *Persister {
	return &Persister{raftstate: p.raftstate, snapshot: p.snapshot}
}

func (p *Persister) ReadRaftState() []byte { return host.Clone(p.raftstate) }
func (p *Persister) ReadSnapshot() []byte  { return host.Clone(p.snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.raftstate) }
func (p *Persister) SnapshotSize() int     { return len(p.snapshot) }

func (p *Persister) Save(state, snapshot []byte) {
	// Most saves bring the snapshot that is there already.
	if string(snapshot) != string(p.snapshot) {
		p.snapshot = host.Clone(snapshot)
	}
	p.raftstate = host.Clone(state)
	if p.saved != nil {
		p.saved.Save(state, snapshot)
	}
}

// SaveRaftState and SaveStateAndSnapshot are those of the editions until 2022.
func (p *Persister) SaveRaftState(state []byte)                  { p.Save(state, p.snapshot) }
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }
