package codec

import (
	"encoding/gob"
	"reflect"
	"unsafe"
)

// registration is a type whose values may be stored in an encoded interface.
type registration struct {
	*typeInfo
	name string
	// word is the first word of an interface that holds this type.
	word unsafe.Pointer
}

var (
	byName = map[string]*registration{}
	byWord = map[unsafe.Pointer]*registration{}
	// byBaseType maps a type, with any pointers removed, to its registration. Registering T
	// therefore allows sending *T, and the reverse.
	byBaseType = map[reflect.Type]*registration{}
)

// Package host sets these hooks, so that the codec also accepts types that were registered with
// encoding/gob or in another process.
var (
	// OnRegister is called for each type that the program registers.
	OnRegister = func(name string, t reflect.Type) {}
	// EachGobType visits the types that are registered with encoding/gob, including its basic types.
	EachGobType = func(visit func(name string, t reflect.Type)) {}
	// EachSharedType visits the types that any process of the run has registered.
	EachSharedType = func(visit func(name string, t reflect.Type)) {}
)

func init() {
	// Register the most common command types now. EachGobType provides the other basic types on
	// demand.
	add("int", reflect.TypeOf(0))
	add("string", reflect.TypeOf(""))
}

// Register allows values of this type to be encoded inside interfaces, like gob.Register.
func Register(value interface{}) {
	gob.Register(value)
	t := reflect.TypeOf(value)
	name := t.String()
	if t.PkgPath() != "" {
		name = t.PkgPath() + "." + t.Name()
	}
	add(name, t)
	OnRegister(name, t)
}

// RegisterName is like Register, but uses the given name in messages.
func RegisterName(name string, value interface{}) {
	gob.RegisterName(name, value)
	add(name, reflect.TypeOf(value))
	OnRegister(name, reflect.TypeOf(value))
}

// Structs returns the registered struct types whose values an interface holds through a pointer.
// The key is the address of the type's descriptor, which is the first word of such an interface.
func Structs() map[uintptr]reflect.Type {
	structs := map[uintptr]reflect.Type{}
	for word, r := range byWord {
		if r.typ.Kind() == reflect.Struct && !r.isDirect {
			structs[uintptr(word)] = r.typ
		}
	}
	return structs
}

func add(name string, t reflect.Type) *registration {
	r := &registration{infoOfType(t), name, zeroWords(t).typ}
	byName[name], byWord[r.word], byBaseType[baseType(t)] = r, r, r
	return r
}

func baseType(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return t
}

func registrationOfName(name []byte) *registration {
	r := byName[string(name)]
	if r == nil {
		r = adopt(func(other string, _ reflect.Type) bool { return other == string(name) })
	}
	if r == nil {
		fail("name not registered for interface: %q", name)
	}
	return r
}

func registrationOfType(t reflect.Type) *registration {
	base := baseType(t)
	r := byBaseType[base]
	if r == nil {
		r = adopt(func(_ string, other reflect.Type) bool { return baseType(other) == base })
	}
	if r == nil {
		fail("type not registered for interface: %v", base)
	}
	return r
}

// adopt registers a matching type that gob or another process knows. It returns nil if none does.
func adopt(matches func(name string, t reflect.Type) bool) *registration {
	var r *registration
	visit := func(name string, t reflect.Type) {
		if r == nil && matches(name, t) {
			r = add(name, t)
		}
	}
	if EachGobType(visit); r != nil {
		return r
	}
	if EachSharedType(visit); r != nil && Warn != nil {
		Warn("type " + r.typ.String() + " is not registered in this process yet. This works only " +
			"because the course's tests run in one process. Call labgob.Register in an init function.")
	}
	return r
}
