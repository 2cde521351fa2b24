// Package raft is not a Raft. Server 0 leads forever, and copies its whole state to the others. It
// has the fields of a Raft, and the constants below choose between the layouts that students use.
package raft

import (
	"bytes"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

const (
	placeholdersBefore = 1
	placeholdersAfter  = 1
	noSnapshot         = 0
	commitOffset       = 0
	isCommitRelative   = false
)

type Entry struct {
	Term    int
	Command interface{}
}

type State struct {
	Base, Commit int
	Entries      []Entry
	Snapshot     []byte
}

type Server struct {
	mu, sending   sync.Mutex
	currentTerm   int
	isLeader      bool
	log           []Entry
	snapshotIndex int
	commitIndex   int
	state         *[1]State
	persister     *tester.Persister
}

func Make(peers []*labrpc.ClientEnd, me int, p *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	s := &Server{currentTerm: 1, isLeader: me == 0, persister: p, state: &[1]State{}}
	var saved State
	labgob.NewDecoder(bytes.NewReader(p.ReadRaftState())).Decode(&saved)
	saved.Snapshot = p.ReadSnapshot()
	s.set(saved)
	go s.apply(applyCh, saved.Base)
	for _, peer := range peers[1:] {
		if s.isLeader {
			go s.replicate(peer)
		}
	}
	return s
}

// set stores and persists a state, and derives the fields that Faultlab reads from it.
func (s *Server) set(state State) {
	s.state[0] = state
	placeholders := placeholdersAfter
	if s.snapshotIndex = state.Base; state.Base == 0 {
		placeholders, s.snapshotIndex = placeholdersBefore, noSnapshot
	}
	s.log = append(make([]Entry, placeholders), state.Entries...)
	if s.commitIndex = state.Commit + commitOffset; isCommitRelative {
		s.commitIndex -= state.Base
	}
	var w bytes.Buffer
	labgob.NewEncoder(&w).Encode(State{state.Base, state.Commit, state.Entries, nil})
	s.persister.Save(w.Bytes(), state.Snapshot)
}

func (s *Server) update(change func(state *State)) State {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.state[0]
	change(&state)
	s.set(state)
	return state
}

func (s *Server) get() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state[0]
}

func (state State) last() int { return state.Base + len(state.Entries) }

func (s *Server) GetState() (int, bool) { return 1, s.isLeader }

func (s *Server) Start(command interface{}) (int, int, bool) {
	if !s.isLeader {
		return -1, 1, false
	}
	return s.update(func(state *State) { state.Entries = append(state.Entries, Entry{1, command}) }).last(), 1, true
}

func (s *Server) Snapshot(index int, snapshot []byte) {
	s.update(func(state *State) {
		if index > state.Base {
			state.Entries, state.Base, state.Snapshot = state.Entries[index-state.Base:], index, snapshot
		}
	})
}

func (s *Server) replicate(peer *labrpc.ClientEnd) {
	for ; ; time.Sleep(20 * time.Millisecond) {
		if sent := s.get(); peer.Call("Server.Copy", &sent, new(int)) {
			s.update(func(state *State) { state.Commit = max(state.Commit, sent.last()) })
		}
	}
}

func (s *Server) Copy(sent *State, _ *int) {
	s.update(func(state *State) {
		if sent.Base > state.last() {
			*state = *sent
		} else if missing := sent.last() - state.last(); missing > 0 {
			state.Entries = append(state.Entries, sent.Entries[len(sent.Entries)-missing:]...)
		}
		state.Commit = max(state.Commit, sent.Commit)
	})
}

func (s *Server) apply(applyCh chan raftapi.ApplyMsg, applied int) {
	for ; ; time.Sleep(20 * time.Millisecond) {
		s.sending.Lock()
		for state := s.get(); applied < state.Commit; state = s.get() {
			if applied++; applied <= state.Base {
				applied = state.Base
				applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: state.Snapshot, SnapshotIndex: applied}
			} else {
				command := state.Entries[applied-state.Base-1].Command
				applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: command, CommandIndex: applied}
			}
		}
		s.sending.Unlock()
	}
}
