// Package compare compares long byte slices quickly. In WebAssembly, bytes.Equal reads one byte at
// a time, and solutions save their whole log on every change.
package compare

import "unsafe"

type chunk = [16]uint64

const chunkSize = int(unsafe.Sizeof(chunk{}))

// CommonPrefix returns the number of leading bytes that are the same in a and b.
func CommonPrefix(a, b []byte) int {
	n := len(a)
	if len(b) < n {
		n = len(b)
	}
	// The first word of a slice is the address of its data.
	p, q := *(*unsafe.Pointer)(unsafe.Pointer(&a)), *(*unsafe.Pointer)(unsafe.Pointer(&b))
	at := 0
	for ; at+chunkSize <= n; at += chunkSize {
		x, y := (*chunk)(unsafe.Pointer(uintptr(p)+uintptr(at))), (*chunk)(unsafe.Pointer(uintptr(q)+uintptr(at)))
		if (x[0]^y[0])|(x[1]^y[1])|(x[2]^y[2])|(x[3]^y[3])|(x[4]^y[4])|(x[5]^y[5])|(x[6]^y[6])|(x[7]^y[7])|
			(x[8]^y[8])|(x[9]^y[9])|(x[10]^y[10])|(x[11]^y[11])|(x[12]^y[12])|(x[13]^y[13])|(x[14]^y[14])|(x[15]^y[15]) != 0 {
			break
		}
	}
	for at+8 <= n && *(*uint64)(unsafe.Pointer(&a[at])) == *(*uint64)(unsafe.Pointer(&b[at])) {
		at += 8
	}
	for at < n && a[at] == b[at] {
		at++
	}
	return at
}

// Equal is like bytes.Equal.
func Equal(a, b []byte) bool { return len(a) == len(b) && CommonPrefix(a, b) == len(a) }
