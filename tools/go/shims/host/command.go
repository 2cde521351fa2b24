package host

import (
	"fmt"
	"strconv"

	"6.5840/faultlab/codec"
)

// Json is a command from a TypeScript service that is neither an integer nor a string.
type Json string

func init() { codec.Register(Json("")) }

// Command decodes a command from a TypeScript service. The first byte gives its type.
func Command(b []byte) interface{} {
	text := string(b[1:])
	switch b[0] {
	case 'i':
		n, err := strconv.Atoi(text)
		if err != nil {
			panic(err)
		}
		return n
	case 's':
		return text
	}
	return Json(text)
}

// CommandText encodes a command for a TypeScript service. It is the inverse of Command.
func CommandText(command interface{}) []byte {
	switch c := command.(type) {
	case int:
		return strconv.AppendInt([]byte("i"), int64(c), 10)
	case string:
		return []byte("s" + c)
	case Json:
		return []byte("j" + string(c))
	}
	// The simulator's service never submits a command of this type. Describe the command as a
	// string, so that the service reports it as a violation.
	return []byte("s" + fmt.Sprintf("%T %v", command, command))
}
