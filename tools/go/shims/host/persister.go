package host

import "6.5840/faultlab/compare"

// Persister stores Raft's state and snapshot on the simulated disk.
type Persister struct {
	state, snapshot []byte
	// waste is the number of bytes on the simulated disk, including old patches, minus the size of
	// the state.
	waste int
	// The values of state and waste before the last save, and whether that save left the snapshot
	// unchanged. Save needs them to replace the last save with a newer one.
	stateBefore   []byte
	wasteBefore   int
	hadNoSnapshot bool
	// start is the offset of the last save's frame in the output buffer. sent is the total number
	// of frames after that save, which shows whether another frame has followed.
	start, sent uint32
}

// Restore loads the records and the snapshot that an earlier incarnation has saved.
func (p *Persister) Restore(records, snapshot []byte) {
	p.waste = len(records)
	for len(records) > 0 {
		p.state, records = patched(p.state, records)
	}
	p.waste -= len(p.state)
	p.snapshot = snapshot
}

func (p *Persister) ReadRaftState() []byte { return Clone(p.state) }
func (p *Persister) ReadSnapshot() []byte  { return Clone(p.snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.state) }
func (p *Persister) SnapshotSize() int     { return len(p.snapshot) }

// Save replaces the state and the snapshot atomically, and sends the change to the simulator. The
// number in that message is 0 if there is no snapshot, 1 for a new snapshot and 2 for an unchanged
// one. It is 3 if the snapshot is unchanged and the message holds only a patch to the saved state.
func (p *Persister) Save(state, snapshot []byte) {
	TraceSave(p.snapshot, snapshot)
	isSame := compare.Equal(snapshot, p.snapshot)
	followsSave := p.sent == sent && mailbox.outLen > p.start
	if followsSave && isSame && compare.Equal(state, p.state) {
		// A crash between two equal saves leaves the same data as a crash after them, so this save
		// replaces the last frame. Any other save needs a frame of its own.
		mailbox.outLen = p.start
		isSame = isSame && p.hadNoSnapshot
	} else {
		p.stateBefore, p.state, p.wasteBefore = p.state, p.stateBefore, p.waste
	}
	p.state = append(p.state[:0], state...)
	if !isSame {
		p.snapshot = Clone(snapshot)
	}
	p.start, p.hadNoSnapshot = mailbox.outLen, isSame
	record := patch(p.stateBefore, p.state)
	p.waste = p.wasteBefore + len(record) - (len(p.state) - len(p.stateBefore))
	if isSame && p.waste <= len(p.state)/wasteDivisor {
		Send(Save, 0, 3, record)
	} else {
		p.saveAll(isSame)
	}
	p.sent = sent
}

func (p *Persister) saveAll(isSame bool) {
	record := patch(nil, p.state)
	p.waste = len(record) - len(p.state)
	switch {
	case len(p.snapshot) == 0:
		Send(Save, 0, 0, record)
	case isSame:
		Send(Save, 0, 2, record)
	default:
		Send(Save, 0, 1, record, p.snapshot)
	}
}

// Holds reports whether these are the most recently saved state and snapshot.
func (p *Persister) Holds(state, snapshot []byte) bool {
	return compare.Equal(state, p.state) && compare.Equal(snapshot, p.snapshot)
}

// Clone copies b. As in the course, the copy of nil is an empty slice.
func Clone(b []byte) []byte { return append([]byte{}, b...) }
