// Package recorder has the functions that ../instrumenter inserts into a solution. They write lines
// that consist of a letter, a number and further fields, separated by tabs. ../step-reader.ts lists
// the letters and turns the lines into steps.
//
// Recording must not change the run. The package therefore never blocks, draws no random number
// and calls no method of the solution's types. Only one goroutine runs at a time, so it needs no
// locks.
package recorder

import (
	"reflect"
	"runtime"
	"strconv"
	"unsafe"
)

var (
	// IsOn reports whether lines are recorded at present.
	IsOn = func() bool { return false }
	// IsMuted reports whether the lines of the running goroutine are left out, which is no gap for
	// the others. Its writes are then like those of unrecorded code.
	IsMuted = func() bool { return false }
	// Write receives complete lines. It must not keep the slice.
	Write func(lines []byte)
)

var isPaused bool

// Pause turns the recording off or on. The hooks test this first, which is cheaper than IsOn.
func Pause(isOff bool) {
	isPaused, hasGap = isOff, hasGap || isOff
}

// Frame is one call of an instrumented function.
type Frame struct {
	// A profiler that reads the frame as a set of labels finds that set empty.
	_        [3]uintptr
	id, site int
	// The frame that has called the function, and the frame whose variables a closure can use.
	caller, outer *Frame
	// The address of a method's receiver, or 0.
	receiver    uintptr
	isAnnounced bool
}

var (
	lines  []byte
	frames int
	// The frame that the last line belongs to.
	current *Frame
	// True if a line has been left out since the last one that was written.
	hasGap bool
)

// The innermost frame of a goroutine is stored in place of the goroutine's profiler labels. That is
// the only storage per goroutine that Go has, and a new goroutine inherits it.

//go:linkname innermost runtime/pprof.runtime_getProfLabel
func innermost() unsafe.Pointer

//go:linkname setInnermost runtime/pprof.runtime_setProfLabel
func setInnermost(frame unsafe.Pointer)

// Enter starts a call of a function. The function must defer Exit.
//
//go:noinline
func Enter(site int) *Frame {
	frames++
	f := &Frame{id: frames, site: site, caller: (*Frame)(innermost())}
	setInnermost(unsafe.Pointer(f))
	return f
}

// EnterMethod is Enter for a method.
func EnterMethod(site int, receiver any) *Frame {
	f := Enter(site)
	if value := reflect.ValueOf(receiver); value.Kind() == reflect.Pointer {
		f.receiver = value.Pointer()
	}
	return f
}

// EnterClosure is Enter for a function literal or a go statement within f.
func (f *Frame) EnterClosure(site int) *Frame {
	inner := Enter(site)
	inner.outer = f
	return inner
}

// Exit ends a call, and records whether it ends with a panic.
func (f *Frame) Exit() {
	if f.start('X', 0) {
		if isPanicking() {
			lines = append(lines, "\tpanic"...)
		}
		finish()
	}
	setInnermost(unsafe.Pointer(f.caller))
	f.caller = nil
}

// exitsByPanic caches, for each place that has called Exit, whether it is the runtime's panic.
var exitsByPanic = map[uintptr]bool{}

func isPanicking() bool {
	var caller [1]uintptr
	runtime.Callers(3, caller[:])
	result, isKnown := exitsByPanic[caller[0]]
	if !isKnown {
		result = runtime.FuncForPC(caller[0]-1).Name() == "runtime.gopanic"
		exitsByPanic[caller[0]] = result
	}
	return result
}

// start starts a line of this frame, unless recording is off.
func (f *Frame) start(letter byte, number int) bool {
	if isPaused || IsMuted() {
		return false
	}
	if !IsOn() {
		hasGap = true
		return false
	}
	if lines = lines[:0]; hasGap {
		lines, hasGap = append(lines, "G0\n"...), false
	}
	if current != f && !f.announce() {
		appendNumber('S', f.id)
		lines = append(lines, '\n')
	}
	current = f
	appendNumber(letter, number)
	return true
}

// announce describes a frame before its first line. It returns false if there is nothing to do.
func (f *Frame) announce() bool {
	if f == nil || f.isAnnounced {
		return false
	}
	f.isAnnounced = true
	f.outer.announce()
	appendNumber('F', f.id)
	for _, number := range [...]int{f.site, f.caller.idOrZero(), f.outer.idOrZero(), int(f.receiver)} {
		appendNumber('\t', number)
	}
	lines = append(lines, '\n')
	return true
}

func (f *Frame) idOrZero() int {
	if f == nil {
		return 0
	}
	return f.id
}

func appendNumber(prefix byte, number int) {
	lines = strconv.AppendInt(append(lines, prefix), int64(number), 10)
}

func finish() {
	lines = append(lines, '\n')
	Write(lines)
}

func (f *Frame) record(letter byte, site int, rest string) bool {
	if f.start(letter, site) {
		lines = append(lines, rest...)
		finish()
	}
	return true
}

// Begin records the start of a statement or condition. Like the methods below, it returns true, so
// that it can be called within a condition.
func (f *Frame) Begin(site int) bool { return isPaused || f.record('B', site, "") }

// End records that the operation of a site is complete.
func (f *Frame) End(site int) bool { return isPaused || f.record('E', site, "") }

// Choose records that a case of a switch or select was chosen.
func (f *Frame) Choose(site int) bool { return f.record('E', site, "\ttrue") }

// Value records the value of an expression and its kind, with the length of a slice or the address
// in a pointer.
func (f *Frame) Value(expression int, value any) bool {
	if f.start('V', expression) {
		reflected := reflect.ValueOf(value)
		lines = appendText(append(lines, '\t'), reflected, 0)
		lines = append(append(lines, '\t'), kindOf(reflected)...)
		switch reflected.Kind() {
		case reflect.Slice:
			appendNumber('\t', reflected.Len())
		case reflect.Pointer:
			appendNumber('\t', int(reflected.Pointer()))
		}
		finish()
	}
	return true
}

// Received records a value that code without hooks has taken from a channel.
func Received(value reflect.Value) {
	if IsOn() && !hasGap {
		lines = appendText(append(lines[:0], "R0\t"...), value, 0)
		finish()
	}
}

// Output records that the running goroutine has produced the output with the given number.
func Output(number int) {
	if IsOn() && !hasGap {
		lines = lines[:0]
		appendNumber('O', number)
		appendNumber('\t', (*Frame)(innermost()).idOrZero())
		finish()
	}
}

// Peek calls a function that evaluates an expression which the program itself does not evaluate at
// this point. The program must not see a panic of that function.
func (f *Frame) Peek(evaluate func()) (done bool) {
	defer func() {
		recover()
		done = true
	}()
	if !isPaused && !IsMuted() && IsOn() {
		evaluate()
	}
	return
}

// Read records the value of an expression, and returns it.
//
//go:noinline
func Read[T any](f *Frame, expression int, value T) T {
	if !isPaused && !IsMuted() && IsOn() {
		f.Value(expression, value)
	}
	return value
}

// Test records the result of a condition, and returns it.
//
//go:noinline
func Test[T ~bool](f *Frame, site int, result T) bool {
	if result {
		f.Choose(site)
	} else {
		f.record('E', site, "\tfalse")
	}
	return bool(result)
}

// Around returns value. The hooks in the first argument run before the value is computed, and those
// in the last argument afterwards.
func Around[T any](_ bool, value T, after func()) T {
	after()
	return value
}
