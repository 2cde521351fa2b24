package host

import (
	"crypto/rand"
	"encoding/binary"
)

// RandomOffset returns a random number with the given number of bits. It comes from the simulator's
// seeded generator for this node, so it does not affect the solution's own random numbers.
// node-counters.ts uses it to give each process different ids.
func RandomOffset(bits uint) uint64 {
	var b [8]byte
	if _, err := rand.Read(b[:]); err != nil {
		panic(err)
	}
	return binary.LittleEndian.Uint64(b[:]) >> (64 - bits)
}
