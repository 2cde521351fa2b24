package codec

import (
	"encoding/gob"
	"reflect"
	"strconv"
	"unsafe"
)

// registered is a type that may stand in an interface.
type registered struct {
	*plan
	t    reflect.Type
	name string
	// The word for its type in an interface, and whether the other word is the value itself, as it is
	// with pointers, rather than its address.
	word     unsafe.Pointer
	isDirect bool
}

// dynamicValue is how an interface without methods lies in memory.
type dynamicValue struct{ t, data unsafe.Pointer }

var (
	byName = map[string]*registered{}
	byType = map[unsafe.Pointer]*registered{}
	// By the type that pointers lead to: who has registered one of them may send the other.
	byBase = map[reflect.Type]*registered{}
)

func init() {
	for _, value := range []interface{}{
		int(0), int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0), uint16(0), uint32(0), uint64(0),
		float32(0), float64(0), false, "", []byte(nil), []int(nil), []string(nil),
	} {
		add(reflect.TypeOf(value).String(), reflect.TypeOf(value))
	}
}

// Register is gob's: values of this type may travel in interfaces.
func Register(value interface{}) {
	gob.Register(value)
	t := reflect.TypeOf(value)
	name := t.String()
	if named := base(t); named.PkgPath() != "" {
		name = named.PkgPath() + "." + named.Name()
		if t.Kind() == reflect.Ptr {
			name = "*" + name
		}
	}
	add(name, t)
}

// RegisterName is Register under another name.
func RegisterName(name string, value interface{}) {
	gob.RegisterName(name, value)
	add(name, reflect.TypeOf(value))
}

// Learn is for a type that gob has been told of.
func Learn(name string, value interface{}) { add(name, reflect.TypeOf(value)) }

func base(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return t
}

// Structs are those among the registered types that an interface leads to, by the word for them.
func Structs() map[uintptr]reflect.Type {
	structs := map[uintptr]reflect.Type{}
	for word, r := range byType {
		if r.t.Kind() == reflect.Struct && !r.isDirect {
			structs[uintptr(word)] = r.t
		}
	}
	return structs
}

func add(name string, t reflect.Type) {
	zero := reflect.Zero(t).Interface()
	value := (*dynamicValue)(unsafe.Pointer(&zero))
	r := &registered{planOf(t), t, name, value.t, value.data == nil}
	byName[name], byType[value.t], byBase[base(t)] = r, r, r
}

// dynamic: the name of a type, and a value of it; no name stands for nil.
func (p *plan) dynamic(t reflect.Type) {
	hasMethods := t.NumMethod() > 0
	var r *registered // that of the last value: the next one is mostly of the same type
	p.empty = func(v unsafe.Pointer) bool { return *(*unsafe.Pointer)(v) == nil }
	p.write = func(b []byte, v unsafe.Pointer) []byte {
		if *(*unsafe.Pointer)(v) == nil {
			return append(b, 0)
		}
		value := (*dynamicValue)(v)
		if hasMethods {
			command := reflect.NewAt(t, v).Elem().Elem().Interface()
			value = (*dynamicValue)(unsafe.Pointer(&command))
		}
		if r == nil || r.word != value.t {
			r = byType[value.t]
		}
		if r == nil {
			other := alike(*(*interface{})(unsafe.Pointer(value)))
			value = (*dynamicValue)(unsafe.Pointer(&other))
			r = byType[value.t]
		}
		if !r.isFixed {
			hasLoose = true
		}
		b = append(number(b, uint64(len(r.name))), r.name...)
		if r.isDirect {
			return r.write(b, unsafe.Pointer(&value.data))
		}
		return r.write(b, value.data)
	}
	p.read = func(b []byte, v unsafe.Pointer) []byte {
		name, b := counted(b)
		if len(name) == 0 {
			reflect.NewAt(t, v).Elem().Set(reflect.Zero(t))
			return b
		}
		r := byName[string(name)]
		if r == nil {
			fail("name not registered for interface: %v", strconv.Quote(string(name)))
		}
		value := reflect.New(r.t)
		data := unsafe.Pointer(value.Pointer())
		b = r.read(b, data)
		if hasMethods {
			if !r.t.AssignableTo(t) {
				fail("%v is not assignable to type %v", r.t, t)
			}
			reflect.NewAt(t, v).Elem().Set(value.Elem())
			return b
		}
		if r.isDirect {
			data = *(*unsafe.Pointer)(data)
		}
		*(*dynamicValue)(v) = dynamicValue{r.word, data}
		return b
	}
}

// alike is the same value as the type that was registered: a pointer to it, or what it points to.
func alike(value interface{}) interface{} {
	r := byBase[base(reflect.TypeOf(value))]
	if r == nil {
		fail("type not registered for interface: %T", value)
	}
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Ptr {
		v = v.Elem()
	} else {
		pointer := reflect.New(v.Type())
		pointer.Elem().Set(v)
		v = pointer
	}
	if v.Type() != r.t {
		fail("type not registered for interface: %T", value)
	}
	return v.Interface()
}
