package host

import (
	"encoding/binary"

	"6.5840/faultlab/compare"
)

// Solutions persist their whole log on every change, and the log grows long. Only the changed
// blocks are sent to the simulated disk, as a record. A record holds the length of the new state,
// then the length, offset and bytes of each changed range, then a 0.

// Raft's state is saved in full, and not as another patch, once the stored patches exceed the size
// of the state by more than 1/wasteDivisor of that size.
const wasteDivisor = 16

const block = 16

func patch(old, state []byte) []byte {
	record := binary.AppendUvarint(nil, uint64(len(state)))
	for at := 0; at < len(state); at += block {
		if at < len(old) {
			at += compare.CommonPrefix(old[at:], state[at:]) / block * block
		}
		from := at
		for at < len(state) && !isSameBlock(old, state, at) {
			at += block
		}
		if at == from {
			continue
		}
		to := at
		if to > len(state) {
			to = len(state)
		}
		record = binary.AppendUvarint(record, uint64(to-from))
		record = append(binary.AppendUvarint(record, uint64(from)), state[from:to]...)
	}
	return append(record, 0)
}

func isSameBlock(old, state []byte, at int) bool {
	if at+block > len(old) || at+block > len(state) {
		return false
	}
	a, b := old[at:at+block], state[at:at+block]
	return binary.LittleEndian.Uint64(a) == binary.LittleEndian.Uint64(b) &&
		binary.LittleEndian.Uint64(a[8:]) == binary.LittleEndian.Uint64(b[8:])
}

// patched applies the first record to old. It returns the new state and the remaining records.
func patched(old, records []byte) (state, rest []byte) {
	next := func() int {
		n, size := binary.Uvarint(records)
		records = records[size:]
		return int(n)
	}
	state = make([]byte, next())
	copy(state, old)
	for n := next(); n > 0; n = next() {
		at := next()
		copy(state[at:at+n], records)
		records = records[n:]
	}
	return state, records
}
