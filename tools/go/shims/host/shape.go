package host

import (
	"encoding/json"
	"reflect"
	"unicode"
	"unsafe"

	"6.5840/faultlab/codec"
)

// Field tells the simulator where to find a struct field in this program's memory.
type Field struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	// The field's address. For a field of a slice element, or behind a pointer, it is an offset.
	At uintptr `json:"at"`
	// Via is set if the field is behind pointers. It holds the address of the first pointer, and
	// then the offset of each further pointer in the struct that the previous one points to.
	Via  []uintptr `json:"via,omitempty"`
	Size uintptr   `json:"size"`
	// For a slice: the fields and size of an element, and whether the elements are pointers.
	Entry     []Field `json:"entry,omitempty"`
	EntrySize uintptr `json:"entrySize,omitempty"`
	HasPtrs   bool    `json:"hasPtrs,omitempty"`
}

// Shape returns the layout of a struct and of the registered command types, as JSON.
func Shape(service interface{}) []byte {
	v := reflect.ValueOf(service)
	if v.Kind() != reflect.Ptr || v.Elem().Kind() != reflect.Struct {
		return nil
	}
	types := map[string]uintptr{}
	for name, value := range map[string]interface{}{"int": 0, "string": "", "json": Json("")} {
		types[name] = typeWord(value)
	}
	structs := map[uintptr][]Field{}
	for word, t := range codec.Structs() {
		structs[word] = exported(fieldsOf(t, 0, 2))
		// Describe the pointer type *T with the same fields as T. A leader's log may hold a pointer
		// to a command that its followers receive as a value.
		structs[typeWord(reflect.New(t).Interface())] = structs[word]
	}
	text, err := json.Marshal(map[string]interface{}{
		"fields": fieldsOf(v.Elem().Type(), v.Pointer(), 0), "types": types, "structs": structs,
		"service": v.Elem().Type().Name(),
	})
	if err != nil {
		panic(err)
	}
	return text
}

// exported keeps only the exported fields of a command. Other fields are not sent over the network,
// so their values differ between servers.
func exported(fields []Field) []Field {
	sent := []Field{}
	for _, field := range fields {
		if unicode.IsUpper([]rune(field.Name)[0]) {
			sent = append(sent, field)
		}
	}
	return sent
}

// typeWord returns the first word of an interface value, which identifies its dynamic type.
func typeWord(value interface{}) uintptr { return *(*uintptr)(unsafe.Pointer(&value)) }

func fieldsOf(t reflect.Type, at uintptr, depth int) []Field {
	var fields []Field
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		field := Field{Name: f.Name, At: at + f.Offset, Size: f.Type.Size(), Kind: kindOf(f.Type)}
		switch {
		case field.Kind == "struct" && f.Type.PkgPath() == "sync/atomic":
			if v, ok := f.Type.FieldByName("v"); ok && kindOf(v.Type) == "int" {
				fields = append(fields, Field{Name: f.Name, Kind: "int", At: field.At + v.Offset, Size: v.Type.Size()})
			}
		case field.Kind == "struct" && depth < 2:
			fields = append(fields, within(f, fieldsOf(f.Type, field.At, depth+1))...)
		case f.Type.Kind() == reflect.Ptr && kindOf(f.Type.Elem()) == "lock":
			field.Kind, field.At, field.Via = "lock", 0, []uintptr{field.At}
			field.Size = f.Type.Elem().Size()
			fields = append(fields, field)
		case depth == 0 && isOwn(f.Type, t):
			for _, field := range within(f, fieldsOf(f.Type.Elem(), 0, 1)) {
				field.Via = append([]uintptr{at + f.Offset}, field.Via...)
				fields = append(fields, field)
			}
		case field.Kind == "list":
			entry := f.Type.Elem()
			if field.HasPtrs = entry.Kind() == reflect.Ptr; field.HasPtrs {
				entry = entry.Elem()
			}
			if entry.Kind() == reflect.Struct {
				field.EntrySize = f.Type.Elem().Size()
				field.Entry = fieldsOf(entry, 0, 2)
				fields = append(fields, field)
			}
		case field.Kind != "":
			fields = append(fields, field)
		}
	}
	return fields
}

// within prefixes the names of nested fields, so that `snapshot.term` differs from `term`.
func within(holder reflect.StructField, fields []Field) []Field {
	for i := range fields {
		fields[i].Name = holder.Name + "." + fields[i].Name
	}
	return fields
}

// isOwn reports whether t is a pointer to a struct from the same package as the struct type holder,
// such as a Raft's own log type. It returns false for Persister, which was in the Raft package
// until 2024.
func isOwn(t, holder reflect.Type) bool {
	if t.Kind() != reflect.Ptr || t.Elem().Kind() != reflect.Struct {
		return false
	}
	return t.Elem().PkgPath() == holder.PkgPath() && t.Elem().Name() != "Persister"
}

func kindOf(t reflect.Type) string {
	if name := t.Name(); (name == "Mutex" || name == "RWMutex") && t.PkgPath() != "" {
		return "lock"
	}
	switch t.Kind() {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return "int"
	case reflect.Bool:
		return "bool"
	case reflect.String:
		return "string"
	case reflect.Interface:
		return "any"
	case reflect.Struct:
		return "struct"
	case reflect.Slice:
		return "list"
	}
	return ""
}
