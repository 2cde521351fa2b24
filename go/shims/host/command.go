package host

import (
	"fmt"
	"strconv"

	"6.5840/faultlab/codec"
)

// Json is a command of a service in TypeScript that is neither a whole number nor a string.
type Json string

func init() { codec.Register(Json("")) }

// Command is what a service wants agreed on: a letter says what it is.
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

// CommandText is the opposite of Command.
func CommandText(command interface{}) []byte {
	switch c := command.(type) {
	case int:
		return strconv.AppendInt([]byte("i"), int64(c), 10)
	case string:
		return []byte("s" + c)
	case Json:
		return []byte("j" + string(c))
	}
	// Nobody has started it; the service will say so.
	return []byte("s" + fmt.Sprintf("%T %v", command, command))
}
