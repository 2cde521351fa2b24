// Package raft implements the interface of lab 3 with github.com/hashicorp/raft.
//
// The library runs its own goroutines and timers. This adapter supplies its transport, its stores
// and its state machine. It also translates indexes: the library's log has entries that the lab's
// service must not see, so a command's index in the lab is the number of commands up to and
// including it.
package raft

import (
	"bytes"
	"os"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	hashicorp "github.com/hashicorp/raft"

	"hashicorpadapter/labgob"
	"hashicorpadapter/labrpc"
	tester "hashicorpadapter/tester1"
)

// timeout is the library's heartbeat, election and lease timeout. The default of one second is too
// slow for the lab's tests.
const timeout = 400 * time.Millisecond

// Raft is one server. The library's ID and address of the server at peers[i] are both i, in decimal.
type Raft struct {
	node      *hashicorp.Raft
	store     *store
	machine   *machine
	transport *transport
}

// Make starts a server from the state in the persister.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan ApplyMsg) *Raft {
	s := openStore(persister, os.Getenv("HASHICORP_MONOTONIC") == "1")
	t := newTransport(peers, me)
	config := newConfig(me)
	if !must(hashicorp.HasExistingState(s, s, s)) {
		check(hashicorp.BootstrapCluster(config, s, s, s, t, members(len(peers))))
	}
	m := newMachine(s.newestSnapshot().State.Index, applyCh)
	rf := &Raft{must(hashicorp.NewRaft(config, m, s, s, s, t)), s, m, t}
	if ms := number(os.Getenv("HASHICORP_TRANSFER_MS"), 0); ms > 0 {
		go rf.transferLeadership(time.Duration(ms) * time.Millisecond)
	}
	return rf
}

func newConfig(me int) *hashicorp.Config {
	config := hashicorp.DefaultConfig()
	config.LocalID = hashicorp.ServerID(addressOf(me))
	config.HeartbeatTimeout = timeout
	config.ElectionTimeout = timeout
	config.LeaderLeaseTimeout = timeout
	// With the default of 10,240, a short run would never discard an entry or send a snapshot.
	config.TrailingLogs = uint64(number(os.Getenv("HASHICORP_TRAILING_LOGS"), 5))
	// The library's log appears in Faultlab's trace.
	config.Logger = hclog.New(&hclog.LoggerOptions{Level: hclog.Info, DisableTime: true})
	return config
}

func members(servers int) hashicorp.Configuration {
	var all hashicorp.Configuration
	for i := 0; i < servers; i++ {
		address := addressOf(i)
		all.Servers = append(all.Servers, hashicorp.Server{ID: hashicorp.ServerID(address), Address: address})
	}
	return all
}

// GetState returns the current term, and whether this server is the leader.
func (rf *Raft) GetState() (int, bool) {
	for {
		// The library has no call that returns both, so retry if the term changes in between.
		term, state := rf.node.CurrentTerm(), rf.node.State()
		if term == rf.node.CurrentTerm() {
			return int(term), state == hashicorp.Leader
		}
	}
}

// Start proposes a command. It returns the command's index and term, or false on a follower.
//
// The library reports an entry's index only after the commit, but Start must return before that.
// Start therefore waits until the library either writes the entry to the store or rejects it.
func (rf *Raft) Start(command interface{}) (int, int, bool) {
	term, isLeader := rf.GetState()
	if !isLeader {
		return 0, term, false
	}
	data := encode(&command)
	outcome := rf.store.watch(data)
	future := rf.node.Apply(data, 0)
	go func() {
		if future.Error() != nil {
			rf.store.abandon(data)
		}
	}()
	if stored, ok := <-outcome; ok {
		return stored.index, stored.term, true
	}
	return 0, term, false
}

// Snapshot records the service's snapshot, and asks the library to compact its log.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	if rf.machine.compact(index, snapshot) {
		// Ignore the result. If this snapshot fails, the library logs the error, and the next
		// snapshot compacts the same entries.
		go rf.node.Snapshot()
	}
}

// transferLeadership makes each leader hand over to another server, as in a rolling upgrade.
func (rf *Raft) transferLeadership(interval time.Duration) {
	for range time.Tick(interval) {
		if rf.node.State() == hashicorp.Leader {
			if err := rf.node.LeadershipTransfer().Error(); err != nil {
				println("leadership transfer failed:", err.Error())
			}
		}
	}
}

// number parses the value of an environment variable.
func number(value string, ifUnset int) int {
	if value == "" {
		return ifUnset
	}
	return int(must(strconv.ParseUint(value, 10, 31)))
}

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
