package codec

import (
	"reflect"
	"unsafe"
)

// typeInfo holds everything that is needed to encode and decode a top-level value of one type.
type typeInfo struct {
	*coder
	typ reflect.Type
	// isDirect is true if an interface stores the value itself, as for a pointer, and not its address.
	isDirect bool
	// elem is the type that a pointer type points to. It is nil for other types.
	elem *typeInfo
	// tag is a nonzero 15-bit hash of the type's name, for the message header. See stream.go.
	tag              uint16
	cachedDescriptor string
	isEncodable      bool
}

var typeInfos = map[reflect.Type]*typeInfo{}

// recentInfos caches typeInfos by the address of the type, because maps are slow in WebAssembly.
var recentInfos [64]struct {
	typ  unsafe.Pointer
	info *typeInfo
}

func infoOf(value interface{}) *typeInfo {
	typ := (*interfaceWords)(unsafe.Pointer(&value)).typ
	slot := &recentInfos[uintptr(typ)>>5%uintptr(len(recentInfos))]
	if slot.typ != typ {
		slot.typ, slot.info = typ, infoOfType(reflect.TypeOf(value))
	}
	return slot.info
}

func infoOfType(t reflect.Type) *typeInfo {
	info := typeInfos[t]
	if info == nil {
		info = &typeInfo{coder: coderOf(t), typ: t, isDirect: zeroWords(t).data == nil}
		for _, letter := range t.String() {
			info.tag = info.tag*31 + uint16(letter)
		}
		info.tag = info.tag%(definesType-1) + 1
		typeInfos[t] = info
		if t.Kind() == reflect.Ptr {
			info.elem = infoOfType(t.Elem())
		}
	}
	return info
}

// zeroWords returns the words of an interface that holds the zero value of t.
func zeroWords(t reflect.Type) interfaceWords {
	zero := reflect.Zero(t).Interface()
	return *(*interfaceWords)(unsafe.Pointer(&zero))
}

// Descriptor returns the descriptor of a type. See descriptor.go.
func Descriptor(t reflect.Type) string {
	return infoOfType(t).descriptor()
}

// descriptor returns a string that is equal for two types if they have the same encoding.
func (info *typeInfo) descriptor() string {
	if info.cachedDescriptor == "" {
		info.cachedDescriptor = describe(info.typ, map[reflect.Type]bool{})
	}
	return info.cachedDescriptor
}

// checkEncodable fails if the type contains a struct without exported fields. Gob rejects such a
// type even if the value contains no such struct, for example because a slice is empty.
func (info *typeInfo) checkEncodable() {
	if !info.isEncodable {
		checkExported(info.typ, map[reflect.Type]bool{})
		info.isEncodable = true
	}
}

func checkExported(t reflect.Type, visited map[reflect.Type]bool) {
	if visited[t] || hasOwnEncoding(t) {
		return
	}
	visited[t] = true
	switch t.Kind() {
	case reflect.Map:
		checkExported(t.Key(), visited)
		checkExported(t.Elem(), visited)
	case reflect.Ptr, reflect.Slice, reflect.Array:
		checkExported(t.Elem(), visited)
	case reflect.Struct:
		hasEncodedField := false
		for i := 0; i < t.NumField(); i++ {
			if field := t.Field(i); isEncoded(field) {
				hasEncodedField = true
				checkExported(field.Type, visited)
			}
		}
		if !hasEncodedField && t.NumField() > 0 {
			fail("type %v has no exported fields", t)
		}
	}
}
