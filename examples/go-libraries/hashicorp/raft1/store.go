package raft

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	hashicorp "github.com/hashicorp/raft"

	tester "hashicorpadapter/tester1"
)

// savedState is everything that survives a crash.
type savedState struct {
	Values  map[string][]byte
	Numbers map[string]uint64
	// Entries is sorted by index. The library leaves a gap when it installs a snapshot.
	Entries []hashicorp.Log
	// Snapshot is the newest snapshot. Its index is 0 if there is none.
	Snapshot snapshot
}

// position holds the index and term of a stored command. The index counts commands only, and not
// the library's internal log entries.
type position struct{ index, term int }

// store implements the library's StableStore, LogStore and SnapshotStore. Each write is atomic, and
// is durable when it returns.
type store struct {
	persister   *tester.Persister
	isMonotonic bool

	mu    sync.Mutex
	saved savedState
	// snapshots holds every snapshot since the last restart by ID, because the library may open one
	// that is no longer the newest.
	snapshots map[string]snapshot
	// watchers has one channel for each call of Start that is waiting for its command to be stored.
	// The key is the address of the command's first byte.
	watchers map[*byte]chan position
}

func openStore(persister *tester.Persister, isMonotonic bool) *store {
	s := &store{
		persister:   persister,
		isMonotonic: isMonotonic,
		saved:       savedState{Values: map[string][]byte{}, Numbers: map[string]uint64{}},
		watchers:    map[*byte]chan position{},
	}
	if persister.RaftStateSize() > 0 {
		var saved savedState
		decode(persister.ReadRaftState(), &saved)
		saved.Snapshot.State.Data = persister.ReadSnapshot()
		s.saved = saved
	}
	s.snapshots = map[string]snapshot{s.saved.Snapshot.Meta.ID: s.saved.Snapshot}
	return s
}

// save writes the state to the persister. The service's snapshot is stored separately, because a
// restarted service reads it from there. The caller must hold s.mu.
func (s *store) save() {
	saved := s.saved
	saved.Snapshot.State.Data = nil
	s.persister.Save(encode(saved), s.saved.Snapshot.State.Data)
}

func (s *store) Set(key, value []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.saved.Values[string(key)] = value
	s.save()
	return nil
}

func (s *store) Get(key []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saved.Values[string(key)], nil
}

func (s *store) SetUint64(key []byte, value uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.saved.Numbers[string(key)] = value
	s.save()
	return nil
}

func (s *store) GetUint64(key []byte) (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saved.Numbers[string(key)], nil
}

// IsMonotonic tells the library whether this store rejects gaps, as a write-ahead log does. The
// library then deletes all entries when it installs a snapshot.
func (s *store) IsMonotonic() bool { return s.isMonotonic }

func (s *store) FirstIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.saved.Entries) == 0 {
		return 0, nil
	}
	return s.saved.Entries[0].Index, nil
}

func (s *store) LastIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastIndex(), nil
}

func (s *store) lastIndex() uint64 {
	if len(s.saved.Entries) == 0 {
		return 0
	}
	return s.saved.Entries[len(s.saved.Entries)-1].Index
}

func (s *store) GetLog(index uint64, entry *hashicorp.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, found := s.search(index)
	if !found {
		return hashicorp.ErrLogNotFound
	}
	*entry = s.saved.Entries[at]
	return nil
}

func (s *store) StoreLog(entry *hashicorp.Log) error { return s.StoreLogs([]*hashicorp.Log{entry}) }

func (s *store) StoreLogs(entries []*hashicorp.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := s.lastIndex(); s.isMonotonic && last > 0 && entries[0].Index != last+1 {
		return fmt.Errorf("cannot append entry %d after entry %d", entries[0].Index, last)
	}
	for _, entry := range entries {
		stored := *entry
		// Drop the timestamp to keep the persisted state small. It is used only for metrics.
		stored.AppendedAt = time.Time{}
		if at, found := s.search(entry.Index); found {
			s.saved.Entries[at] = stored
		} else {
			s.saved.Entries = slices.Insert(s.saved.Entries, at, stored)
		}
	}
	s.save()
	for _, entry := range entries {
		s.notifyWatcher(entry)
	}
	return nil
}

func (s *store) DeleteRange(first, last uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.saved.Entries = slices.DeleteFunc(s.saved.Entries, func(entry hashicorp.Log) bool {
		return first <= entry.Index && entry.Index <= last
	})
	s.save()
	return nil
}

func (s *store) search(index uint64) (at int, found bool) {
	return slices.BinarySearchFunc(s.saved.Entries, index, func(entry hashicorp.Log, index uint64) int {
		return cmp.Compare(entry.Index, index)
	})
}

// watch returns a channel that receives the position of data when the library stores that slice.
func (s *store) watch(data []byte) <-chan position {
	s.mu.Lock()
	defer s.mu.Unlock()
	watcher := make(chan position, 1)
	s.watchers[&data[0]] = watcher
	return watcher
}

// abandon closes the channel that watch returned for data, to signal that the command will not be
// stored. It does nothing if the command has already been stored.
func (s *store) abandon(data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if watcher, ok := s.watchers[&data[0]]; ok {
		delete(s.watchers, &data[0])
		close(watcher)
	}
}

func (s *store) notifyWatcher(entry *hashicorp.Log) {
	if entry.Type != hashicorp.LogCommand {
		return
	}
	if watcher, ok := s.watchers[&entry.Data[0]]; ok {
		delete(s.watchers, &entry.Data[0])
		watcher <- position{s.commandsUpTo(entry.Index), int(entry.Term)}
	}
}

// commandsUpTo converts an index in the library's log to the index that the service sees, which is
// the number of commands up to and including that entry.
func (s *store) commandsUpTo(index uint64) int {
	count := s.saved.Snapshot.State.lastIndex()
	for _, entry := range s.saved.Entries {
		if entry.Type == hashicorp.LogCommand && s.saved.Snapshot.Meta.Index < entry.Index && entry.Index <= index {
			count++
		}
	}
	return count
}
