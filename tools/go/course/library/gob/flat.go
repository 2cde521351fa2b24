// A shortcut for "flat" structs, whose fields are booleans, integers, strings and byte slices. The
// tester of 2026 wraps an RPC in several such envelopes on its way from one server to another, each
// with a new encoder and decoder. With the shortcut, at most the RPC passes through gob's engine.
//
// The bytes, and the work that is reported to the scheduler, are those of gob. The shortcut applies
// to a coder's first value, once gob has handled the type's definition (see definitions.go).

package gob

import (
	"bytes"
	"math/bits"
	"reflect"
)

// faultlabFlatType describes a pointer to a flat struct.
type faultlabFlatType struct {
	user  *userTypeInfo
	names []string
	ids   []typeId
	// The state of an encoder that has sent only this type, and the type's ID. Nil until known.
	sent *faultlabSent
	id   typeId
	// The states of decoders that have received only a definition with exactly these fields.
	received []*faultlabReceived
}

// The value is nil for a type that is not flat.
var faultlabFlatTypes = map[reflect.Type]*faultlabFlatType{}

// faultlabFlatTypeOf returns nil unless the value points to a flat struct.
func faultlabFlatTypeOf(value reflect.Value) *faultlabFlatType {
	if value.Kind() != reflect.Pointer || value.Elem().Kind() != reflect.Struct {
		return nil
	}
	flat, isKnown := faultlabFlatTypes[value.Type()]
	if !isKnown {
		flat = faultlabNewFlatType(userType(value.Type()))
		faultlabFlatTypes[value.Type()] = flat
	}
	return flat
}

func faultlabNewFlatType(user *userTypeInfo) *faultlabFlatType {
	if user.externalEnc != 0 || user.externalDec != 0 {
		return nil
	}
	flat := &faultlabFlatType{user: user}
	for i := 0; i < user.base.NumField(); i++ {
		field := user.base.Field(i)
		id := faultlabBasicID(field.Type)
		if id == 0 || !field.IsExported() || userType(field.Type).externalEnc != 0 || userType(field.Type).externalDec != 0 {
			return nil
		}
		flat.names, flat.ids = append(flat.names, field.Name), append(flat.ids, id)
	}
	return flat
}

// faultlabBasicID returns gob's ID for a field's type, or 0 if a flat struct cannot have the field.
func faultlabBasicID(t reflect.Type) typeId {
	switch kind := t.Kind(); {
	case kind == reflect.Bool:
		return tBool
	case reflect.Int <= kind && kind <= reflect.Int64:
		return tInt
	case reflect.Uint <= kind && kind <= reflect.Uint64:
		return tUint
	case kind == reflect.String:
		return tString
	case t == reflect.TypeOf([]byte(nil)):
		return tBytes
	}
	return 0
}

// faultlabEncodeFlat returns false, and writes nothing, if the shortcut does not apply.
func (enc *Encoder) faultlabEncodeFlat(value reflect.Value) bool {
	// The coder's mutex is not held, so the race detector must not see a read of its fields.
	if !faultlabIsCaching {
		return false
	}
	out, isBuffer := enc.w[0].(*bytes.Buffer)
	if !isBuffer || enc.faultlabState != faultlabNothingSent {
		return false
	}
	flat := faultlabFlatTypeOf(value)
	if flat == nil || !flat.findSent() {
		return false
	}
	var small [512]byte
	body := flat.appendFields(faultlabAppendUint(small[:0], uint64(flat.id)<<1), value.Elem())
	definition := flat.sent.messages[0]
	out.Grow(len(definition) + len(body) + 2*maxLength)
	for _, message := range [...][]byte{definition, body} {
		enc.faultlabWrote(maxLength + len(message))
		out.Write(faultlabAppendUint(out.AvailableBuffer(), uint64(len(message))))
		out.Write(message)
	}
	enc.faultlabState, enc.sent = flat.sent, flat.sent.sent
	return true
}

// findSent reports whether some encoder has started with this type.
func (flat *faultlabFlatType) findSent() bool {
	for i := 0; flat.sent == nil && i < len(faultlabNothingSent.children); i++ {
		if child := faultlabNothingSent.children[i]; child.via == flat.user && len(child.messages) == 1 {
			flat.sent, flat.id = child, child.sent[flat.user.base]
		}
	}
	return flat.sent != nil
}

