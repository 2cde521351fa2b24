package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"io"
	"math/rand"
	"reflect"
	"testing"
)

type entry struct {
	Term    int
	Command interface{}
}

type put struct {
	Key   string
	Value []byte
	Inner interface{}
}

type config struct{ Groups map[int]string }

// counter encodes itself from a field that gob does not see.
type counter struct{ n *byte }

func (c counter) GobEncode() ([]byte, error) { return []byte{*c.n}, nil }

func (c *counter) GobDecode(data []byte) error {
	n := data[0]
	c.n = &n
	return nil
}

// uuid counts how often it is encoded.
type uuid [16]byte

var uuidEncodings int

func (id uuid) MarshalBinary() ([]byte, error) {
	uuidEncodings++
	return id[:], nil
}

type request struct{ ID uuid }

// TestGobCacheReusesUUIDs checks that entries with a UUID are encoded again only if they change.
func TestGobCacheReusesUUIDs(t *testing.T) {
	log := make([]request, 40)
	for i := range log {
		log[i].ID[0] = byte(i + 1)
	}
	var buffer bytes.Buffer
	for i := 0; i < 3; i++ {
		buffer.Reset()
		uuidEncodings = 0
		log[30].ID[15] = byte(100 + i)
		if err := gob.NewEncoder(&buffer).Encode(log); err != nil {
			t.Fatal(err)
		}
	}
	if uuidEncodings != 1 || !bytes.Contains(buffer.Bytes(), log[30].ID[:]) {
		t.Fatalf("encoded %d UUIDs after one had changed", uuidEncodings)
	}
}

// TestGobCache changes a log in every way that the cache in encoding/gob must notice.
func TestGobCache(t *testing.T) {
	gob.Register(&put{})
	gob.Register(config{})
	gob.Register(counter{})
	var log []entry
	for i := 0; i < 40; i++ {
		log = append(log, entry{1, &put{"k", []byte{1}, i}})
	}
	groups, count := map[int]string{1: "a"}, byte(1)
	log = append(log, entry{2, config{groups}}, entry{2, config{groups}})
	log = append(log, entry{2, counter{&count}}, entry{2, counter{&count}})

	// A slice is cached at its second encoding, and reused from the third on.
	uncached := encode(t, log)
	for i := 0; i < 2; i++ {
		if !bytes.Equal(encode(t, log), uncached) {
			t.Fatal("the cached encoding differs")
		}
	}
	changes := []struct {
		name  string
		apply func()
	}{
		{"a field", func() { log[20].Term = 7 }},
		{"a pointer's target", func() { log[21].Command.(*put).Key = "other" }},
		{"a nested slice", func() { log[22].Command.(*put).Value[0] = 9 }},
		{"a nested interface", func() { log[23].Command.(*put).Inner = "text" }},
		{"a map", func() { groups[1] = "b" }},
		{"a custom encoding", func() { count++ }},
		{"the entry that defines a type", func() { log[0].Command = 5 }},
		{"the length", func() { log = append(log[:30], entry{3, 1}) }},
	}
	for _, change := range changes {
		change.apply()
		var decoded []entry
		err := gob.NewDecoder(bytes.NewReader(encode(t, log))).Decode(&decoded)
		if err != nil || !reflect.DeepEqual(decoded, log) {
			t.Fatalf("wrong encoding after changing %s: %v", change.name, err)
		}
	}
}

func encode(t *testing.T, log []entry) []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(log); err != nil {
		t.Fatal(err)
	}
	return buffer.Bytes()
}

// TestGobCacheOfDefinitions checks that coders which share type definitions do not affect each other.
func TestGobCacheOfDefinitions(t *testing.T) {
	type wide struct {
		Name    string
		Entries []entry
		Next    *wide
	}
	type narrow struct{ Entries []entry }
	gob.Register(put{})
	gob.Register(config{})
	commands := []interface{}{put{Key: "a", Inner: config{}}, config{map[int]string{1: "b"}}, 7}
	first := map[int][]byte{}
	for round := 0; round < 3*len(commands); round++ {
		// Each order of the commands defines the types in another order.
		at := round % len(commands)
		sent := wide{"x", []entry{{1, commands[at]}, {2, commands[(at+1)%3]}}, &wide{Name: "y"}}
		var buffer bytes.Buffer
		if err := gob.NewEncoder(&buffer).Encode(sent); err != nil {
			t.Fatal(err)
		}
		if first[at] == nil {
			first[at] = buffer.Bytes()
		}
		var whole wide
		var part narrow
		gob.NewDecoder(bytes.NewReader(buffer.Bytes())).Decode(&whole)
		gob.NewDecoder(bytes.NewReader(buffer.Bytes())).Decode(&part)
		isSame := reflect.DeepEqual(whole, sent) && reflect.DeepEqual(part.Entries, sent.Entries)
		if !isSame || !bytes.Equal(buffer.Bytes(), first[at]) {
			t.Fatalf("round %d: sent %+v, received %+v and %+v", round, sent, whole, part)
		}
	}
}

type envelope struct {
	Tag    uint32
	ID     int64
	Small  int8
	Method string
	Data   []byte
	Ok     bool
}

// TestGobCacheOfFlatStructs compares the shortcut for flat structs, which needs a bytes.Buffer, with
// gob's engine, which any other writer or reader selects.
func TestGobCacheOfFlatStructs(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	number := func() int64 { return int64(random.Uint64()) >> random.Intn(70) }
	for i := 0; i < 5000; i++ {
		data := make([]byte, random.Intn(3)*random.Intn(400))
		random.Read(data)
		sent := &envelope{uint32(number()), number(), int8(number()), "Raft.Vote"[i%10:], data, i%3 == 0}
		var fast, slow bytes.Buffer
		for _, encoder := range []*gob.Encoder{gob.NewEncoder(&fast), gob.NewEncoder(io.MultiWriter(&slow))} {
			encoder.Encode(sent)
			encoder.Encode(&envelope{Tag: 1})
		}
		encoded := fast.Bytes()
		if !bytes.Equal(encoded, slow.Bytes()) {
			t.Fatalf("the encodings of %+v differ", sent)
		}
		if i%2 == 1 {
			encoded[random.Intn(120)%len(encoded)] = byte(number())
		}
		if got, want := decodeTwo(bytes.NewBuffer(encoded)), decodeTwo(bytes.NewReader(encoded)); got != want {
			t.Fatalf("decoded %s instead of %s", got, want)
		}
	}
}

// decodeTwo describes the next two envelopes, and the errors from decoding them.
func decodeTwo(reader io.Reader) string {
	var first, second envelope
	decoder := gob.NewDecoder(reader)
	errors := []error{decoder.Decode(&first), decoder.Decode(&second)}
	return fmt.Sprint(errors, first, second)
}
