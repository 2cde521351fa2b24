package raft

import (
	"io"
	"sync"

	hashicorp "github.com/hashicorp/raft"
)

// ApplyMsg carries a committed command or a snapshot to the service.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int // Always 0, because the library does not pass it to the state machine.
	SnapshotIndex int
}

// machineState is the payload of the library's snapshots. The library takes a snapshot at its last
// applied entry, but the lab's service may be behind. The state is therefore the service's latest
// snapshot together with the commands that follow it.
type machineState struct {
	// Index is the number of commands that the service's snapshot (Data) covers.
	Index    int
	Data     []byte
	Commands [][]byte
}

func (s machineState) lastIndex() int { return s.Index + len(s.Commands) }

// Persist and Release implement hashicorp.FSMSnapshot.
func (s machineState) Persist(sink hashicorp.SnapshotSink) error {
	_, err := sink.Write(encode(s))
	return err
}

func (machineState) Release() {}

// machine implements hashicorp.FSM, and passes its state on to the service.
type machine struct {
	mu         sync.Mutex
	state      machineState
	hasChanged *sync.Cond
}

// newMachine starts a machine for a service that already has the commands up to index.
func newMachine(index int, applyCh chan<- ApplyMsg) *machine {
	m := &machine{}
	m.hasChanged = sync.NewCond(&m.mu)
	go func() {
		for {
			message := m.messageAfter(index)
			index = max(message.CommandIndex, message.SnapshotIndex)
			applyCh <- message
		}
	}()
	return m
}

// messageAfter waits until the state machine has applied a command beyond index, and returns the
// next command or snapshot for the service. If the library restores an older snapshot, the wait
// lasts until the library has applied the commands up to index again.
func (m *machine) messageAfter(index int) ApplyMsg {
	m.mu.Lock()
	defer m.mu.Unlock()
	for m.state.lastIndex() <= index {
		m.hasChanged.Wait()
	}
	if index < m.state.Index {
		return ApplyMsg{SnapshotValid: true, Snapshot: m.state.Data, SnapshotIndex: m.state.Index}
	}
	message := ApplyMsg{CommandValid: true, CommandIndex: index + 1}
	decode(m.state.Commands[index-m.state.Index], &message.Command)
	return message
}

// compact replaces the commands up to index with the service's snapshot. It returns false if the
// library has restored another snapshot in the meantime, and index is no longer among the commands.
func (m *machine) compact(index int, snapshot []byte) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index <= m.state.Index || index > m.state.lastIndex() {
		return false
	}
	m.state = machineState{index, snapshot, m.state.Commands[index-m.state.Index:]}
	return true
}

func (m *machine) Apply(entry *hashicorp.Log) interface{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.Commands = append(m.state.Commands, entry.Data)
	m.hasChanged.Signal()
	return nil
}

func (m *machine) Snapshot() (hashicorp.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state, nil
}

func (m *machine) Restore(snapshot io.ReadCloser) error {
	var state machineState
	decode(must(io.ReadAll(snapshot)), &state)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = state
	m.hasChanged.Signal()
	return nil
}
