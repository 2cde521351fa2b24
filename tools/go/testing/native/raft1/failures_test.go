package raft_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	raft "6.5840/raft1"
)

// raft/late-votes: votes of one election arrive during the next one, which another server has won.
func TestLateVotes(t *testing.T) {
	again(t, func() string {
		candidate := atomic.Int32{}
		candidate.Store(-1)
		votes := make(chan struct{})
		c := start(t, 3, func(from, to int, args interface{}, answer func()) {
			vote, isVote := args.(*raft.VoteArgs)
			isFirst := isVote && vote.Term == 1
			if isFirst {
				candidate.CompareAndSwap(-1, int32(from))
			}
			switch first := int(candidate.Load()); {
			case isFirst && from == first:
				answer()
				<-votes
			case from == first || to == first:
				lost()
			default:
				answer()
			}
		}, 0, 1, 2)
		c.until(func() bool { return candidate.Load() != -1 })
		first := int(candidate.Load())
		leader, term := c.leader((first+1)%3, (first+2)%3)
		c.until(func() bool { now, _ := c.state(first); return now >= term })
		close(votes)
		if c.leadsSoon(first, term) {
			return fmt.Sprintf("servers %d and %d both lead term %d", leader, first, term)
		}
		return ""
	})
}

// raft/forgetful-voter: a server votes, restarts, and then gets a vote request from another
// candidate.
func TestForgottenVote(t *testing.T) {
	again(t, func() string {
		c := start(t, 3, atOnce, 0, 1)
		leader, term := c.leader(0, 1)
		voter := 1 - leader
		c.change(func(from, to int, args interface{}, answer func()) {
			if from == leader || to == leader {
				lost()
			}
			answer()
		})
		c.boot(voter)
		c.boot(2)
		next, nextTerm := c.leader(voter, 2)
		if now, leads := c.state(leader); leads && now == nextTerm {
			return fmt.Sprintf("servers %d and %d both lead term %d", leader, next, term)
		}
		return ""
	})
}

// raft/chaos-5: a long-delayed AppendEntries request truncates entries that were appended after it
// was sent.
func TestLateEntries(t *testing.T) {
	c := start(t, 3, atOnce, 0, 1, 2)
	leader, _ := c.leader(0, 1, 2)
	follower, third := (leader+1)%3, (leader+2)%3
	isHeld, isCut, release := atomic.Bool{}, atomic.Bool{}, make(chan struct{})
	c.change(func(from, to int, args interface{}, answer func()) {
		append, isAppend := args.(*raft.AppendArgs)
		switch {
		case isCut.Load() && (from == leader || to == leader), !isCut.Load() && (from == third || to == third):
			lost()
		case isAppend && len(append.Entries) > 0 && isHeld.CompareAndSwap(false, true):
			<-release
		}
		answer()
	})
	for _, command := range []string{"a", "b"} {
		index, _, _ := c.server(leader).Start(command)
		if !c.until(func() bool { return c.has(leader, index) == command }) {
			t.Fatalf("%s is not applied", command)
		}
	}
	isCut.Store(true)
	close(release)
	isApplied := c.until(func() bool {
		c.server(follower).Start("c")
		c.server(third).Start("c")
		return c.has(third, 2) != nil
	})
	if !isApplied {
		t.Fatal("nothing is applied after the leader has gone")
	}
	if a, b := c.has(leader, 2), c.has(third, 2); a != b {
		t.Fatalf("servers %d and %d have applied %v and %v at index 2", leader, third, a, b)
	}
}
