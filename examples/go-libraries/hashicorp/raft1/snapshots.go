package raft

import (
	"bytes"
	"fmt"
	"io"

	hashicorp "github.com/hashicorp/raft"
)

// snapshot is one of the library's snapshots.
type snapshot struct {
	Meta  hashicorp.SnapshotMeta
	State machineState
}

func (s *store) newestSnapshot() snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saved.Snapshot
}

func (s *store) List() ([]*hashicorp.SnapshotMeta, error) {
	newest := s.newestSnapshot()
	if newest.Meta.Index == 0 {
		return nil, nil
	}
	return []*hashicorp.SnapshotMeta{&newest.Meta}, nil
}

func (s *store) Open(id string) (*hashicorp.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	opened, ok := s.snapshots[id]
	if !ok {
		return nil, nil, fmt.Errorf("there is no snapshot %s", id)
	}
	data := encode(opened.State)
	opened.Meta.Size = int64(len(data))
	return &opened.Meta, io.NopCloser(bytes.NewReader(data)), nil
}

func (s *store) Create(
	version hashicorp.SnapshotVersion, index, term uint64,
	members hashicorp.Configuration, membersIndex uint64, _ hashicorp.Transport,
) (hashicorp.SnapshotSink, error) {
	return &sink{store: s, meta: hashicorp.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex,
	}}, nil
}

// sink collects a snapshot, and stores it when it is closed.
type sink struct {
	bytes.Buffer
	store *store
	meta  hashicorp.SnapshotMeta
}

func (k *sink) ID() string    { return k.meta.ID }
func (k *sink) Cancel() error { return nil }

func (k *sink) Close() error {
	created := snapshot{Meta: k.meta}
	decode(k.Bytes(), &created.State)
	s := k.store
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshots[k.meta.ID] = created
	// As in the library's FileSnapshotStore, a snapshot that arrives late does not become the newest.
	if k.meta.Index >= s.saved.Snapshot.Meta.Index {
		s.saved.Snapshot = created
		s.save()
	}
	return nil
}
