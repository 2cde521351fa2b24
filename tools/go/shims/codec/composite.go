package codec

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"time"
	"unsafe"
)

func offset(p unsafe.Pointer, by uintptr) unsafe.Pointer {
	return unsafe.Pointer(uintptr(p) + by)
}

// initWithGob delegates to encoding/gob, and embeds its message.
func (c *coder) initWithGob(t reflect.Type) {
	mayChange := !isSelfContained(t)
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		if mayChange {
			filling = nil
		}
		var message bytes.Buffer
		if err := gob.NewEncoder(&message).EncodeValue(reflect.NewAt(t, v)); err != nil {
			panic(codecError{err})
		}
		return append(appendUint(b, uint64(message.Len())), message.Bytes()...)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		message, b := readBytes(b)
		if err := gob.NewDecoder(bytes.NewReader(message)).DecodeValue(reflect.NewAt(t, v)); err != nil {
			panic(codecError{err})
		}
		return b
	}
}

// initTime is like initWithGob, but encodes and decodes the zero time only once. Gob needs tens of
// microseconds per value, and some logs have an unused time in every entry.
func (c *coder) initTime(t reflect.Type) {
	c.initWithGob(t)
	write, read := c.write, c.read
	var zero []byte
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		if *(*time.Time)(v) != (time.Time{}) {
			return write(b, v)
		}
		if zero == nil {
			zero = write(nil, v)
		}
		return append(b, zero...)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		if zero != nil && bytes.HasPrefix(b, zero) {
			*(*time.Time)(v) = time.Time{}
			return b[len(zero):]
		}
		return read(b, v)
	}
}

func (c *coder) initBytes(t reflect.Type) {
	c.isOmitted = func(v unsafe.Pointer) bool { return len(*(*[]byte)(v)) == 0 }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		noteSliceRead(t, v)
		content := *(*[]byte)(v)
		return append(appendUint(b, uint64(len(content))), content...)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		content, b := readBytes(b)
		*(*[]byte)(v) = append((*(*[]byte)(v))[:0], content...)
		return b
	}
}

func (c *coder) initSlice(t reflect.Type) {
	elem, size := coderOf(t.Elem()), t.Elem().Size()
	cache := &sliceCache{t: t, elem: elem, size: size}
	c.isOmitted = func(v unsafe.Pointer) bool { return (*reflect.SliceHeader)(v).Len == 0 }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		header := (*reflect.SliceHeader)(v)
		b = appendUint(b, uint64(header.Len))
		if isCaching && !cache.isBusy {
			return cache.write(b, v)
		}
		noteSliceRead(t, v)
		first := *(*unsafe.Pointer)(v)
		for i := 0; i < header.Len; i++ {
			b = elem.write(b, offset(first, uintptr(i)*size))
		}
		return b
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		n, b := readUint(b)
		if n > uint64(len(b)) {
			panic(codecError{errTruncated}) // n elements need at least n bytes of input.
		}
		slice := reflect.NewAt(t, v).Elem()
		if slice.Cap() < int(n) {
			slice.Set(reflect.MakeSlice(t, int(n), int(n)))
		} else {
			slice.SetLen(int(n))
		}
		first := *(*unsafe.Pointer)(v)
		for i := 0; i < int(n); i++ {
			b = elem.read(b, offset(first, uintptr(i)*size))
		}
		return b
	}
}

func (c *coder) initArray(t reflect.Type) {
	elem, size, n := coderOf(t.Elem()), t.Elem().Size(), t.Len()
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		b = appendUint(b, uint64(n))
		for i := 0; i < n; i++ {
			b = elem.write(b, offset(v, uintptr(i)*size))
		}
		return b
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		given, b := readUint(b)
		if given != uint64(n) {
			fail("length mismatch in %v", t)
		}
		for i := 0; i < n; i++ {
			b = elem.read(b, offset(v, uintptr(i)*size))
		}
		return b
	}
}

