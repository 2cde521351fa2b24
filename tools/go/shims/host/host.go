// Package host connects a Go program to the simulator. They exchange messages, called frames,
// through the program's memory. The simulator writes one frame and then calls into the program. The
// program writes any number of frames, which the simulator handles once all goroutines are blocked.
package host

import (
	"reflect"
	"strconv"
	"syscall/js"
	"unsafe"
)

// The kinds of frames that the simulator sends.
const (
	Make    = iota + 1 // create a server or clerk; the parts are its kind and its parameters
	Request            // an incoming RPC: method, arguments; N is 1 if they are JSON
	Answer             // the outcome of a Call; N is 1 for a reply, and 2 for a rejection
	Ask                // call a method of a server, clerk, lock or controller
	Collect            // collect garbage
	Seed               // seed the random number generators
	Trace              // turn tracing on
	Stacks             // print the stacks of all goroutines
)

// The kinds of frames that the program sends.
const (
	Made   = iota + 1 // a server has started; the parts are its RPC signatures and memory layout
	Call              // an outgoing RPC: destination, method, arguments, their type
	Reply             // the reply to an incoming RPC, and perhaps its outline; N is 1 if it is JSON
	Result            // the result of a method that the simulator called with an Ask frame
	Save              // persist state and a snapshot; see Persister.Save
	Apply             // a message from applyCh; N is its index
)

// Frame is a message between the program and the simulator.
type Frame struct {
	Op, Id uint32
	N      int32
	Parts  [][]byte
}

// Numbers formats integers as one part of a frame.
func Numbers(numbers ...int) []byte {
	var b []byte
	for i, n := range numbers {
		if i > 0 {
			b = append(b, ' ')
		}
		b = strconv.AppendInt(b, int64(n), 10)
	}
	return b
}

// Text returns part i as a string, or "" if there is no such part.
func (f Frame) Text(i int) string {
	if i >= len(f.Parts) {
		return ""
	}
	return string(f.Parts[i])
}

// mailbox is shared with the simulator. MAILBOX in node-instance.ts has the offsets of its fields.
var mailbox struct {
	outPtr, outLen, inPtr, inLen, inCap uint32
	// needsGC is 1 if the simulator should send a Collect frame.
	needsGC uint32
	// switchSeed is the state of the random generator that decides whether to switch goroutines
	// when a lock is released. If it is 0, goroutines switch only when they block.
	switchSeed uint32
	// watched is the address of Raft's commit index, and seen is its value when the simulator last
	// read it.
	watched, seen uint32
	// iterations counts the loop iterations since the simulator last called into the program.
	iterations uint32
	// maxStallMs is the longest time for which Pause may stall a goroutine, in ms. If it is 0,
	// there are no stalls, and a pause lasts at most maxPauseMs.
	maxStallMs uint32
	// The recorded steps that the simulator has not read yet. See ../../record/host.
	stepsPtr, stepsLen uint32
	// The simulator sets this to 1 while it needs no steps.
	skipsSteps uint32
	// elapsedNs is the monotonic clock.
	elapsedNs float64
	// isTimer is 1 if the simulator has called into the program because a timer is due.
	isTimer uint32
}

var (
	in, out []byte
	take    func(Frame)
)

func init() {
	resize(&in, 1<<14)
	resize(&out, 1<<14)
	js.Event = event
	js.Global().Call("setMailbox", int(address(unsafe.Pointer(&mailbox))))
	js.UseClock(&mailbox.elapsedNs)
}

// maxGarbage is the number of bytes that may be allocated, beyond twice the live heap, before a
// collection.
const maxGarbage = 4 << 20

// Making is the number of the solution's constructors, such as Make, that are running. While it is
// not 0, Pause pauses no goroutine, because a server must start without delay.
var Making int

// Pause returns how many ms a goroutine should sleep after it has released a lock. 0 means yield,
// and -1 means continue. If extra switches are enabled, one call in four yields or sleeps.
func Pause() int {
	if !IsSwitching() {
		return -1
	}
	x := mailbox.switchSeed
	x ^= x << 13
	x ^= x >> 17
	x ^= x << 5
	mailbox.switchSeed = x
	switch x >> 29 {
	case 0:
		return 0
	case 1:
		if mailbox.maxStallMs > 0 && x%pausesPerStall == 0 {
			return int(x>>8%mailbox.maxStallMs) + 1
		}
		return int(x>>8)%maxPauseMs + 1
	}
	return -1
}

