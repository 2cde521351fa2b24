package host

import (
	"bytes"
	"reflect"
	"strconv"
)

var (
	outline    []byte
	fieldNames = map[reflect.Type][]string{}
)

// outlineOfPromise describes an RPC with which a Raft may have promised a vote or log entries, so
// that the simulator can check them after a restart. For any other RPC, the result is empty. It is
// a JSON list of the arguments and the reply, with their integers, flags and the lengths of lists.
func outlineOfPromise(method []byte, args, reply reflect.Value) []byte {
	args, reply = reflect.Indirect(args.Elem()), reply.Elem()
	if args.Kind() != reflect.Struct || reply.Kind() != reflect.Struct {
		return nil
	}
	isPromise := bytes.HasSuffix(method, []byte(".RequestVote"))
	if bytes.HasSuffix(method, []byte(".AppendEntries")) {
		for i := 0; i < args.NumField(); i++ {
			isPromise = isPromise || args.Field(i).Kind() == reflect.Slice && args.Field(i).Len() > 0
		}
	}
	if !isPromise {
		return nil
	}
	outline = appendOutline(append(outline[:0], '['), args)
	outline = append(appendOutline(append(outline, ','), reply), ']')
	return outline
}

func appendOutline(out []byte, message reflect.Value) []byte {
	t := message.Type()
	if fieldNames[t] == nil {
		for i := 0; i < t.NumField(); i++ {
			fieldNames[t] = append(fieldNames[t], `"`+t.Field(i).Name+`":`)
		}
	}
	out = append(out, '{')
	for i, name := range fieldNames[t] {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(out, name...)
		switch field := message.Field(i); field.Kind() {
		case reflect.Int, reflect.Int32, reflect.Int64:
			out = strconv.AppendInt(out, field.Int(), 10)
		case reflect.Uint, reflect.Uint32, reflect.Uint64:
			out = strconv.AppendUint(out, field.Uint(), 10)
		case reflect.Bool:
			out = strconv.AppendBool(out, field.Bool())
		case reflect.Slice:
			out = strconv.AppendInt(out, int64(field.Len()), 10)
		default:
			out = append(out, "null"...)
		}
	}
	return append(out, '}')
}
