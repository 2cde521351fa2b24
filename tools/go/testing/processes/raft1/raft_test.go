package raft

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	tester "6.5840/tester1"
)

func ask(t *testing.T, server *tester.TesterClnt, text string) (status Status) {
	if err := server.Call("Raft.Ask", text, &status); err != nil {
		t.Fatalf("no reply: %v", err)
	}
	return status
}

func TestLockstep3A(t *testing.T) {
	one, other := tester.Start("0", ""), tester.Start("1", "")
	time.Sleep(time.Minute)
	ask(t, one, "")
	first, second := ask(t, one, strings.Repeat("x", 1<<20)), ask(t, other, "")
	if first.Requests != 2 || second.Requests != 1 || first.Length != 1<<20 {
		t.Fatalf("wrong replies: %+v, %+v", first, second)
	}
	if lag := time.Since(second.Now); lag < 0 || lag > 10*time.Millisecond || first.Ticks < 4000 {
		t.Fatalf("the clocks differ by %v after %d ticks", lag, first.Ticks)
	}
	one.Command.Process.Kill()
	if one.Command.Wait() == nil || one.Call("Raft.Ask", "", &first) == nil {
		t.Fatal("the server has survived a kill")
	}
	if restarted := ask(t, tester.Start("0", ""), ""); restarted.Requests != 1 {
		t.Fatalf("the server remembers %d requests", restarted.Requests)
	}
	fmt.Printf("status %+v\n", second)
}

func TestCommandOutput3A(t *testing.T) {
	command := exec.Command("cat")
	command.Stdin = strings.NewReader(strings.Repeat("x", 1<<20))
	if output, err := command.Output(); err != nil || len(output) != 1<<20 {
		t.Fatalf("got %d bytes and error %v", len(output), err)
	}
}

func TestPanic3B(t *testing.T)   { ask(t, tester.Start("1", "panics"), "") }
func TestExit3B(t *testing.T)    { ask(t, tester.Start("2", "exits"), "the log") }
func TestSilence3B(t *testing.T) { tester.Start("1", "never listens") }
func TestRace3C(t *testing.T)    { ask(t, tester.Start("1", "races"), "") }
func TestLoop(t *testing.T)      { ask(t, tester.Start("1", "loops"), "") }
func TestLibrary(t *testing.T)   { ask(t, tester.Start("1", "loops in a library"), "") }
func TestFlood(t *testing.T)     { ask(t, tester.Start("2", "floods"), "") }

func TestKeptLock3B(t *testing.T) {
	ask(t, tester.Start("1", "keeps the lock"), "")
	time.Sleep(3 * time.Second)
	t.Fatal("no progress")
}

func TestConcurrentHandlers3C(t *testing.T) {
	server, done := tester.Start("1", ""), make(chan error)
	for client := 0; client < 3; client++ {
		go func() { done <- server.Call("Raft.Count", 1, new(int)) }()
	}
	for client := 0; client < 3; client++ {
		<-done
	}
}

func TestForever3D(t *testing.T) {
	for server := tester.Start("1", ""); ; {
		ask(t, server, "")
	}
}

func TestRetries(t *testing.T) {
	for server := tester.Start("1", "computes"); ; {
		ask(t, server, "")
	}
}
