// Starts the course's programs as children that run in lockstep with the test. A build overlay adds
// the files of this folder to package os. See ../runtime/turns.go for how the turn is passed.

package os

import (
	"runtime"
	"sync"
	"syscall"
	"time"
)

const (
	// The virtual process ID of the root. It is above every real one, so that a signal to a virtual
	// process cannot reach a real one.
	faultlabRootPid = 5_000_000
	// The virtual time that a program needs to start.
	faultlabStartDelay = 3 * time.Millisecond
)

// faultlabMutex protects all state in these files. Only one goroutine runs at a time, but the race
// detector does not know that.
var faultlabMutex sync.Mutex

// faultlabPrograms is the folder with the programs that run in lockstep. It is empty if the tests
// run in one process.
var faultlabPrograms = Getenv("FAULTLAB_PROGRAMS")

// faultlabPid is the virtual process ID of this process.
var faultlabPid = faultlabRootPid + faultlabNumber(Getenv("FAULTLAB_NUMBER"))

// faultlabChild is the root's record of a child.
type faultlabChild struct {
	pid      int
	name     string
	process  *Process
	peer     *runtime.FaultlabPeer
	hasInput chan struct{}
	// The core that the child was last told to run on, or -1.
	core int
	// Closed when the child has exited. state is nil until then.
	exited chan struct{}
	state  *ProcessState
}

// faultlabChildren holds every child that has been started, in the order of their process IDs.
var faultlabChildren []*faultlabChild

func init() {
	if runtime.FaultlabRoot() == nil {
		return
	}
	syscall.FaultlabKill = faultlabSignalPid
	// A program that this child starts is an ordinary process, which must not inherit the pipes.
	pipe := faultlabNumber(Getenv("FAULTLAB_PIPE"))
	syscall.CloseOnExec(pipe)
	syscall.CloseOnExec(pipe + 1)
	go func() {
		for {
			runtime.FaultlabAwaitYield()
			faultlabMutex.Lock()
			faultlabEachMessage(runtime.FaultlabYieldToRoot(), faultlabDeliver)
			faultlabMutex.Unlock()
		}
	}()
}

// FaultlabIsLockstep reports whether the test runs in several processes.
func FaultlabIsLockstep() bool {
	return faultlabPrograms != ""
}

// faultlabProgram returns the name of the program at a path, if it is one that runs in lockstep.
func faultlabProgram(path string) (program string, ok bool) {
	start := len(path)
	for start > 0 && path[start-1] != '/' {
		start--
	}
	if !FaultlabIsLockstep() || runtime.FaultlabRoot() != nil {
		return "", false
	}
	_, err := Stat(faultlabPrograms + "/" + path[start:])
	return path[start:], err == nil
}

// faultlabStartProcess replaces StartProcess for a program that runs in lockstep.
func faultlabStartProcess(program string, argv []string, attr ProcAttr) (*Process, error) {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	var down, up [2]int
	for _, pipe := range [][]int{down[:], up[:]} {
		if err := syscall.Pipe(pipe); err != nil {
			return nil, NewSyscallError("pipe", err)
		}
		syscall.CloseOnExec(pipe[0])
		syscall.CloseOnExec(pipe[1])
	}
	in, out := NewFile(uintptr(down[0]), "turns"), NewFile(uintptr(up[1]), "turns")
	defer in.Close()
	defer out.Close()

	number := len(faultlabChildren) + 1
	child := &faultlabChild{
		pid:      faultlabRootPid + number,
		name:     faultlabProcessName(program, argv[1:], number),
		hasInput: make(chan struct{}, 1),
		core:     -1,
		exited:   make(chan struct{}),
	}
	if attr.Env == nil {
		attr.Env = Environ()
	}
	// The first value of a variable counts. The tester may have given the program an environment of
	// its own, so the root's environment comes last, for the settings that the runtime needs.
	attr.Env = append(append([]string{
		"FAULTLAB_PROCESS=" + child.name,
		"FAULTLAB_NUMBER=" + faultlabDecimal(int64(number)),
		"FAULTLAB_SEED=" + Getenv("FAULTLAB_SEED") + " " + faultlabDecimal(int64(number)),
		"FAULTLAB_PIPE=" + faultlabDecimal(int64(len(attr.Files))),
		"FAULTLAB_START_NS=" + faultlabDecimal(runtime.FaultlabStartNs()),
	}, attr.Env...), Environ()...)
	attr.Files = append(attr.Files[:len(attr.Files):len(attr.Files)], in, out)
	process, err := startProcess(faultlabPrograms+"/"+program, argv, &attr)
	if err != nil {
		return nil, err
	}
	child.process, child.peer = process, runtime.FaultlabAddChild(up[0], down[1])
	faultlabChildren = append(faultlabChildren, child)
	runtime.FaultlabCurrent().Created = int64(-number)
	go child.giveTurns()
	return process, nil
}

