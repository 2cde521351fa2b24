// Package codec replaces encoding/gob for the labs. It is an order of magnitude faster, which
// matters because most solutions encode their whole log on every change.
//
// The byte format differs from gob's, but the behavior is meant to be the same, including the
// pitfalls. For example, zero fields are omitted, so decoding into a variable that is not zero
// leaves stale values in it.
//
// A message consists of an 8-byte header, the descriptor of the value's type, and the value. The
// header holds the length of the rest (4 bytes), the length of the descriptor (2 bytes) and a type
// tag (2 bytes, see stream.go).
package codec

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"unsafe"
)

const headerSize = 8

// Warn receives hints about likely mistakes. It is nil unless the run is traced.
var Warn func(message string)

// Append encodes a value, or the value that a pointer points to, and appends the message to b.
// Like gob, it panics if the value is a nil pointer.
func Append(b []byte, value interface{}) (out []byte, err error) {
	defer catchError(&err)
	words := (*interfaceWords)(unsafe.Pointer(&value))
	if words.typ == nil {
		return nil, errors.New("gob: cannot encode nil value")
	}
	info, p := infoOf(value), words.data
	if info.isDirect {
		p = unsafe.Pointer(&words.data)
	}
	if info.elem != nil && *(*unsafe.Pointer)(p) == nil {
		panic("gob: cannot encode nil pointer of type " + info.typ.String())
	}
	for info.elem != nil && *(*unsafe.Pointer)(p) != nil {
		info, p = info.elem, *(*unsafe.Pointer)(p)
	}
	info.checkEncodable()
	start, descriptor := len(b), info.descriptor()
	b = append(append(b, 0, 0, 0, 0, 0, 0, 0, 0), descriptor...)
	b = info.write(b, p)
	binary.LittleEndian.PutUint32(b[start:], uint32(len(b)-start-headerSize))
	binary.LittleEndian.PutUint16(b[start+4:], uint16(len(descriptor)))
	return b, nil
}

// Decode decodes one message into the variable that target points to. It does not retain message.
func Decode(message []byte, target interface{}) (err error) {
	defer catchError(&err)
	if target == nil {
		return nil
	}
	info := infoOf(target).elem
	if info == nil {
		return errors.New("gob: attempt to decode into a non-pointer")
	}
	p := (*interfaceWords)(unsafe.Pointer(&target)).data
	if p == nil {
		return errors.New("gob: DecodeValue of unassignable value")
	}
	descriptor, body := splitMessage(message)
	if string(descriptor) != info.descriptor() {
		return convert(string(descriptor), body, target)
	}
	info.read(body, p)
	return nil
}

func splitMessage(message []byte) (descriptor, body []byte) {
	end := headerSize + int(binary.LittleEndian.Uint16(message[4:]))
	return message[headerSize:end], message[end:]
}

// hasWarnedAboutTarget limits the warning of WarnIfNotZero to one per process, as in the course.
var hasWarnedAboutTarget bool

// WarnIfNotZero prints the warning of the course's labgob if a decoding target has nonzero fields.
func WarnIfNotZero(target interface{}) {
	if Warn == nil || hasWarnedAboutTarget || target == nil {
		return
	}
	if name := findNonZero(reflect.ValueOf(target), "", 3); name != "" {
		hasWarnedAboutTarget = true
		Warn("labgob warning: Decoding into a non-default variable/field " + name + " may not work")
	}
}

// findNonZero returns the name of a nonzero number, string or boolean in v, or "" if there is none.
func findNonZero(v reflect.Value, name string, maxDepth int) string {
	switch kind := v.Kind(); {
	case maxDepth == 0:
	case kind == reflect.Ptr && !v.IsNil():
		return findNonZero(v.Elem(), name, maxDepth-1)
	case kind == reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			field := v.Type().Field(i).Name
			if name != "" {
				field = name + "." + field
			}
			if found := findNonZero(v.Field(i), field, maxDepth-1); found != "" {
				return found
			}
		}
	case isScalar(kind) && !v.IsZero():
		if name == "" {
			return v.Type().Name()
		}
		return name
	}
	return ""
}

// codecError is thrown with panic inside this package, and returned by its exported functions.
type codecError struct{ error }

func fail(format string, args ...interface{}) {
	panic(codecError{fmt.Errorf("gob: "+format, args...)})
}

func catchError(err *error) {
	if thrown := recover(); thrown != nil {
		failure, ok := thrown.(codecError)
		if !ok {
			panic(thrown)
		}
		*err = failure.error
	}
}
