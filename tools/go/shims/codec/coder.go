package codec

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"time"
	"unsafe"
)

// coder writes and reads the values of one type, given their address.
type coder struct {
	// write appends the value to b. read consumes a value from b and returns the remaining bytes.
	write func(b []byte, p unsafe.Pointer) []byte
	read  func(b []byte, p unsafe.Pointer) []byte
	// isOmitted reports whether a struct field with this value is left out. Nil means never.
	isOmitted func(p unsafe.Pointer) bool
	// isInt64 enables a fast path for the most common type of field.
	isInt64 bool
}

var coders = map[reflect.Type]*coder{}

func coderOf(t reflect.Type) *coder {
	c := coders[t]
	if c == nil {
		c = &coder{}
		coders[t] = c // Stored before it is filled in, because a type may contain itself.
		c.initFor(t)
	}
	return c
}

var (
	timeType            = reflect.TypeOf(time.Time{})
	gobEncoderType      = reflect.TypeOf((*gob.GobEncoder)(nil)).Elem()
	binaryMarshalerType = reflect.TypeOf((*encoding.BinaryMarshaler)(nil)).Elem()
)

// hasOwnEncoding reports whether a type defines its encoding with a method, as time.Time does.
func hasOwnEncoding(t reflect.Type) bool {
	if t.Kind() == reflect.Ptr || t.Kind() == reflect.Interface {
		return false
	}
	pointer := reflect.PtrTo(t)
	return pointer.Implements(gobEncoderType) || pointer.Implements(binaryMarshalerType)
}

func isScalar(kind reflect.Kind) bool {
	return kind >= reflect.Bool && kind <= reflect.Float64 || kind == reflect.String
}

func (c *coder) initFor(t reflect.Type) {
	if t == timeType {
		c.initTime(t)
		return
	}
	if hasOwnEncoding(t) {
		c.initWithGob(t)
		return
	}
	switch t.Kind() {
	case reflect.Bool:
		c.initBool()
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		c.initInt(t)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		c.initUint(t)
	case reflect.Float32, reflect.Float64:
		c.initFloat(t)
	case reflect.String:
		c.initString()
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			c.initBytes(t)
		} else {
			c.initSlice(t)
		}
	case reflect.Array:
		c.initArray(t)
	case reflect.Map:
		c.initMap(t)
	case reflect.Struct:
		c.initStruct(t)
	case reflect.Ptr:
		c.initPointer(t)
	case reflect.Interface:
		c.initInterface(t)
	default:
		// Gob encodes complex numbers, and returns an error for channels and functions.
		c.initWithGob(t)
	}
}