// appendFields encodes each field that is not zero as its distance from the previous one, a number,
// and for strings and slices that many bytes.
func (flat *faultlabFlatType) appendFields(out []byte, value reflect.Value) []byte {
	previous := -1
	for i, id := range flat.ids {
		field := value.Field(i)
		var number uint64
		switch id {
		case tBool:
			if field.Bool() {
				number = 1
			}
		case tInt:
			number = uint64(field.Int()<<1 ^ field.Int()>>63)
		case tUint:
			number = field.Uint()
		default:
			number = uint64(field.Len())
		}
		if number == 0 {
			continue
		}
		out = faultlabAppendUint(faultlabAppendUint(out, uint64(i-previous)), number)
		previous = i
		if id == tString {
			out = append(out, field.String()...)
		} else if id == tBytes {
			out = append(out, field.Bytes()...)
		}
	}
	return append(out, 0)
}

func faultlabAppendUint(out []byte, number uint64) []byte {
	if number < 0x80 {
		return append(out, byte(number))
	}
	size := (bits.Len64(number) + 7) / 8
	for out = append(out, byte(-size)); size > 0; size-- {
		out = append(out, byte(number>>(8*size-8)))
	}
	return out
}

// faultlabDecodeFlat returns false, and consumes nothing, if the shortcut does not apply or the
// input is invalid. Gob then sets the same fields again, and reports the error.
func (dec *Decoder) faultlabDecodeFlat(value reflect.Value) bool {
	if !faultlabIsCaching {
		return false
	}
	source, isBuffer := dec.r.(*bytes.Buffer)
	if !isBuffer || dec.faultlabState != faultlabNothingReceived {
		return false
	}
	flat := faultlabFlatTypeOf(value)
	if flat == nil {
		return false
	}
	input := faultlabInput{unread: source.Bytes()}
	definition := faultlabInput{unread: input.take(input.uint())}
	body := faultlabInput{unread: input.take(input.uint())}
	id := toInt(body.uint())
	if toInt(definition.uint()) != -id || input.isInvalid {
		return false
	}
	state := flat.findReceived(id, definition.unread)
	if state == nil || !flat.readFields(&body, value.Elem()) {
		return false
	}
	source.Next(source.Len() - len(input.unread))
	dec.faultlabEnter(state)
	return true
}

// findReceived returns a decoder's state after a definition, or nil if gob has not yet parsed that
// definition, or if it has other fields than this type.
func (flat *faultlabFlatType) findReceived(id int64, definition []byte) *faultlabReceived {
	for _, state := range flat.received {
		if int64(state.id) == id && bytes.Equal(state.definition, definition) {
			return state
		}
	}
	for _, state := range faultlabNothingReceived.children {
		if int64(state.id) == id && bytes.Equal(state.definition, definition) && flat.hasFieldsOf(state.wireType[state.id].StructT) {
			flat.received = append(flat.received, state)
			return state
		}
	}
	return nil
}

func (flat *faultlabFlatType) hasFieldsOf(wire *structType) bool {
	if wire == nil || len(wire.Field) != len(flat.ids) {
		return false
	}
	for i, field := range wire.Field {
		if field.Name != flat.names[i] || field.Id != flat.ids[i] {
			return false
		}
	}
	return true
}

// readFields is the reverse of appendFields. It returns false if the input is invalid.
func (flat *faultlabFlatType) readFields(input *faultlabInput, value reflect.Value) bool {
	for i := -1; ; {
		distance := input.uint()
		if distance == 0 || distance >= uint64(len(flat.ids)-i) {
			return distance == 0 && !input.isInvalid
		}
		i += int(distance)
		id, field, number := flat.ids[i], value.Field(i), input.uint()
		var content []byte
		if id == tString || id == tBytes {
			content = input.take(number)
		}
		switch {
		case input.isInvalid:
			return false
		case id == tBool:
			field.SetBool(number != 0)
		case id == tInt && !field.OverflowInt(toInt(number)):
			field.SetInt(toInt(number))
		case id == tUint && !field.OverflowUint(number):
			field.SetUint(number)
		case id == tString:
			field.SetString(string(content))
		// Gob would reuse the memory of a slice that is not nil.
		case id == tBytes && field.IsNil():
			field.SetBytes(bytes.Clone(content)[:number:number])
		default:
			return false
		}
	}
}

// faultlabInput reads encoded data. A read that fails returns zero, and sets isInvalid.
type faultlabInput struct {
	unread    []byte
	isInvalid bool
}

func (input *faultlabInput) take(count uint64) (taken []byte) {
	if count > uint64(len(input.unread)) {
		input.isInvalid = true
		return nil
	}
	taken, input.unread = input.unread[:count], input.unread[count:]
	return taken
}

func (input *faultlabInput) uint() (number uint64) {
	digits := input.take(1)
	if len(digits) == 1 && digits[0] >= 0x80 {
		digits = input.take(uint64(-digits[0]))
		input.isInvalid = input.isInvalid || len(digits) > uint64Size
	}
	for _, digit := range digits {
		number = number<<8 | uint64(digit)
	}
	return number
}
