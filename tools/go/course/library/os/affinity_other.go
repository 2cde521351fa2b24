//go:build !linux

// Only Linux can restrict a thread to a core. See affinity_linux.go.

package os

func faultlabSharedCore() int { return -1 }

func faultlabPin(core int) {}
