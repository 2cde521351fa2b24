// Package labgob is what solutions use of the course's.
package labgob

import (
	"io"

	"6.5840/faultlab/codec"
	"6.5840/faultlab/host"
)

type LabEncoder struct{ w io.Writer }

type LabDecoder struct{ r io.Reader }

// There is one thread, and nobody waits while it is in use.
var scratch []byte

func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{w} }

func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{r} }

func (e *LabEncoder) Encode(value interface{}) error {
	b, err := codec.Save(scratch[:0], value)
	if err != nil {
		return err
	}
	scratch = b
	_, err = e.w.Write(b)
	return err
}

func (d *LabDecoder) Decode(value interface{}) error {
	return host.TraceDecodeError(codec.Read(d.r, value))
}

func Register(value interface{}) { codec.Register(value) }

func RegisterName(name string, value interface{}) { codec.RegisterName(name, value) }
