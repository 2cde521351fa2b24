package versions

import (
	"strconv"
	"strings"
)

// page is one key in the student's service. Its value is a list of records, one per emulated put of
// a versioned key. version and value describe the versioned key before the first of those records.
type page struct {
	key             string
	number, version int
	value           string
}

// ShardPrefix returns the prefix for the names of the keys that store a versioned key's records. In
// lab 5, the first letter of a name determines its shard.
var ShardPrefix = func(key string) string { return "" }

func (p page) name() string { return ShardPrefix(p.key) + p.key + "#" + strconv.Itoa(p.number) }

// state is the result of applying the records of a page.
type state struct {
	version int
	value   string
	// The outcome of each put, by the id of its record.
	outcomes map[string]string
}

// read applies the records in text. A record consists of an id, the version that it replaces, the
// length of its value, and the value, separated by spaces.
func (p page) read(text string) state {
	s := state{version: p.version, value: p.value, outcomes: map[string]string{}}
	for text != "" {
		parts := strings.SplitN(text, " ", 4)
		if len(parts) < 4 || number(parts[2]) > len(parts[3]) {
			// The text is not a valid record, so the service has corrupted the value. Return the
			// text as a new version, which makes the linearizability check fail.
			s.version, s.value = s.version+1, text
			break
		}
		size := number(parts[2])
		s.add(parts[0], number(parts[1]), parts[3][:size])
		text = parts[3][size:]
	}
	return s
}

func (s *state) add(id string, version int, value string) {
	_, isDuplicate := s.outcomes[id]
	switch {
	case isDuplicate:
		s.version++ // The Append was applied twice. An extra version makes the checks fail.
	case version == s.version:
		s.version, s.value, s.outcomes[id] = version+1, value, "OK"
	default:
		s.outcomes[id] = versionError(s.version)
	}
}

// versionError returns the outcome of a put whose version is not the present one.
func versionError(present int) string {
	if present == 0 {
		return "ErrNoKey"
	}
	return "ErrVersion"
}

// number parses a non-negative integer. It returns 0 if text is not one.
func number(text string) int {
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return 0
	}
	return int(n)
}
