package host

import (
	"runtime"
	"strconv"
	"strings"
)

// modulePrefix starts the path of every file in the solution's module. The build replaces it with
// the module's real name.
const modulePrefix = "6.5840/"

// shimFolders are the folders of the module whose code is Faultlab's.
var shimFolders = []string{"faultlab/", "labrpc/", "labgob/", "tester1/", "kvtest1/", "raft/persister"}

// Place returns the file and line of the solution's innermost function on the current stack.
func Place() string {
	callers := make([]uintptr, 32)
	return placeIn(callers[:runtime.Callers(2, callers)])
}

// Function returns the name of the function that Place is in, such as Raft.AppendEntries.
func Function() string {
	callers := make([]uintptr, 32)
	frame, _ := solutionFrame(callers[:runtime.Callers(2, callers)])
	name := frame.Function[strings.LastIndexByte(frame.Function, '/')+1:]
	name = name[strings.IndexByte(name, '.')+1:]
	return strings.ReplaceAll(strings.ReplaceAll(name, "(*", ""), ")", "")
}

// IsInSolution reports whether one of the solution's functions is on the current stack.
func IsInSolution() bool {
	callers := make([]uintptr, 256)
	_, found := solutionFrame(callers[:runtime.Callers(2, callers)])
	return found
}

func placeIn(callers []uintptr) string {
	frame, _ := solutionFrame(callers)
	return strings.TrimPrefix(frame.File, modulePrefix) + ":" + strconv.Itoa(frame.Line)
}

// solutionFrame returns the innermost stack frame in the student's code and true, or else the
// outermost frame and false. It skips a helper that only wraps a lock in favor of the helper's
// caller, because the helper's line is the same for every use of the lock.
func solutionFrame(callers []uintptr) (runtime.Frame, bool) {
	frames := runtime.CallersFrames(callers)
	var helper *runtime.Frame
	for {
		frame, more := frames.Next()
		if isSolutionFile(frame.File) {
			if !isLockHelper(frame.Function) {
				return frame, true
			}
			helper = &frame
		}
		if !more && helper != nil {
			return *helper, true
		}
		if !more {
			return frame, false
		}
	}
}

// isLockHelper reports whether a function has a name such as raft.(*Raft).unlock.
func isLockHelper(function string) bool {
	switch strings.ToLower(function[strings.LastIndexByte(function, '.')+1:]) {
	case "lock", "unlock", "rlock", "runlock":
		return true
	}
	return false
}

func isSolutionFile(file string) bool {
	for _, folder := range shimFolders {
		if strings.HasPrefix(file, modulePrefix+folder) {
			return false
		}
	}
	return strings.HasPrefix(file, modulePrefix)
}

// WorkerReturn is the place at which lab 1's function Worker has returned.
var WorkerReturn string

// WorkerReturns is deferred by Worker, so its caller's line is that of the return statement.
func WorkerReturns() {
	WorkerReturn = Place()
}
