// Package labgob replaces the course's package of the same name with the faster package codec.
package labgob

import (
	"io"
	"reflect"

	"6.5840/faultlab/codec"
	"6.5840/faultlab/host"
)

// The fields have the names that the course uses, so that methods added by a student compile.
type (
	LabEncoder struct{ gob *codec.Encoder }
	LabDecoder struct{ gob *codec.Decoder }
)

func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{codec.NewEncoder(w)} }

func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{codec.NewDecoder(r)} }

func (e *LabEncoder) Encode(value interface{}) error { return e.gob.Encode(value) }

func (e *LabEncoder) EncodeValue(value reflect.Value) error { return e.gob.EncodeValue(value) }

func (d *LabDecoder) Decode(target interface{}) error {
	codec.WarnIfNotZero(target)
	return host.TraceDecodeError(d.gob.Decode(target))
}

func Register(value interface{}) { codec.Register(value) }

func RegisterName(name string, value interface{}) { codec.RegisterName(name, value) }
