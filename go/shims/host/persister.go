package host

import "bytes"

// Persister holds what survives a crash.
type Persister struct {
	state, snapshot []byte
	// How much longer its records are than the state.
	waste int
	// Both as they were before the last save, and whether that went without the snapshot.
	stateBefore   []byte
	wasteBefore   int
	hadNoSnapshot bool
	// Where the frame of the last save begins, and how many had been sent then.
	start, sent uint32
}

// Restore says what was saved before: one record or several.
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

// Save replaces both. N of the frame: 0 = there is no snapshot, 1 = a new one, 2 = it is as it was,
// 3 = that, and the record goes behind those that are there.
func (p *Persister) Save(state, snapshot []byte) {
	TraceSave(p.snapshot, snapshot)
	isSame := bytes.Equal(snapshot, p.snapshot)
	if p.sent == sent && box.outLen > p.start {
		// Nobody has heard anything since the last save: this one takes its place.
		box.outLen = p.start
		isSame = isSame && p.hadNoSnapshot
	} else {
		p.stateBefore, p.state, p.wasteBefore = p.state, p.stateBefore, p.waste
	}
	p.state = append(p.state[:0], state...)
	if !isSame {
		p.snapshot = Clone(snapshot)
	}
	p.start, p.hadNoSnapshot = box.outLen, isSame
	record := patch(p.stateBefore, p.state)
	p.waste = p.wasteBefore + len(record) - (len(p.state) - len(p.stateBefore))
	if isSame && p.waste <= len(p.state)/mostWaste {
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

// SaveRaftState and SaveStateAndSnapshot are those of the editions until 2022.
func (p *Persister) SaveRaftState(state []byte)                  { p.Save(state, p.snapshot) }
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }

// Holds says whether these are what was saved last.
func (p *Persister) Holds(state, snapshot []byte) bool {
	return bytes.Equal(state, p.state) && bytes.Equal(snapshot, p.snapshot)
}

// Clone is a copy. As in the course, one of nothing is empty, and not nil.
func Clone(b []byte) []byte { return append([]byte{}, b...) }
