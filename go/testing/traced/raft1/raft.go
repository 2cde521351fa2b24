// Package raft is a test stub, not a Raft. The first server is always the leader. It applies a
// command at once, and then again with an index that skips one.
package raft

import (
	"os"
	"sync"
	"time"

	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

type Raft struct {
	mu      sync.Mutex
	peers   []*labrpc.ClientEnd
	me      int
	last    int
	heard   []int
	applyCh chan raftapi.ApplyMsg
}

type Args struct{ From int }

type Reply struct{ Ok bool }

func Make(peers []*labrpc.ClientEnd, me int, p *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, heard: make([]int, len(peers)), applyCh: applyCh}
	go func() {
		for me == 0 {
			time.Sleep(500 * time.Millisecond)
			peers[1].Call("Raft.Ping", &Args{me}, &Reply{})
		}
	}()
	return rf
}

func (rf *Raft) Ping(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.heard[args.From]++
	reply.Ok = true
}

func (rf *Raft) GetState() (int, bool)    { return 1, rf.me == 0 }
func (rf *Raft) Snapshot(i int, b []byte) {}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	os.Stdout.WriteString("a line of my own\n")
	for step := 1; step <= 2; step++ {
		rf.last += step
		rf.applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: command, CommandIndex: rf.last}
	}
	return rf.last, 1, true
}
