// Package labgob wraps Go's encoding/gob for the native tests.
package labgob

import (
	"encoding/gob"
	"io"
)

func NewEncoder(w io.Writer) *gob.Encoder { return gob.NewEncoder(w) }
func NewDecoder(r io.Reader) *gob.Decoder { return gob.NewDecoder(r) }
func Register(value interface{})          { gob.Register(value) }
