package raft_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"6.5840/labrpc"
	raft "6.5840/raft1"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

// deliver controls the delivery of one request. Calling answer runs the receiver's handler, and the
// reply is sent when deliver returns.
type deliver func(from, to int, args interface{}, answer func())

// cluster runs Raft servers in real time, on a network with the API of the course's labrpc.
type cluster struct {
	t   *testing.T
	net *labrpc.Network

	mu      sync.Mutex
	deliver deliver
	rafts   []*raft.Raft
	saved   []*tester.Persister
	lives   []int
	applied []map[int]interface{}
}

func start(t *testing.T, size int, deliver deliver, servers ...int) *cluster {
	c := &cluster{t: t, net: labrpc.MakeNetwork(), deliver: deliver}
	c.rafts, c.lives = make([]*raft.Raft, size), make([]int, size)
	for i := 0; i < size; i++ {
		c.saved = append(c.saved, tester.MakePersister())
		c.applied = append(c.applied, map[int]interface{}{})
	}
	for _, i := range servers {
		c.boot(i)
	}
	return c
}

// boot starts or restarts server i from its persisted state.
func (c *cluster) boot(i int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lives[i]++
	saved := tester.MakePersister()
	saved.Save(c.saved[i].ReadRaftState(), c.saved[i].ReadSnapshot())
	c.saved[i] = saved
	ends := make([]*labrpc.ClientEnd, len(c.rafts))
	for to := range ends {
		name := fmt.Sprint(i, c.lives[i], to)
		ends[to] = c.net.MakeEnd(name)
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeService(&Raft{c, i, c.lives[i], to}))
		c.net.AddServer(name, server)
		c.net.Connect(name, name)
		c.net.Enable(name, true)
	}
	applyCh := make(chan raftapi.ApplyMsg)
	c.rafts[i] = raft.Make(ends, i, saved, applyCh).(*raft.Raft)
	go func() {
		for m := range applyCh {
			c.mu.Lock()
			c.applied[i][m.CommandIndex] = m.Command
			c.mu.Unlock()
		}
	}()
}

// Raft is a proxy for the RPCs from one server to another. It passes each request to the cluster's
// deliver function.
type Raft struct {
	c              *cluster
	from, life, to int
}

func (r *Raft) carry(args interface{}, handle func(*raft.Raft)) {
	r.c.mu.Lock()
	to, deliver, isAlive := r.c.rafts[r.to], r.c.deliver, r.c.lives[r.from] == r.life
	r.c.mu.Unlock()
	if to == nil || !isAlive {
		lost()
	}
	deliver(r.from, r.to, args, func() { handle(to) })
}

func (r *Raft) RequestVote(args *raft.VoteArgs, reply *raft.VoteReply) {
	r.carry(args, func(to *raft.Raft) { to.RequestVote(args, reply) })
}

func (r *Raft) AppendEntries(args *raft.AppendArgs, reply *raft.AppendReply) {
	r.carry(args, func(to *raft.Raft) { to.AppendEntries(args, reply) })
}

// change replaces the function that delivers messages.
func (c *cluster) change(deliver deliver) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deliver = deliver
}

func atOnce(from, to int, args interface{}, answer func()) { answer() }

// lost blocks forever, which simulates a lost message.
func lost() { select {} }

// until polls a condition for up to five seconds, and reports whether it became true.
func (c *cluster) until(isSo func() bool) bool {
	for end := time.Now().Add(5 * time.Second); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		if isSo() {
			return true
		}
	}
	return false
}

// leader waits until one of the given servers is the leader, and returns it with its term.
func (c *cluster) leader(servers ...int) (leader, term int) {
	isThere := c.until(func() bool {
		for _, i := range servers {
			if t, leads := c.state(i); leads {
				leader, term = i, t
				return true
			}
		}
		return false
	})
	if !isThere {
		c.t.Fatalf("none of the servers %v leads", servers)
	}
	return
}

// leadsSoon reports whether server i is the leader of the given term within 100 ms.
func (c *cluster) leadsSoon(i, term int) bool {
	for end := time.Now().Add(100 * time.Millisecond); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if now, leads := c.state(i); leads && now == term {
			return true
		}
	}
	return false
}

func (c *cluster) state(i int) (term int, leads bool) { return c.server(i).GetState() }

func (c *cluster) server(i int) *raft.Raft {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rafts[i]
}

// has returns the command that server i has applied at an index, or nil if there is none.
func (c *cluster) has(i, index int) interface{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.applied[i][index]
}

// again runs a timing-dependent attempt eight times, and fails the test if any attempt fails.
func again(t *testing.T, try func() (failure string)) {
	for i := 0; i < 8; i++ {
		if failure := try(); failure != "" {
			t.Fatal(failure)
		}
	}
}
