// A comment "NAME from MARK" says that its line reads NAME from the line with the comment "MARK".

package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"sort"
	"strings"
	"sync"
)

const (
	Follower = iota
	Leader
)

type entry struct {
	term    int
	command any
}

type server struct {
	mu    sync.Mutex
	role  int
	log   []entry
	data  map[string]int
	notes string
}

func use(...any) {}

func (s *server) become(role int) { // parameter
	s.role = role // role from parameter
}

func (s *server) last() (int, bool) {
	return len(s.log) - 1, true // result
}

func (s *server) elements() {
	s.log = append(s.log, entry{1, "a"}) // first
	s.log = append(s.log, entry{2, "b"}) // second
	use(s.log[0].term)                   // s.log[0].term from first
	rest := s.log[1:]
	use(rest[0])             // rest[0] from second
	for _, e := range rest { // rest[0] from second
		use(e)
	}
	alias := s.data
	alias["x"] = 1 // x
	alias["y"] = 2
	use(s.data["x"])               // s.data["x"] from x
	delete(s.data, "x")            // deletion
	if _, ok := s.data["x"]; !ok { // s.data["x"] from deletion
		use()
	}
	servers, name := map[string]*server{}, "a"
	servers[name] = s
	delete(servers[name].data, "y") // nested
	use(s.data["y"])                // s.data["y"] from nested
	index, _ := s.last()            // s.last() from result
	numbers := []int{index, 0}
	sort.Ints(numbers) // sorting
	use(numbers[0])    // numbers[0] from sorting
	fmt.Sscan("7", &index)
	use(index) // index from nowhere
}

func channels() {
	entries := make(chan any)
	original := entry{
		term: 3, // literal
	}
	copied := original
	original.term = 4
	go func() {
		entries <- copied // send
	}()
	switch e := (<-entries).(type) { // <-entries from send
	case entry:
		use(e.term) // e.term from literal
	}
}

func encoding(term, vote int) {
	w := new(bytes.Buffer)
	e := gob.NewEncoder(w)
	e.Encode(term) // term
	e.Encode(vote)
	d := gob.NewDecoder(bytes.NewBuffer(bytes.Clone(w.Bytes())))
	if d.Decode(&vote) == nil { // encoded value from term
		use(vote)
	}
}

func flows() {
	encoding(1, 2)
	s := &server{role: Follower, data: map[string]int{}, notes: strings.Repeat("again; ", 20)}
	s.become(Leader)
	s.notes += "again; "
	role := &s.role
	*role = 0
	s.elements()
	channels()
	s.mu.Lock() // holder
	go func() { s.mu.Unlock() }()
	s.mu.Lock() // s.mu from holder
	missing := len(s.log)
	use(s.log[missing])
}
