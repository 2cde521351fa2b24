package host

import (
	"crypto/rand"
	"encoding/binary"
)

// RandomOffset returns a random number with the given number of bits. It is drawn from the node's
// seeded stream, and does not use the solution's generator. See node-counters.ts.
func RandomOffset(bits uint) uint64 {
	var b [8]byte
	if _, err := rand.Read(b[:]); err != nil {
		panic(err)
	}
	return binary.LittleEndian.Uint64(b[:]) >> (64 - bits)
}
