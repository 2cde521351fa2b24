// Package gob replaces encoding/gob in the student's files. In the course labgob wraps gob, so a
// solution may encode with one and decode with the other. Both must therefore use package codec.
package gob

import (
	"encoding/gob"
	"io"

	"6.5840/faultlab/codec"
	_ "6.5840/faultlab/host" // Installs the codec's hooks before any init function registers a type.
)

type (
	Encoder    = codec.Encoder
	Decoder    = codec.Decoder
	GobEncoder = gob.GobEncoder
	GobDecoder = gob.GobDecoder
	CommonType = gob.CommonType
)

func NewEncoder(w io.Writer) *Encoder { return codec.NewEncoder(w) }

func NewDecoder(r io.Reader) *Decoder { return codec.NewDecoder(r) }

func Register(value interface{}) { codec.Register(value) }

func RegisterName(name string, value interface{}) { codec.RegisterName(name, value) }
