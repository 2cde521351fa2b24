package codec

import (
	"errors"
	"math"
	"reflect"
	"unsafe"
)

var errTruncated = errors.New("gob: the data ends too early")

func (c *coder) initBool() {
	c.isOmitted = func(v unsafe.Pointer) bool { return !*(*bool)(v) }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		if *(*bool)(v) {
			return append(b, 1)
		}
		return append(b, 0)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		n, b := readUint(b)
		*(*bool)(v) = n != 0
		return b
	}
}

func (c *coder) initString() {
	c.isOmitted = func(v unsafe.Pointer) bool { return *(*string)(v) == "" }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		s := *(*string)(v)
		return append(appendUint(b, uint64(len(s))), s...)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		s, b := readBytes(b)
		*(*string)(v) = string(s)
		return b
	}
}

func (c *coder) initInt(t reflect.Type) {
	get := map[uintptr]func(v unsafe.Pointer) int64{
		1: func(v unsafe.Pointer) int64 { return int64(*(*int8)(v)) },
		2: func(v unsafe.Pointer) int64 { return int64(*(*int16)(v)) },
		4: func(v unsafe.Pointer) int64 { return int64(*(*int32)(v)) },
		8: func(v unsafe.Pointer) int64 { return *(*int64)(v) },
	}[t.Size()]
	c.isInt64 = t.Size() == 8
	c.isOmitted = func(v unsafe.Pointer) bool { return get(v) == 0 }
	c.write = func(b []byte, v unsafe.Pointer) []byte { return appendInt(b, get(v)) }
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		u, b := readUint(b)
		n := int64(u>>1) ^ -int64(u&1)
		storeInt(t.Size(), v, uint64(n))
		if get(v) != n {
			fail("value for %v is out of range", t)
		}
		return b
	}
}

func (c *coder) initUint(t reflect.Type) {
	get := map[uintptr]func(v unsafe.Pointer) uint64{
		1: func(v unsafe.Pointer) uint64 { return uint64(*(*uint8)(v)) },
		2: func(v unsafe.Pointer) uint64 { return uint64(*(*uint16)(v)) },
		4: func(v unsafe.Pointer) uint64 { return uint64(*(*uint32)(v)) },
		8: func(v unsafe.Pointer) uint64 { return *(*uint64)(v) },
	}[t.Size()]
	c.isOmitted = func(v unsafe.Pointer) bool { return get(v) == 0 }
	c.write = func(b []byte, v unsafe.Pointer) []byte { return appendUint(b, get(v)) }
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		n, b := readUint(b)
		storeInt(t.Size(), v, n)
		if get(v) != n {
			fail("value for %v is out of range", t)
		}
		return b
	}
}

// storeInt stores the low bytes of bits in a signed or unsigned integer of the given size.
func storeInt(size uintptr, v unsafe.Pointer, bits uint64) {
	switch size {
	case 1:
		*(*uint8)(v) = uint8(bits)
	case 2:
		*(*uint16)(v) = uint16(bits)
	case 4:
		*(*uint32)(v) = uint32(bits)
	default:
		*(*uint64)(v) = bits
	}
}

func (c *coder) initFloat(t reflect.Type) {
	get := func(v unsafe.Pointer) float64 {
		if t.Size() == 4 {
			return float64(*(*float32)(v))
		}
		return *(*float64)(v)
	}
	c.isOmitted = func(v unsafe.Pointer) bool { return get(v) == 0 }
	c.write = func(b []byte, v unsafe.Pointer) []byte { return appendUint(b, math.Float64bits(get(v))) }
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		n, b := readUint(b)
		if t.Size() == 4 {
			*(*float32)(v) = float32(math.Float64frombits(n))
		} else {
			*(*float64)(v) = math.Float64frombits(n)
		}
		return b
	}
}

func appendInt(b []byte, n int64) []byte { return appendUint(b, uint64(n)<<1^uint64(n>>63)) }

func appendUint(b []byte, n uint64) []byte {
	for n >= 0x80 {
		b = append(b, byte(n)|0x80)
		n >>= 7
	}
	return append(b, byte(n))
}

func readUint(b []byte) (uint64, []byte) {
	var n uint64
	for i, shift := 0, uint(0); i < len(b); i, shift = i+1, shift+7 {
		n |= uint64(b[i]&0x7f) << shift
		if b[i] < 0x80 {
			return n, b[i+1:]
		}
	}
	panic(codecError{errTruncated})
}

// readBytes reads a length and that many bytes. It returns those bytes and the remaining ones.
func readBytes(b []byte) ([]byte, []byte) {
	n, b := readUint(b)
	if n > uint64(len(b)) {
		panic(codecError{errTruncated})
	}
	return b[:n], b[n:]
}
