// Package raft is a test stub, not a Raft. The first server always leads and replicates nothing.
package raft

import "6.5840/labrpc"

type Raft struct{ me int }

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	return &Raft{me}
}

func (rf *Raft) GetState() (int, bool) { return 1, rf.me == 0 }

func (rf *Raft) Start(command interface{}) (int, int, bool) { return -1, 1, false }