// maxPauseMs is the longest ordinary sleep that Pause returns, in ms. It is short enough that
// several such sleeps fit into an election timeout.
const maxPauseMs = 20

// If stalls are enabled, one in this many sleeps after a lock release becomes a stall: a long sleep
// that may outlast an election.
const pausesPerStall = 64

// IsSwitching reports whether goroutines may currently switch where they release a lock.
func IsSwitching() bool { return mailbox.switchSeed != 0 && Making == 0 }

// Listen sets the handler for incoming frames. The handler must not block.
func Listen(f func(Frame)) { take = f }

func address(p unsafe.Pointer) uint32 { return uint32(uintptr(p)) }

func resize(b *[]byte, size int) {
	grown := make([]byte, size)
	copy(grown, *b)
	*b = grown
	mailbox.inPtr, mailbox.inCap = 0, uint32(len(in))
	if len(in) > 0 {
		mailbox.inPtr = address(unsafe.Pointer(&in[0]))
	}
	if len(out) > 0 {
		mailbox.outPtr = address(unsafe.Pointer(&out[0]))
	}
}

// event runs whenever the simulator calls into the program. It reports whether the call has
// delivered a frame, and whether it was for a timer.
func event() (isFrame, isTimer bool) {
	size := int(mailbox.inLen)
	// Whether these two frames are sent depends on tracing, so they must not affect busy loops.
	if op := word(in); size == 0 || size > len(in) || op != Collect && op != Stacks {
		newEntry()
	}
	if size == 0 {
		isTimer, mailbox.isTimer = mailbox.isTimer != 0, 0
		return false, isTimer
	}
	mailbox.inLen = 0
	if size > len(in) {
		resize(&in, size*2) // The simulator sends the frame once the buffer is large enough.
		return true, false
	}
	if used, marked := js.Heap(); used > 2*marked+maxGarbage {
		mailbox.needsGC = 1
	}
	f := Frame{Op: word(in[0:]), Id: word(in[4:]), N: int32(word(in[8:]))}
	f.Parts = make([][]byte, word(in[12:]))
	// The parts share one copy of the input buffer. An empty part is nil.
	rest := append([]byte(nil), in[16:size]...)
	for i := range f.Parts {
		end := 4 + int(word(rest))
		if end > 4 {
			f.Parts[i] = rest[4:end:end]
		}
		rest = rest[end:]
	}
	take(f)
	return true, false
}

// sent is the number of frames that have been queued so far.
var sent uint32

// Only a build that records the solution's code sets these hooks. See ../../record/host.
var (
	// onSend receives the offset of each frame that is queued.
	onSend func(offset int)
	// onReceive receives each value that a shim has taken from a channel of the solution.
	onReceive func(value reflect.Value)
)

// Received records that the next frame passes on a value from a channel of the solution.
func Received(value reflect.Value) {
	if onReceive != nil {
		onReceive(value)
	}
}

// Send queues a frame for the simulator.
func Send(op, id uint32, n int, parts ...[]byte) {
	size := 16
	for _, part := range parts {
		size += 4 + len(part)
	}
	at := int(mailbox.outLen)
	if onSend != nil {
		onSend(at)
	}
	if at+size > len(out) {
		resize(&out, 2*(at+size))
	}
	put(out[at:], op)
	put(out[at+4:], id)
	put(out[at+8:], uint32(int32(n)))
	put(out[at+12:], uint32(len(parts)))
	at += 16
	for _, part := range parts {
		put(out[at:], uint32(len(part)))
		copy(out[at+4:], part)
		at += 4 + len(part)
	}
	mailbox.outLen = uint32(at)
	sent++
}

func word(b []byte) uint32 {
	return uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24
}

func put(b []byte, v uint32) {
	b[0], b[1], b[2], b[3] = byte(v), byte(v>>8), byte(v>>16), byte(v>>24)
}
