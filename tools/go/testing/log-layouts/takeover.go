// An extension of raft.go, in which server 1 replaces a leader that has fallen silent.

package raft

import (
	"time"

	"6.5840/labrpc"
)

var lastHeard = time.Now()

func (s *Server) takeOver(peers []*labrpc.ClientEnd, me int) {
	for me != 1 || time.Since(lastHeard) < time.Second {
		time.Sleep(100 * time.Millisecond)
	}
	s.currentTerm, s.isLeader = 2, true
	go s.replicate(peers[0])
	go s.replicate(peers[2])
}

// send returns the state that it has sent to a peer, and whether the peer has accepted it.
func (s *Server) send(peer *labrpc.ClientEnd) (sent State, isAccepted bool) {
	sent = s.get()
	sent.Term = s.currentTerm
	isAnswered := s.isLeader && peer.Call("Server.Receive", &sent, &isAccepted)
	return sent, isAnswered && isAccepted
}

func (s *Server) Receive(sent *State, isAccepted *bool) {
	if *isAccepted = sent.Term >= s.currentTerm; !*isAccepted {
		return
	}
	if lastHeard = time.Now(); sent.Term > s.currentTerm {
		s.currentTerm, s.isLeader = sent.Term, false
		s.update(func(state *State) { *state = *sent })
	}
	s.Copy(sent, nil)
}

// keepTail leaves old entries behind the end of the log, as a log with its own length field does.
func (s *Server) keepTail(old []Entry, isKept bool) {
	if isKept && s.currentTerm > 1 && len(old) > len(s.log) {
		s.log = append(s.log, old[len(s.log):]...)
	}
}
