// Counts the steps of the student's code, remembers which step last wrote each field, and stops at
// a step for a debugger. A step is the start of a function, an assignment to a field, or a send on
// applyCh.

package tracer

import (
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// site is one execution of a statement.
type site struct {
	step  int64
	stack stack
}

type stack [6]uintptr

type siteKey struct {
	owner int64
	field string
}

var (
	// The number of steps that this process has started.
	steps int64
	// True if a step has assigned a field since a lock of a Raft was last released.
	hasAssigned bool
	sites       = map[siteKey]site{}
)

// Step is called before each step, with the names of the fields that the step assigns. It returns
// true if the caller must stop for the debugger.
func Step(fields ...string) bool {
	steps++
	if !isTraced {
		return isDebugged && isStop() && awaitDebugger()
	}
	if slices.ContainsFunc(fields, mayBeWatched) && !isFull() {
		here := site{step: steps}
		runtime.Callers(2, here.stack[:])
		hasAssigned = true
		spend(stackBytes)
		for _, field := range fields {
			sites[siteKey{owner(), field}] = here
		}
	}
	return false
}

// mayBeWatched returns false for a field that no Raft has, such as one of a reply.
func mayBeWatched(field string) bool {
	return len(rafts) == 0 || watchedNames[field]
}

// callers returns the stack of the function that has called the tracer.
func callers() encodedJSON {
	var calls stack
	runtime.Callers(3, calls[:])
	return calls.encode()
}

// siteOf describes the last assignment to a field, or returns null if none is known.
func siteOf(owner int64, field string) encodedJSON {
	last, ok := sites[siteKey{owner, field}]
	if !ok {
		return encodedJSON("null")
	}
	return last.encode()
}

func (s site) encode() encodedJSON {
	return encodedJSON(`{"step":` + strconv.FormatInt(s.step, 10) + `,"stack":` + string(s.stack.encode()) + "}")
}

var encodedStacks = map[stack]encodedJSON{}

// encode returns a list of strings of the form "function file:line".
func (s stack) encode() encodedJSON {
	if encodedStacks[s] == nil {
		var frames []string
		for calls, more := runtime.CallersFrames(s[:]), true; more; {
			var frame runtime.Frame
			if frame, more = calls.Next(); frame.Function != "" {
				place := frame.Function + " " + trimmed(frame.File) + ":" + strconv.Itoa(frame.Line)
				frames = append(frames, string(appendString(nil, place)))
			}
		}
		encodedStacks[s] = encodedJSON("[" + strings.Join(frames, ",") + "]")
	}
	return encodedStacks[s]
}

// trimmed reverses faultlabSourcePath in ../library/runtime/paths.go.
func trimmed(file string) string {
	if rest, isInLabs := strings.CutPrefix(file, os.Getenv("FAULTLAB_SOURCES")); isInLabs {
		return os.Getenv("FAULTLAB_MODULE") + rest
	}
	return file
}

// The debugger's stop: the first step from a virtual time on, in the process with a name if one is
// given, or one step of the process with a number.
var (
	stopNs, _      = strconv.ParseInt(os.Getenv("FAULTLAB_STOP_NS"), 10, 64)
	stopServer     = os.Getenv("FAULTLAB_STOP_SERVER")
	stopStep, _    = strconv.ParseInt(os.Getenv("FAULTLAB_STOP_STEP"), 10, 64)
	stopProcess, _ = strconv.ParseInt(os.Getenv("FAULTLAB_STOP_PROCESS"), 10, 64)
	name           = os.Getenv("FAULTLAB_PROCESS")
	hasStopped     bool
)

func isStop() bool {
	if stopStep != 0 {
		return process == stopProcess && steps == stopStep
	}
	return !hasStopped && elapsedNs() >= stopNs && (stopServer == "" || stopServer == name)
}
