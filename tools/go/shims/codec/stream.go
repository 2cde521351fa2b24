package codec

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"reflect"
)

// A gob encoder defines each composite type once per stream. A decoder fails if a definition is
// missing or repeated, so encoders and decoders must be used in pairs. The type tag in the message
// header reproduces these errors. It is 0 for a basic type. Otherwise it is a hash of the type's
// name, with the bit definesType set in the encoder's first message of that type.
const definesType = 1 << 15

// Encoder writes a stream of values, like gob.Encoder.
type Encoder struct {
	w       io.Writer
	defined []*typeInfo
}

// Decoder reads a stream of values, like gob.Decoder.
type Decoder struct {
	r       io.Reader
	defined map[definition]bool
}

type definition struct {
	tag        uint16
	descriptor string
}

func NewEncoder(w io.Writer) *Encoder { return &Encoder{w: w} }

func NewDecoder(r io.Reader) *Decoder { return &Decoder{r: r} }

// spareBuffer is reused by all encoders. It is nil while one of them is blocked in Write.
var spareBuffer []byte

func (e *Encoder) Encode(value interface{}) error {
	message, err := appendCached(spareBuffer[:0], value)
	if err != nil {
		if Warn != nil {
			Warn("Encode failed: " + err.Error())
		}
		return err
	}
	binary.LittleEndian.PutUint16(message[6:], e.tagOf(infoOf(value)))
	spareBuffer = nil
	_, err = e.w.Write(message)
	spareBuffer = message
	return err
}

func (e *Encoder) EncodeValue(value reflect.Value) error { return e.Encode(value.Interface()) }

func (e *Encoder) tagOf(info *typeInfo) uint16 {
	for info.elem != nil {
		info = info.elem
	}
	if len(info.descriptor()) == 1 {
		return 0
	}
	for _, defined := range e.defined {
		if defined == info {
			return info.tag
		}
	}
	e.defined = append(e.defined, info)
	return info.tag | definesType
}

func (d *Decoder) Decode(target interface{}) error {
	message, err := d.readMessage()
	if err == nil {
		err = d.checkDefinition(message)
	}
	if err == nil {
		err = Decode(message, target)
	}
	return err
}

func (d *Decoder) DecodeValue(target reflect.Value) error {
	switch {
	case !target.IsValid():
		return d.Decode(nil)
	case target.CanAddr():
		return d.Decode(target.Addr().Interface())
	}
	return d.Decode(target.Interface())
}

var errCorrupted = errors.New("gob: unknown type id or corrupted data")

func (d *Decoder) readMessage() ([]byte, error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(d.r, header[:]); err != nil {
		return nil, err
	}
	size := int64(binary.LittleEndian.Uint32(header[:]))
	if descriptorSize := int64(binary.LittleEndian.Uint16(header[4:])); descriptorSize == 0 || descriptorSize > size {
		return nil, errCorrupted
	}
	// The buffer grows as bytes arrive, because the size in a corrupted header can be gigabytes.
	message := bytes.NewBuffer(header[:])
	if _, err := io.CopyN(message, d.r, size); err == io.EOF {
		return nil, io.ErrUnexpectedEOF
	} else if err != nil {
		return nil, err
	}
	return message.Bytes(), nil
}

func (d *Decoder) checkDefinition(message []byte) error {
	tag := binary.LittleEndian.Uint16(message[6:])
	if tag == 0 {
		return nil
	}
	descriptor, _ := splitMessage(message)
	key := definition{tag &^ definesType, string(descriptor)}
	switch isDefinition := tag&definesType != 0; {
	case isDefinition && d.defined[key]:
		return errors.New("gob: duplicate type received")
	case !isDefinition && !d.defined[key]:
		return errCorrupted
	}
	if d.defined == nil {
		d.defined = map[definition]bool{}
	}
	d.defined[key] = true
	return nil
}
