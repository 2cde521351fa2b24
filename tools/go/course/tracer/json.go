// Encodes values as JSON by reflection alone. Package encoding/json would call the methods of the
// student's types, which may take locks.

package tracer

import (
	"hash/crc32"
	"reflect"
	"sort"
	"strconv"
	"strings"
)

// encodedJSON is a value that has already been encoded.
type encodedJSON []byte

const maxDepth, maxElements, maxStringBytes = 8, 12, 60

var structFields = map[reflect.Type][]reflect.StructField{}

func fieldsOf(t reflect.Type) []reflect.StructField {
	if structFields[t] == nil {
		for i := 0; i < t.NumField(); i++ {
			structFields[t] = append(structFields[t], t.Field(i))
		}
	}
	return structFields[t]
}

// appendValue encodes what gob would send of a value, so that a command is encoded in the same way
// on all servers. Long strings are cut and get a checksum. Of a long list, only the first elements
// are encoded, and the others are empty strings.
func appendValue(out []byte, value reflect.Value, depth int) []byte {
	switch kind := value.Kind(); {
	case !value.IsValid() || depth > maxDepth:
	case value.CanInt():
		return appendInteger(out, strconv.FormatInt(value.Int(), 10))
	case value.CanUint():
		return appendInteger(out, strconv.FormatUint(value.Uint(), 10))
	case value.CanFloat():
		return appendString(out, strconv.FormatFloat(value.Float(), 'g', -1, 64))
	case kind == reflect.Bool:
		return strconv.AppendBool(out, value.Bool())
	case kind == reflect.String:
		return appendString(out, shortened(value.String()))
	case kind == reflect.Ptr || kind == reflect.Interface:
		return appendValue(out, value.Elem(), depth)
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return appendString(out, strconv.Itoa(value.Len())+" bytes")
	case kind == reflect.Slice || kind == reflect.Array:
		out = append(out, '[')
		for i := 0; i < value.Len(); i++ {
			if out = appendComma(out); i < maxElements {
				out = appendValue(out, value.Index(i), depth+1)
			} else {
				out = append(out, `""`...)
			}
		}
		return append(out, ']')
	case kind == reflect.Map:
		return appendMap(out, value, depth)
	case kind == reflect.Struct:
		out = append(out, '{')
		for i, field := range fieldsOf(value.Type()) {
			if field.IsExported() {
				out = append(appendString(appendComma(out), field.Name), ':')
				out = appendValue(out, value.Field(i), depth+1)
			}
		}
		return append(out, '}')
	}
	return append(out, "null"...)
}

// appendInteger encodes an integer as a string if JavaScript might round it.
func appendInteger(out []byte, digits string) []byte {
	const maxExactDigits = 15
	if len(digits) > maxExactDigits {
		return appendString(out, digits)
	}
	return append(out, digits...)
}

func appendMap(out []byte, value reflect.Value, depth int) []byte {
	var members []string
	for entries := value.MapRange(); entries.Next(); {
		key := appendValue(nil, entries.Key(), depth+1)
		if key[0] != '"' {
			key = appendString(nil, string(key))
		}
		members = append(members, string(appendValue(append(key, ':'), entries.Value(), depth+1)))
	}
	sort.Strings(members)
	if omitted := len(members) - maxElements; omitted > 0 {
		members = append(members[:maxElements], `"…":"`+strconv.Itoa(omitted)+` more"`)
	}
	return append(out, "{"+strings.Join(members, ",")+"}"...)
}

func appendComma(out []byte) []byte {
	if last := out[len(out)-1]; last == '[' || last == '{' {
		return out
	}
	return append(out, ',')
}

func shortened(text string) string {
	if len(text) <= maxStringBytes {
		return text
	}
	checksum := strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(text))), 16)
	return text[:maxStringBytes] + "… (" + strconv.Itoa(len(text)) + " bytes, " + checksum + ")"
}

func appendString(out []byte, text string) []byte {
	const digits = "0123456789abcdef"
	out = append(out, '"')
	for _, character := range []byte(text) {
		if character < ' ' || character == '"' || character == '\\' {
			out = append(out, '\\', 'u', '0', '0', digits[character>>4], digits[character&15])
		} else {
			out = append(out, character)
		}
	}
	return append(out, '"')
}
