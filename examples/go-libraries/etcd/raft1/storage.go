package raft

import (
	"bytes"
	"math"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"etcdadapter/labgob"
	tester "etcdadapter/tester1"
)

// checkpoint is a snapshot of the service, with the number of commands that the snapshot covers.
// The etcd library stores it as the data of its own snapshots.
type checkpoint struct {
	Index int
	Data  []byte
}

// savedState is everything that survives a crash, except for the service's snapshot. The persister
// stores that snapshot separately, because a restarted service reads it from there.
type savedState struct {
	HardState       *raftpb.HardState
	Snapshot        *raftpb.SnapshotMetadata
	CheckpointIndex int
	Entries         []*raftpb.Entry
}

// storage is the library's MemoryStorage, with a copy in the persister.
type storage struct {
	*etcd.MemoryStorage
	persister  *tester.Persister
	members    *raftpb.ConfState
	checkpoint checkpoint
}

func openStorage(persister *tester.Persister, servers int) *storage {
	s := &storage{MemoryStorage: etcd.NewMemoryStorage(), persister: persister, members: &raftpb.ConfState{}}
	for id := 1; id <= servers; id++ {
		s.members.Voters = append(s.members.Voters, uint64(id))
	}
	if persister.RaftStateSize() == 0 {
		return s
	}
	var saved savedState
	decode(persister.ReadRaftState(), &saved)
	if saved.Snapshot.GetIndex() > 0 {
		s.checkpoint = checkpoint{saved.CheckpointIndex, persister.ReadSnapshot()}
		check(s.ApplySnapshot(&raftpb.Snapshot{Metadata: saved.Snapshot, Data: encode(s.checkpoint)}))
	}
	check(s.SetHardState(saved.HardState))
	check(s.Append(saved.Entries))
	return s
}

// InitialState reports the fixed members of the cluster, so that the log needs no entries for them.
func (s *storage) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	hardState, _, err := s.MemoryStorage.InitialState()
	return hardState, s.members, err
}

// store persists the snapshot, the log entries, the term and the vote that ready contains.
func (s *storage) store(ready etcd.Ready) {
	hasSnapshot := !etcd.IsEmptySnap(ready.Snapshot)
	if hasSnapshot {
		check(s.ApplySnapshot(ready.Snapshot))
		s.checkpoint = checkpoint{}
		decode(ready.Snapshot.Data, &s.checkpoint)
	}
	if !etcd.IsEmptyHardState(ready.HardState) {
		check(s.SetHardState(ready.HardState))
	}
	check(s.Append(ready.Entries))
	if ready.MustSync || hasSnapshot {
		s.save()
	}
}

// compact discards the log entries that the snapshot c covers. It does nothing if c is out of date.
func (s *storage) compact(c checkpoint) {
	if c.Index <= s.checkpoint.Index {
		return
	}
	last := s.commandIndexes()[c.Index-s.checkpoint.Index-1]
	s.checkpoint = c
	must(s.CreateSnapshot(last, s.members, encode(c)))
	check(s.Compact(last))
	s.save()
}

// lastCommandIndex returns the index of the last command as the service sees it, which does not
// count the empty entries that new leaders append.
func (s *storage) lastCommandIndex() int {
	return s.checkpoint.Index + len(s.commandIndexes())
}

// commandIndexes returns the etcd log index of each command that follows the latest snapshot.
func (s *storage) commandIndexes() []uint64 {
	var indexes []uint64
	for _, entry := range s.entries() {
		if isCommand(entry) {
			indexes = append(indexes, entry.GetIndex())
		}
	}
	return indexes
}

func (s *storage) entries() []*raftpb.Entry {
	first, last := must(s.FirstIndex()), must(s.LastIndex())
	if first > last {
		return nil
	}
	return must(s.Entries(first, last+1, math.MaxUint64))
}

func (s *storage) save() {
	hardState, _, err := s.InitialState()
	check(err)
	saved := savedState{hardState, must(s.Snapshot()).Metadata, s.checkpoint.Index, s.entries()}
	s.persister.Save(encode(saved), s.checkpoint.Data)
}

// isCommand returns false for the empty entry that a new leader appends.
func isCommand(entry *raftpb.Entry) bool { return len(entry.Data) > 0 }

func encode(value interface{}) []byte {
	var buffer bytes.Buffer
	check(labgob.NewEncoder(&buffer).Encode(value))
	return buffer.Bytes()
}

func decode(data []byte, target interface{}) {
	check(labgob.NewDecoder(bytes.NewReader(data)).Decode(target))
}

// check panics on an error. Faultlab reports the panic as a failure of the run.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
