package locks

import (
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"6.5840/faultlab/host"
)

// Third-party modules are compiled unchanged, so they use package sync instead of this package. To
// switch goroutines at their locks too, the build patches sync to call FaultlabReleased after each
// release of a lock. Releases in the standard library are ignored, because a print must not change
// the order of goroutines.

func init() { sync.FaultlabReleased = released }

// isDependency caches for each call site whether it belongs to a third-party module.
var isDependency map[uintptr]bool

func released() {
	if !host.IsSwitching() {
		return
	}
	if isDependency == nil {
		if build, ok := debug.ReadBuildInfo(); ok && len(build.Deps) == 0 {
			sync.FaultlabReleased = nil
			return
		}
		isDependency = map[uintptr]bool{}
	}
	// Skip runtime.Callers, this function, and the method of package sync.
	var caller [1]uintptr
	runtime.Callers(3, caller[:])
	is, isKnown := isDependency[caller[0]]
	if !isKnown {
		frame, _ := runtime.CallersFrames([]uintptr{caller[0]}).Next()
		// With -trimpath, only the file names of other modules contain a version, as in "a/b@v1.2.3/c.go".
		is = strings.Contains(frame.File, "@v")
		isDependency[caller[0]] = is
	}
	if is {
		switchGoroutines()
	}
}