// faultlabProcessName names a server as Faultlab's scenarios do, such as s1 or g2.s1. The tester
// passes the group and the server as the first arguments after the options.
func faultlabProcessName(program string, args []string, number int) string {
	for len(args) > 0 && len(args[0]) > 0 && args[0][0] == '-' {
		args = args[1:]
	}
	switch {
	case program == "mrworker":
		return "worker" + faultlabDecimal(int64(number))
	case program == "mrcoordinator":
		return "coordinator"
	case program[len(program)-1] != 'd' || len(args) < 2:
		return program
	case args[0] == "0":
		return "s" + args[1]
	}
	return "g" + args[0] + ".s" + args[1]
}

// giveTurns represents a child among the root's goroutines. The child runs while this goroutine has
// the root's turn.
func (child *faultlabChild) giveTurns() {
	time.Sleep(faultlabStartDelay)
	timer := time.AfterFunc(time.Hour, child.wake)
	defer timer.Stop()
	for {
		sleepNs, isAlive := child.takeTurn()
		if !isAlive {
			return
		}
		if sleepNs < 0 {
			timer.Stop()
		} else {
			timer.Reset(time.Duration(sleepNs))
		}
		<-child.hasInput
		runtime.FaultlabOverlap()
	}
}

func (child *faultlabChild) takeTurn() (sleepNs int64, isAlive bool) {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	if child.state != nil {
		return 0, false
	}
	if core := faultlabSharedCore(); core != child.core {
		child.core = core
		faultlabQueue(child.peer, faultlabMessage{kind: faultlabMove, tag: int64(core)})
	}
	payload, sleepNs, isAlive := child.peer.Resume()
	faultlabEachMessage(payload, func(message faultlabMessage) { faultlabRoute(child.pid, message) })
	if !isAlive {
		child.reap()
		// If the user has quit the debugger, the test must not fail for the lack of this server.
		if !child.state.Exited() && Getenv("FAULTLAB_DEBUG") != "" {
			print("\nfaultlab: the test ends, because process ", child.name, " was killed\n")
			syscall.Exit(0)
		}
		if !child.state.Success() {
			print("\nfaultlab: process ", child.name, " ended with ", child.state.String(), "\n")
		}
	}
	return sleepNs, isAlive
}

func (child *faultlabChild) wake() {
	select {
	case child.hasInput <- struct{}{}:
	default:
	}
}

// reap waits until the real process has ended, and closes its sockets.
func (child *faultlabChild) reap() {
	state, err := child.process.wait()
	if err != nil {
		panic(err)
	}
	child.state = state
	child.peer.Remove()
	faultlabCloseSocketsOf(child.pid)
	close(child.exited)
	child.wake()
}

// faultlabChildOf returns the child that a real process belongs to, or nil.
func faultlabChildOf(process *Process) *faultlabChild {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	for _, child := range faultlabChildren {
		if child.process == process {
			return child
		}
	}
	return nil
}

// wait replaces Process.Wait.
func (child *faultlabChild) wait() (*ProcessState, error) {
	<-child.exited
	return child.state, nil
}

// signal replaces Process.Signal. Signal handlers are disabled, so every signal but 0 kills.
func (child *faultlabChild) signal(signal Signal) error {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	if child.state != nil {
		return nil
	}
	if signal != syscall.Signal(0) {
		child.process.signal(Kill)
		child.reap()
	}
	return nil
}

// faultlabSignalPid replaces syscall.Kill in a child. Lab 1 sends signal 0 to count live workers.
func faultlabSignalPid(pid int, signal syscall.Signal) error {
	if pid == faultlabPid && signal != 0 {
		Exit(128 + int(signal))
	}
	return faultlabRequest(faultlabMessage{kind: faultlabIsAlive, tag: int64(pid)})
}

// faultlabLiveChild returns the child with a virtual process ID, or nil if it has exited.
func faultlabLiveChild(pid int) *faultlabChild {
	index := pid - faultlabRootPid - 1
	if index < 0 || index >= len(faultlabChildren) || faultlabChildren[index].state != nil {
		return nil
	}
	return faultlabChildren[index]
}

// Package os may not import strconv in every release of Go, so it has these two conversions.

func faultlabDecimal(number int64) string {
	if number < 10 {
		return string(rune('0' + number))
	}
	return faultlabDecimal(number/10) + faultlabDecimal(number%10)
}

func faultlabNumber(text string) (number int) {
	for _, digit := range text {
		number = number*10 + int(digit-'0')
	}
	return number
}
