// Package host is the border between Go code and the simulator. Both sides write frames into the
// memory of this program: the simulator one at a time, before it enters; the program as many as it
// likes, which are carried out when all goroutines wait.
package host

import (
	"strconv"
	"strings"
	"syscall/js"
	"unsafe"
)

// Frames that the simulator sends.
const (
	Make    = iota + 1 // make a layer: its name, parameters
	Request            // a remote call: method, arguments; N = 1 if in JSON, as of a clerk in TypeScript
	Answer             // to a call of ours: N = 1 if there is one
	Ask                // call a method of a layer
	Collect            // collect garbage
	Seed               // a new life begins here
	Trace              // say what happens, for a trace
	Stacks             // say what all goroutines are at
)

// Frames that the program sends.
const (
	Made   = iota + 1 // names of the remote methods
	Call              // a remote call: to, method, arguments
	Reply             // to a request: N as there
	Result            // of Ask
	Save              // the persister: state, snapshot; N = 1 if there is a snapshot
	Apply             // something for the service: N = its index
)

// Frame is a message over the border.
type Frame struct {
	Op, Id uint32
	N      int32
	Parts  [][]byte
}

// Numbers are the content of a part.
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

// TwoNumbers is the opposite of Numbers; 0 for those that are missing.
func TwoNumbers(text string) (int, int) {
	parts := append(strings.Fields(text), "0", "0")
	first, _ := strconv.Atoi(parts[0])
	second, _ := strconv.Atoi(parts[1])
	return first, second
}

// Text is a part as a string; the empty one if there is no such part.
func (f Frame) Text(i int) string {
	if i >= len(f.Parts) {
		return ""
	}
	return string(f.Parts[i])
}

// box is read and written by the simulator. Garbage = 1 if it is time for a collection.
// Switches: seed of the moments at which goroutines switch in this entry; 0 = only when they wait.
// Watched is the address of an integer, and seen what it was when the simulator looked there.
var box struct{ outPtr, outLen, inPtr, inLen, inCap, garbage, switches, watched, seen, rounds uint32 }

var (
	in, out []byte
	take    func(Frame)
)

func init() {
	resize(&in, 1<<14)
	resize(&out, 1<<14)
	js.Event = event
	js.Global().Call("setMailbox", int(address(unsafe.Pointer(&box))))
}

// How much a program may leave behind before it is worth to collect it.
const mostGarbage = 16 << 20

// Making is how many layers are being made. Nobody rests meanwhile: a server has to be there at once.
var Making int

// Pause is for how many ms a goroutine rests after it has let go of a lock: 0 = others that are ready
// go on first, -1 = it goes on itself. In an entry with switches something happens one time in four.
func Pause() int {
	x := box.switches
	if x == 0 || Making > 0 {
		return -1
	}
	x ^= x << 13
	x ^= x >> 17
	x ^= x << 5
	box.switches = x
	switch x >> 29 {
	case 0:
		return 0
	case 1:
		return int(x>>8)%longestPause + 1
	}
	return -1
}

// In ms: an election has room for a few of them.
const longestPause = 20

// Listen says who takes frames. They are taken by a goroutine that must not wait.
func Listen(f func(Frame)) { take = f }

func address(p unsafe.Pointer) uint32 { return uint32(uintptr(p)) }

func resize(b *[]byte, size int) {
	grown := make([]byte, size)
	copy(grown, *b)
	*b = grown
	box.inPtr, box.inCap = 0, uint32(len(in))
	if len(in) > 0 {
		box.inPtr = address(unsafe.Pointer(&in[0]))
	}
	if len(out) > 0 {
		box.outPtr = address(unsafe.Pointer(&out[0]))
	}
}

// event is called whenever the simulator enters; it says whether that was for a frame.
func event() bool {
	newEntry()
	size := int(box.inLen)
	if size == 0 {
		return false
	}
	box.inLen = 0
	if size > len(in) {
		resize(&in, size*2) // The frame comes after this.
		return true
	}
	if used, marked := js.Heap(); used > 2*marked+mostGarbage {
		box.garbage = 1
	}
	f := Frame{Op: word(in[0:]), Id: word(in[4:]), N: int32(word(in[8:]))}
	f.Parts = make([][]byte, word(in[12:]))
	at := 16
	for i := range f.Parts {
		n := int(word(in[at:]))
		f.Parts[i] = append([]byte(nil), in[at+4:at+4+n]...)
		at += 4 + n
	}
	take(f)
	return true
}

// sent counts the frames that the simulator has got, or will get.
var sent uint32

// Send queues a frame for the simulator.
func Send(op, id uint32, n int, parts ...[]byte) {
	size := 16
	for _, part := range parts {
		size += 4 + len(part)
	}
	at := int(box.outLen)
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
	box.outLen = uint32(at)
	sent++
}

func word(b []byte) uint32 {
	return uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24
}

func put(b []byte, v uint32) {
	b[0], b[1], b[2], b[3] = byte(v), byte(v>>8), byte(v>>16), byte(v>>24)
}
