package raft

import (
	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Reply holds the library's responses to the message in an RPC.
type Reply struct {
	Messages []*raftpb.Message
}

// The library has a single entry point for all messages. The three handlers exist because some of
// Faultlab's scenarios delay or drop RPCs by the names in the Raft paper.

func (rf *Raft) RequestVote(message *raftpb.Message, reply *Reply)     { rf.receive(message, reply) }
func (rf *Raft) AppendEntries(message *raftpb.Message, reply *Reply)   { rf.receive(message, reply) }
func (rf *Raft) InstallSnapshot(message *raftpb.Message, reply *Reply) { rf.receive(message, reply) }

func methodOf(message *raftpb.Message) string {
	switch message.GetType() {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		return "Raft.RequestVote"
	case raftpb.MsgSnap:
		return "Raft.InstallSnapshot"
	}
	return "Raft.AppendEntries"
}

func (rf *Raft) receive(request *raftpb.Message, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	check(rf.node.Step(request))
	var others []*raftpb.Message
	for _, message := range rf.handleReady() {
		if message.GetTo() == request.GetFrom() && etcd.IsResponseMsg(message.GetType()) {
			reply.Messages = append(reply.Messages, message)
		} else {
			others = append(others, message)
		}
	}
	rf.send(others)
}

func (rf *Raft) send(messages []*raftpb.Message) {
	for _, message := range messages {
		go rf.call(message)
	}
}

func (rf *Raft) call(request *raftpb.Message) {
	var reply Reply
	ok := rf.peers[request.GetTo()-1].Call(methodOf(request), request, &reply)

	rf.mu.Lock()
	defer rf.mu.Unlock()
	for _, response := range reply.Messages {
		check(rf.node.Step(response))
	}
	if !ok {
		rf.node.ReportUnreachable(request.GetTo())
	}
	if request.GetType() == raftpb.MsgSnap {
		// Report to the library whether the snapshot arrived. Until then, the leader sends no
		// entries to this follower.
		status := etcd.SnapshotFinish
		if !ok {
			status = etcd.SnapshotFailure
		}
		rf.node.ReportSnapshot(request.GetTo(), status)
	}
	rf.send(rf.handleReady())
}
