// Imitates behaviors of real solutions. $HABIT selects one, so that one build serves many tests.
// The stub Raft calls begin() from Make, and started() from Start while it holds its lock.
package raft

import (
	"bytes"
	"encoding/gob"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"6.5840/labgob"
)

var habit = os.Getenv("HABIT")

func init() {
	if habit == "panics at first" {
		panic("too early")
	}
}

func begin() {
	switch habit {
	case "sleeps in Make":
		time.Sleep(time.Second)
	case "waits in Make":
		<-make(chan int)
	case "keeps a log":
		_, err := os.Stat("logs")
		expect(os.IsNotExist(err) && os.RemoveAll("logs") == nil && os.MkdirAll("logs/a", 0755) == nil)
		file, err := os.Create("logs/a/raft.log")
		expect(err == nil && file.Truncate(0) == nil)
		_, err = time.LoadLocation("Asia/Shanghai")
		expect(err == nil)
	case "registers with gob":
		type Op struct{ Key string }
		gob.Register(Op{})
		var saved bytes.Buffer
		var read Args
		expect(labgob.NewEncoder(&saved).Encode(Args{1, Op{"k"}}) == nil)
		expect(labgob.NewDecoder(&saved).Decode(&read) == nil && read.Command == Op{"k"})
	case "measures a sleep":
		go func() {
			since := time.Now()
			time.Sleep(time.Millisecond)
			expect(time.Since(since) > time.Millisecond)
		}()
	case "polls under a lock":
		go poll()
	}
}

var lastId int64

func (s *Server) started() {
	switch habit {
	case "names commands by the time":
		id := time.Now().UnixNano()
		expect(id != lastId)
		lastId = id
	case "keeps its lock":
		<-make(chan int)
	case "loops":
		for s.last > 0 {
		}
	case "jumps back":
	again:
		if s.last > 0 {
			goto again
		}
	case "calls itself":
		s.started()
	case "panics":
		_ = []int{}[s.last]
	case "reads a file":
		_, err := os.Open("/etc/hosts")
		panic(err)
	case "dials":
		_, err := net.Dial("tcp", "localhost:80")
		panic(err)
	}
}

// poll spins under a lock, and checks that the simulator limits the number of iterations per ms.
// Otherwise such a loop would make a run slow.
func poll() {
	var mu sync.Mutex
	rounds := 0
	for since := time.Now(); time.Since(since) < 60*time.Millisecond; {
		mu.Lock()
		if time.Since(since) > 50*time.Millisecond {
			rounds++
		}
		mu.Unlock()
	}
	expect(rounds < 1000)
}

func expect(holds bool) {
	if !holds {
		log.Panic("not as on a real machine")
	}
}
