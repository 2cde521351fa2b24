package codec

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
	"testing"
	"time"
)

type entry struct {
	Term    int
	Command interface{}
}

type pair struct{ Key, Value string }

type full struct {
	Term    int
	Entries []entry
	Sizes   map[string][]int
	At      time.Time
	Marks   [2]bool
	Data    []byte
	Next    *pair
	hidden  int
}

type fewer struct {
	Entries []entry
	Next    pair
}

type smaller struct {
	Term    int8
	Entries []struct{ Term int64 }
}

type more struct {
	Extra string
	Sizes map[string][]int
	At    time.Time
	Term  int
}

type other struct{ Unknown int }

type list struct {
	Value int
	Rest  *list
}

var value = full{
	Term: 3, Entries: []entry{{1, 7}, {2, "x"}, {3, pair{"k", "v"}}, {4, nil}},
	Sizes: map[string][]int{"a": {1, 2}, "b": nil}, At: time.Unix(5, 0).UTC(), Marks: [2]bool{true, false},
	Data: []byte("data"), Next: &pair{"n", ""}, hidden: 1,
}

// The codec decodes and rejects the same values as gob, also if the target is not zero.
func TestDecodesAsGobDoes(t *testing.T) {
	Register(pair{})
	for _, given := range []struct{ from, into interface{} }{
		{value, full{}}, {&value, fewer{}}, {value, smaller{}}, {value, more{Extra: "stays", Term: 1}}, {value, other{}},
		{value, full{Term: 9, Sizes: map[string][]int{"c": {3}}}}, {full{}, full{Term: 9}}, {full{}, more{Term: 9}},
		{fewer{}, full{}}, {struct{ Vote *int }{new(int)}, struct{ Vote *int }{}}, {pair{"k", "v"}, pair{}}, {other{4}, pair{}},
		{300, int8(0)}, {-3, 0}, {-3, uint(0)}, {uint8(3), 0}, {"text", 0}, {1.5, float32(0)}, {true, false},
		{[]int{1, 2}, []int64(nil)}, {[]int{1, 2}, [2]int{}}, {[3]int{1, 2, 3}, [2]int{}}, {[]byte("x"), ""},
		{map[int]pair{1: {"k", "v"}}, map[int]struct{ Value string }(nil)}, {map[int]int{}, map[string]int(nil)},
		{list{1, &list{2, nil}}, list{}}, {[]interface{}{1, "x", pair{"a", "b"}}, []interface{}(nil)},
	} {
		theirs, ours := reflect.New(reflect.TypeOf(given.into)), reflect.New(reflect.TypeOf(given.into))
		theirs.Elem().Set(reflect.ValueOf(given.into))
		ours.Elem().Set(reflect.ValueOf(given.into))
		var message bytes.Buffer
		if err := gob.NewEncoder(&message).Encode(given.from); err != nil {
			t.Fatal(err)
		}
		theirErr := gob.NewDecoder(&message).Decode(theirs.Interface())
		b, err := Append(nil, given.from)
		if err != nil {
			t.Fatal(err)
		}
		ourErr := Decode(b, ours.Interface())
		if (theirErr == nil) != (ourErr == nil) {
			t.Errorf("%T into %T: gob says %v, the codec %v", given.from, given.into, theirErr, ourErr)
		}
		if theirErr == nil && !reflect.DeepEqual(theirs.Interface(), ours.Interface()) {
			t.Errorf("%T into %T:\ngob   %+v\ncodec %+v", given.from, given.into, theirs.Elem(), ours.Elem())
		}
	}
}

func TestRejectsWhatGobRejects(t *testing.T) {
	type unknown struct{ X int }
	for _, value := range []interface{}{
		struct{ hidden int }{1}, []entry{{1, unknown{2}}}, nil, make(chan int), struct{ Entries []struct{ term int } }{},
	} {
		if _, err := Append(nil, value); err == nil || !strings.HasPrefix(err.Error(), "gob") {
			t.Errorf("%T: %v", value, err)
		}
	}
}

