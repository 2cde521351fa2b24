// Formats values by reflection alone. Package fmt would call their String methods.

package recorder

import (
	"hash/crc32"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"
)

const (
	// The text of a struct is cut after the field that passes this many bytes.
	maxWidth       = 110
	maxStringBytes = 60
	maxDepth       = 4
	maxMapEntries  = 3
	// A longer list shows only its last elements, because a log changes at its end.
	maxNumbers, maxOtherElements = 12, 2
)

// valueNames has the names of the constants that a field can have, by struct type and field.
var valueNames = map[[2]string]map[int64]string{}

// NameValues makes the recorder show the values of an integer field by their names.
func NameValues(structType, field string, names map[int64]string) {
	valueNames[[2]string{structType, field}] = names
}

// appendText formats a value. The result contains no tab and no line break.
func appendText(out []byte, value reflect.Value, depth int) []byte {
	if !value.IsValid() {
		return append(out, "nil"...)
	}
	switch t, kind := value.Type(), value.Kind(); {
	case t == reflect.TypeOf(time.Duration(0)):
		return append(out, time.Duration(value.Int()).Round(time.Microsecond).String()...)
	case t == reflect.TypeOf(time.Time{}):
		// Interface panics for an unexported field.
		if value.CanInterface() {
			return value.Interface().(time.Time).UTC().AppendFormat(out, "15:04:05.000000")
		}
	case value.CanInt():
		return strconv.AppendInt(out, value.Int(), 10)
	case value.CanUint():
		return strconv.AppendUint(out, value.Uint(), 10)
	case value.CanFloat():
		return strconv.AppendFloat(out, value.Float(), 'g', -1, 64)
	case kind == reflect.Bool:
		return strconv.AppendBool(out, value.Bool())
	case kind == reflect.String:
		return appendString(out, value.String())
	case kind == reflect.Ptr || kind == reflect.Interface:
		// Stop at a pointer to a pointer or an interface, which may point to itself.
		if to := value.Elem().Kind(); kind == reflect.Interface || to != reflect.Ptr && to != reflect.Interface {
			return appendText(out, value.Elem(), depth)
		}
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return appendBytes(out, value.Bytes())
	case kind == reflect.Slice || kind == reflect.Array:
		return appendList(out, value, depth)
	case kind == reflect.Map && !value.IsNil():
		return appendMap(out, value, depth)
	case kind == reflect.Struct:
		return appendStruct(out, value, depth)
	case (kind == reflect.Map || kind == reflect.Chan || kind == reflect.Func) && value.IsNil():
		return append(out, "nil"...)
	}
	return append(out, value.Kind().String()+" {…}"...)
}

// kindOf returns a ValueKind of framework/definitions/recording/recording.ts, or "" for a value without parts.
func kindOf(value reflect.Value) string {
	if value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	switch value.Kind() {
	case reflect.String:
		if text := value.String(); strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
			return "encoded"
		}
	case reflect.Slice, reflect.Array:
		if value.Type().Elem().Kind() == reflect.Uint8 && value.Len() > 0 {
			return "encoded"
		}
		return "list"
	case reflect.Struct:
		if layout := layoutOf(value.Type()); layout.isMachinery {
			return "opaque"
		} else if !layout.isAtomic && value.Type() != reflect.TypeOf(time.Time{}) {
			return "object"
		}
	case reflect.Map:
		return "object"
	case reflect.Chan, reflect.Func, reflect.Ptr:
		if !value.IsNil() {
			return "opaque"
		}
	}
	return ""
}

// appendBytes adds a checksum, by which saved state and snapshots are followed to other processes.
func appendBytes(out, data []byte) []byte {
	out = append(out, "["+strconv.Itoa(len(data))+" bytes"...)
	if len(data) > 0 {
		out = strconv.AppendUint(append(out, " #"...), uint64(crc32.ChecksumIEEE(data)), 36)
	}
	return append(out, ']')
}

