package tracer

import "syscall"

// Many Linux systems let a debugger attach only to its own descendants. A process may name another
// process whose descendants may attach to it.
func init() {
	const setPtracer = 0x59616d61
	allowDebugger = func(pid int) { syscall.RawSyscall(syscall.SYS_PRCTL, setPtracer, uintptr(pid), 0) }
}
