package raft

import (
	crand "crypto/rand"
	"fmt"
	"log"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestRandomness2A(t *testing.T) {
	runtime.GOMAXPROCS(4)
	id := make([]byte, 4)
	crand.Read(id)
	var order []int
	for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true} {
		order = append(order, key)
	}
	time.Sleep(time.Minute + Timeout())
	fmt.Println(id, order, time.Now())
}

func TestBusyWait2A(t *testing.T) {
	var flag int32
	time.AfterFunc(time.Second, func() { atomic.StoreInt32(&flag, 1) })
	Await(&flag)
	var second, third int32
	time.AfterFunc(time.Millisecond, func() { atomic.StoreInt32(&second, 1) })
	AwaitByGoto(&second)
	time.AfterFunc(time.Millisecond, func() { atomic.StoreInt32(&third, 1) })
	if !AwaitBounded(&third) {
		t.Fatal("the counting loop has kept the turn")
	}
}

func TestOneVote2B(t *testing.T) {
	for round := 0; round < 2000; round++ {
		rf := &Raft{votes: map[int]bool{}}
		var voters sync.WaitGroup
		for candidate := 0; candidate < 3; candidate++ {
			voters.Add(1)
			go func(candidate int) {
				defer voters.Done()
				rf.Vote(candidate)
			}(candidate)
		}
		voters.Wait()
		if len(rf.votes) != 1 {
			t.Fatalf("%d votes\nin round %d", len(rf.votes), round)
		}
	}
}

func TestHang2D(t *testing.T) {
	rf := &Raft{applyCh: make(chan int)}
	go rf.Apply()
	time.Sleep(time.Second)
	go rf.Snapshot()
	for {
		time.Sleep(time.Second)
	}
}

func TestPanic2D(t *testing.T) {
	(&Raft{}).Vote(1)
}

func TestFatal2D(t *testing.T) {
	log.Fatalf("apply error: index %d", 7)
}