func (c *coder) initMap(t reflect.Type) {
	key, elem := coderOf(t.Key()), coderOf(t.Elem())
	// As in gob, an empty map is sent and a nil map is omitted.
	c.isOmitted = func(v unsafe.Pointer) bool { return *(*unsafe.Pointer)(v) == nil }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		filling = nil
		m := reflect.NewAt(t, v).Elem()
		b = appendUint(b, uint64(m.Len()))
		k, e := reflect.New(t.Key()), reflect.New(t.Elem())
		for entries := m.MapRange(); entries.Next(); {
			k.Elem().Set(entries.Key())
			e.Elem().Set(entries.Value())
			b = key.write(b, unsafe.Pointer(k.Pointer()))
			b = elem.write(b, unsafe.Pointer(e.Pointer()))
		}
		return b
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		n, b := readUint(b)
		m := reflect.NewAt(t, v).Elem()
		if m.IsNil() {
			m.Set(reflect.MakeMap(t))
		}
		for ; n > 0; n-- {
			k, e := reflect.New(t.Key()), reflect.New(t.Elem())
			b = key.read(b, unsafe.Pointer(k.Pointer()))
			b = elem.read(b, unsafe.Pointer(e.Pointer()))
			m.SetMapIndex(k.Elem(), e.Elem())
		}
		return b
	}
}

// isEncoded reports whether gob sends a struct field.
func isEncoded(f reflect.StructField) bool {
	kind := baseType(f.Type).Kind()
	return f.PkgPath == "" && kind != reflect.Chan && kind != reflect.Func
}

// member is an encoded field of a struct.
type member struct {
	*coder
	at uintptr
}

// initStruct encodes the exported fields that are not zero. Each is preceded by the difference
// between its index and that of the previous encoded field. A 0 ends the struct.
func (c *coder) initStruct(t reflect.Type) {
	var members []member
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		if isEncoded(f) {
			members = append(members, member{coderOf(f.Type), f.Offset})
		} else if f.PkgPath != "" && f.Name != "_" {
			println("labgob error: lower-case field " + f.Name + " of " + t.String() + " is not sent or persisted")
		}
	}
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		skipped := uint64(1)
		for _, m := range members {
			field := offset(v, m.at)
			if m.isInt64 {
				if n := *(*int64)(field); n == 0 {
					skipped++
				} else {
					b = appendInt(appendUint(b, skipped), n)
					skipped = 1
				}
				continue
			}
			if m.isOmitted != nil && m.isOmitted(field) {
				skipped++
				continue
			}
			b = m.write(appendUint(b, skipped), field)
			skipped = 1
		}
		return append(b, 0)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		for i := -1; ; {
			skipped, rest := readUint(b)
			b = rest
			if skipped == 0 {
				return b
			}
			i += int(skipped)
			if i >= len(members) {
				fail("type mismatch in %v", t)
			}
			b = members[i].read(b, offset(v, members[i].at))
		}
	}
}

func (c *coder) initPointer(t reflect.Type) {
	elem := coderOf(t.Elem())
	// Gob follows pointers before it omits zero values, so a pointer to 0 is decoded as nil.
	c.isOmitted = func(v unsafe.Pointer) bool {
		target := *(*unsafe.Pointer)(v)
		if target == nil || elem.isOmitted == nil || !elem.isOmitted(target) {
			return target == nil
		}
		noteRead(t.Elem(), target)
		return true
	}
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		if *(*unsafe.Pointer)(v) == nil {
			fail("encodeReflectValue: nil element")
		}
		noteRead(t.Elem(), *(*unsafe.Pointer)(v))
		return elem.write(b, *(*unsafe.Pointer)(v))
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		if *(*unsafe.Pointer)(v) == nil {
			reflect.NewAt(t, v).Elem().Set(reflect.New(t.Elem()))
		}
		return elem.read(b, *(*unsafe.Pointer)(v))
	}
}
