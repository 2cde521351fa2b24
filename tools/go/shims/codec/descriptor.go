package codec

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strconv"
	"strings"
	"unsafe"
)

// A descriptor is a string that describes the structure of a type. Each message carries one,
// because the receiver may decode it into a type with different fields.

// The descriptors of types that have no elements or fields.
const (
	codeBool      = 'b'
	codeInt       = 'i'
	codeUint      = 'u'
	codeFloat     = 'f'
	codeString    = 's'
	codeBytes     = 'y'
	codeInterface = 'a'
	codeOpaque    = 'o'
	codeRecursive = 'r'
)

func describe(t reflect.Type, enclosing map[reflect.Type]bool) string {
	if enclosing[t] {
		return string(codeRecursive)
	}
	enclosing[t] = true
	defer delete(enclosing, t)
	switch kind := t.Kind(); {
	case kind == reflect.Ptr:
		return describe(t.Elem(), enclosing)
	case kind == reflect.Interface:
		return string(codeInterface)
	case hasOwnEncoding(t):
		return string(codeOpaque)
	case kind == reflect.Struct:
		descriptor := "{"
		for i := 0; i < t.NumField(); i++ {
			if f := t.Field(i); isEncoded(f) {
				descriptor += f.Name + " " + describe(f.Type, enclosing)
			}
		}
		return descriptor + "}"
	case kind == reflect.Map:
		return "M" + describe(t.Key(), enclosing) + describe(t.Elem(), enclosing)
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return string(codeBytes)
	case kind == reflect.Slice:
		return "L" + describe(t.Elem(), enclosing)
	case kind == reflect.Array:
		return "A" + strconv.Itoa(t.Len()) + " " + describe(t.Elem(), enclosing)
	case kind >= reflect.Int && kind <= reflect.Int64:
		return string(codeInt)
	case kind >= reflect.Uint && kind <= reflect.Uintptr:
		return string(codeUint)
	case kind == reflect.Float32 || kind == reflect.Float64:
		return string(codeFloat)
	case kind == reflect.Bool:
		return string(codeBool)
	}
	return string(codeString)
}

// opaque holds the raw bytes of a value that encodes itself, such as a time.Time. It is used when a
// message is converted and the value's real type is not known.
type opaque string

func (o opaque) GobEncode() ([]byte, error)   { return []byte(o), nil }
func (o *opaque) GobDecode(data []byte) error { *o = opaque(data); return nil }

// parseDescriptor creates a type from the descriptor at the start of the string.
func parseDescriptor(descriptor string) (t reflect.Type, rest string) {
	kind, rest := descriptor[0], descriptor[1:]
	switch kind {
	case '{':
		var fields []reflect.StructField
		for rest[0] != '}' {
			end := strings.IndexByte(rest, ' ')
			f := reflect.StructField{Name: rest[:end]}
			f.Type, rest = parseDescriptor(rest[end+1:])
			fields = append(fields, f)
		}
		return reflect.StructOf(fields), rest[1:]
	case 'M':
		key, rest := parseDescriptor(rest)
		elem, rest := parseDescriptor(rest)
		return reflect.MapOf(key, elem), rest
	case 'L':
		elem, rest := parseDescriptor(rest)
		return reflect.SliceOf(elem), rest
	case 'A':
		end := strings.IndexByte(rest, ' ')
		n, _ := strconv.Atoi(rest[:end])
		elem, rest := parseDescriptor(rest[end+1:])
		return reflect.ArrayOf(n, elem), rest
	case codeBool:
		return reflect.TypeOf(false), rest
	case codeInt:
		return reflect.TypeOf(int64(0)), rest
	case codeUint:
		return reflect.TypeOf(uint64(0)), rest
	case codeFloat:
		return reflect.TypeOf(float64(0)), rest
	case codeString:
		return reflect.TypeOf(""), rest
	case codeBytes:
		return reflect.TypeOf([]byte(nil)), rest
	case codeInterface:
		return reflect.TypeOf((*interface{})(nil)).Elem(), rest
	case codeOpaque:
		return reflect.TypeOf(opaque("")), rest
	}
	fail("cannot decode a recursive type into a different type, or the data is corrupted")
	return nil, ""
}

// convert decodes a message into a type with a different descriptor. It passes the value through
// encoding/gob, which matches the fields by name and reports incompatible types.
func convert(descriptor string, b []byte, value interface{}) error {
	t, _ := parseDescriptor(descriptor)
	sent := reflect.New(t)
	coderOf(t).read(b, unsafe.Pointer(sent.Pointer()))
	var message bytes.Buffer
	if err := gob.NewEncoder(&message).EncodeValue(sent); err != nil {
		return err
	}
	return gob.NewDecoder(&message).Decode(value)
}
