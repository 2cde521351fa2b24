package codec

import (
	"reflect"
	"unsafe"
)

// interfaceWords is the memory layout of an interface without methods.
type interfaceWords struct{ typ, data unsafe.Pointer }

// initInterface encodes the registered name of the content's type, followed by the content. An
// empty name means nil.
func (c *coder) initInterface(t reflect.Type) {
	hasMethods := t.NumMethod() > 0
	var last *registration // Consecutive values usually have the same type.
	c.isOmitted = func(v unsafe.Pointer) bool { return *(*unsafe.Pointer)(v) == nil }
	c.write = func(b []byte, v unsafe.Pointer) []byte {
		if *(*unsafe.Pointer)(v) == nil {
			return append(b, 0)
		}
		value := (*interfaceWords)(v)
		if hasMethods {
			content := reflect.NewAt(t, v).Elem().Elem().Interface()
			value = (*interfaceWords)(unsafe.Pointer(&content))
		}
		r := last
		if r == nil || r.word != value.typ {
			r = byWord[value.typ]
		}
		if r == nil {
			other := asRegisteredType(*(*interface{})(unsafe.Pointer(value)))
			value = (*interfaceWords)(unsafe.Pointer(&other))
			r = byWord[value.typ]
		}
		last = r
		r.checkEncodable()
		b = append(appendUint(b, uint64(len(r.name))), r.name...)
		if r.isDirect {
			return r.write(b, unsafe.Pointer(&value.data))
		}
		return r.write(b, value.data)
	}
	c.read = func(b []byte, v unsafe.Pointer) []byte {
		name, b := readBytes(b)
		if len(name) == 0 {
			reflect.NewAt(t, v).Elem().Set(reflect.Zero(t))
			return b
		}
		r := registrationOfName(name)
		value := reflect.New(r.typ)
		data := unsafe.Pointer(value.Pointer())
		b = r.read(b, data)
		if hasMethods {
			if !r.typ.AssignableTo(t) {
				fail("%v is not assignable to type %v", r.typ, t)
			}
			reflect.NewAt(t, v).Elem().Set(value.Elem())
			return b
		}
		if r.isDirect {
			data = *(*unsafe.Pointer)(data)
		}
		*(*interfaceWords)(v) = interfaceWords{r.word, data}
		return b
	}
}

// asRegisteredType converts between T and *T if only the other of the two is registered.
func asRegisteredType(value interface{}) interface{} {
	v := reflect.ValueOf(value)
	r := registrationOfType(v.Type())
	switch {
	case v.Type() == r.typ:
	case v.Kind() == reflect.Ptr && v.IsNil():
		fail("cannot encode nil pointer of type %v inside interface", v.Type())
	case v.Kind() == reflect.Ptr:
		noteRead(v.Type().Elem(), unsafe.Pointer(v.Pointer()))
		v = v.Elem()
	default:
		pointer := reflect.New(v.Type())
		pointer.Elem().Set(v)
		v = pointer
	}
	if v.Type() != r.typ {
		fail("type not registered for interface: %T", value)
	}
	return v.Interface()
}