// appendString shortens a long string. It keeps the end and the length, because those differ when
// the string grows.
func appendString(out []byte, text string) []byte {
	if len(text) <= maxStringBytes {
		return strconv.AppendQuote(out, text)
	}
	end := "…" + text[len(text)-maxStringBytes:]
	out = strconv.AppendQuote(out, strings.ToValidUTF8(end, ""))
	return append(out, " ("+strconv.Itoa(len(text))+" bytes)"...)
}

func appendList(out []byte, list reflect.Value, depth int) []byte {
	length, shown := list.Len(), maxOtherElements
	if length > 0 && (list.Index(0).CanInt() || list.Index(0).Kind() == reflect.Bool) {
		shown = maxNumbers
	}
	if depth >= maxDepth {
		shown = 0
	}
	out = append(out, '[')
	if length > shown {
		out = append(out, "…"+strconv.Itoa(length-shown)+" more"...)
	}
	for i := max(0, length-shown); i < length; i++ {
		if i > 0 {
			out = append(out, ", "...)
		}
		out = appendText(out, list.Index(i), depth+1)
	}
	return append(out, ']')
}

func appendMap(out []byte, value reflect.Value, depth int) []byte {
	if value.Len() > maxMapEntries || value.Len() > 0 && depth >= maxDepth {
		return append(out, "map[…"+strconv.Itoa(value.Len())+" entries]"...)
	}
	var entries []string
	for entry := value.MapRange(); entry.Next(); {
		key := append(appendText(nil, entry.Key(), depth+1), ": "...)
		entries = append(entries, string(appendText(key, entry.Value(), depth+1)))
	}
	sort.Strings(entries)
	return append(out, "map["+strings.Join(entries, ", ")+"]"...)
}

func appendStruct(out []byte, value reflect.Value, depth int) []byte {
	t := value.Type()
	layout := layoutOf(t)
	if layout.isAtomic && t.Name() == "Bool" {
		return strconv.AppendBool(out, !value.FieldByName("v").IsZero())
	} else if layout.isAtomic {
		return appendText(out, value.FieldByName("v"), depth+1)
	}
	// Timers, buffers, encoders and objects with a lock are machinery, and their fields say little.
	if depth >= maxDepth || layout.isMachinery {
		return append(out, strings.TrimSpace(t.Name()+" {…}")...)
	}
	start := len(out)
	out = append(out, '{')
	for i, name := range layout.names {
		if i > 0 {
			out = append(out, ", "...)
		}
		if len(out)-start > maxWidth {
			return append(out, "…}"...)
		}
		field := value.Field(i)
		out = append(append(out, name...), ": "...)
		if constant := constantName(layout.constants[i], field); constant != "" {
			out = append(out, constant...)
		} else {
			out = appendText(out, field, depth+1)
		}
	}
	return append(out, '}')
}

func constantName(names map[int64]string, value reflect.Value) string {
	if value.CanInt() {
		return names[value.Int()]
	} else if value.CanUint() {
		return names[int64(value.Uint())]
	}
	return ""
}

func isMachinery(t reflect.Type) bool {
	switch t.Name() {
	case "Timer", "Ticker", "Buffer", "Reader", "Cond", "Mutex", "RWMutex", "WaitGroup", "File",
		"Encoder", "Decoder", "LabEncoder", "LabDecoder", "ClientEnd", "Clnt", "Persister":
		return true
	}
	return false
}

// structLayout holds the facts about a struct type that are slow to look up by reflection.
type structLayout struct {
	names                 []string
	constants             []map[int64]string
	isAtomic, isMachinery bool
}

var layouts = map[reflect.Type]*structLayout{}

func layoutOf(t reflect.Type) *structLayout {
	if known := layouts[t]; known != nil {
		return known
	}
	layout := &structLayout{isAtomic: t.PkgPath() == "sync/atomic", isMachinery: isMachinery(t)}
	for i := 0; i < t.NumField(); i++ {
		field := t.Field(i)
		layout.names = append(layout.names, field.Name)
		layout.constants = append(layout.constants, valueNames[[2]string{t.String(), field.Name}])
		layout.isMachinery = layout.isMachinery || strings.HasSuffix(field.Type.Name(), "Mutex")
	}
	layouts[t] = layout
	return layout
}