// The cache never hides a change to a log.
func TestCachedEncodingIsCurrent(t *testing.T) {
	type loose struct{ Keys []string }
	Register(loose{})
	Register(&other{})
	shared, pointed := loose{[]string{"a"}}, &other{1}
	log := []entry{{1, 7}, {2, "x"}, {3, pair{"k", "v"}}, {4, nil}}
	check := func(what string) {
		t.Helper()
		expected, err := Append(nil, log)
		if err != nil {
			t.Fatal(err)
		}
		if saved, err := appendCached(nil, log); err != nil || !bytes.Equal(saved, expected) {
			t.Errorf("%s: saved %q (%v), not %q", what, saved, err, expected)
		}
	}
	check("at first")
	check("as it was")
	log = append(log, entry{5, shared}, entry{6, pointed}, entry{7, 1})
	check("longer")
	shared.Keys[0], pointed.Unknown = "b", 2
	check("with other content behind the same pointers")
	log[2].Term = 9
	check("with another term")
	log = log[1:4]
	check("shorter on both ends")
	log = append(log, entry{8, make(chan int)})
	if _, err := appendCached(nil, log); err == nil {
		t.Error("a channel was saved")
	}
	log[3].Command = 8
	check("after a failure")
}

// counted has its own encoding, which counts its calls.
type counted [2]byte

var marshalled int

func (c counted) MarshalBinary() ([]byte, error) {
	marshalled++
	return c[:], nil
}

// boxed has its own encoding, which depends on memory that it points to.
type boxed struct{ content *byte }

func (b boxed) MarshalBinary() ([]byte, error) { return []byte{*b.content}, nil }

// The cache notices a change behind each kind of reference, and reuses the entries that follow it.
func TestCacheFollowsReferences(t *testing.T) {
	type inner struct{ Text string }
	type command struct {
		Bytes  []byte
		Lists  [][]int
		Zero   *int
		Nested *entry
		Table  map[string]int
		Own    []boxed
		Id     []counted
	}
	Register(command{})
	Register(inner{})
	data, lists, zero, text := []byte("a"), [][]int{{1}}, new(int), &inner{"a"}
	table, content := map[string]int{"k": 1}, new(byte)
	var log []*entry
	for _, c := range []command{
		{Bytes: data}, {Table: table}, {Lists: lists}, {Own: []boxed{{content}}}, {Zero: zero},
		{Nested: &entry{1, text}}, {Id: []counted{{1, 2}}},
	} {
		log = append(log, &entry{1, c})
	}
	for i, change := range []func(){
		func() {}, func() { data[0]++ }, func() { lists[0][0]++ }, func() { lists[0] = []int{5, 6} },
		func() { *zero = 1 }, func() { text.Text = "b" }, func() { table["k"] = 1000 },
		func() { *content = 1 }, func() { log[2].Term++ }, func() { log = log[1:] },
	} {
		change()
		expected, _ := Append(nil, log)
		if saved, err := appendCached(nil, log); err != nil || !bytes.Equal(saved, expected) {
			t.Errorf("change %d: saved %q (%v), not %q", i, saved, err, expected)
		}
		before := marshalled
		if saved, _ := appendCached(nil, log); !bytes.Equal(saved, expected) || marshalled != before {
			t.Errorf("change %d: the unchanged log was not reused", i)
		}
	}
}

// Like gob, the codec needs one decoder per encoder.
func TestStreamsArePaired(t *testing.T) {
	var stream bytes.Buffer
	NewEncoder(&stream).Encode(pair{"a", "b"})
	second := NewEncoder(&stream)
	second.Encode(pair{"c", "d"})
	second.Encode(pair{"e", "f"})
	decoder := NewDecoder(&stream)
	if err := decoder.Decode(&pair{}); err != nil {
		t.Fatal(err)
	}
	if decoder.Decode(&pair{}) == nil {
		t.Error("one decoder read from two encoders")
	}
	if NewDecoder(&stream).Decode(&pair{}) == nil {
		t.Error("a second decoder read from the middle of a stream")
	}
}

func TestNilPointerPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	Append(nil, (*pair)(nil))
}

// The shortcut for the zero time does not confuse it with other times.
func TestZeroTime(t *testing.T) {
	times := []time.Time{{}, time.Unix(5, 0).UTC(), {}}
	message, err := Append(nil, times)
	if err != nil {
		t.Fatal(err)
	}
	decoded := []time.Time{time.Unix(9, 0), {}, time.Unix(9, 0)}
	if err := Decode(message, &decoded); err != nil || !reflect.DeepEqual(decoded, times) {
		t.Errorf("decoded %v (%v), not %v", decoded, err, times)
	}
}

// The cache finds a change at any position of a log that spans many chunks of package compare.
func TestCacheFindsEveryChange(t *testing.T) {
	log := make([]int16, 301)
	for i := range log {
		log[i] = 256
		expected, _ := Append(nil, log)
		if saved, err := appendCached(nil, log); err != nil || !bytes.Equal(saved, expected) {
			t.Fatalf("the change at %d was not saved (%v)", i, err)
		}
	}
}
