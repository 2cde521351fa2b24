// Code whose meaning careless instrumentation would change. See ../../record/record.slow.test.ts.

package main

import (
	"fmt"
	"math"
	"sync/atomic"
)

type queue struct {
	q     []*int
	count int
	flag  atomic.Bool
}

type flag bool

func (s *queue) next() int { s.count++; return s.count }

func (s *queue) String() string { panic("the recorder must not call a method") }

func isBig(n int) flag { return n > 9 }

func first[T any](all ...T) (zero T) {
	for _, one := range all {
		return one
	}
	return
}

func assignments() {
	s := &queue{q: []*int{new(int)}}
	s.q[0], s.q = nil, s.q[1:]
	list, i := []int{1, 0}, 1
	i, list[i] = 5, 7
	list[list[0]] = 9
	s.flag.Store(true)
	fmt.Println(len(s.q), i, list, s.flag.Load())
}

func order() {
	s := &queue{}
	a, b := s.count, s.next()
	seen := map[int]int{}
	seen[s.count] = s.next()
	c := first(s.count) + s.next()
	d := []int{s.count + 1, s.next(), s.count}
	isSame := s.count == s.next()
	fmt.Println(a, b, seen, c, d, isSame)
}

func untyped(n uint) {
	var small uint8 = 1 << n
	var large uint64 = math.MaxUint64
	var missing *[3]int
	for i := range *missing {
		large -= uint64(i)
	}
	if isBig(10) && n > 1 && large > 1<<63 && small == 1<<n {
		fmt.Println(small, large)
	}
}

func recovery() (result string) {
	var missing *queue
	s := &queue{}
	defer func() { result = fmt.Sprint(recover(), s.count) }()
	defer func() { s.q[0], s.q = nil, nil }()
	s.q = make([]*int, 1)
	missing.count = s.next()
	panic("unreachable")
}

func jumps() int {
	var closures []func() int
outer:
	for i := 0; ; i++ {
		closures = append(closures, func() int { return i })
		switch n := i * 2; {
		case n < 2:
			fallthrough
		case n < 4:
			continue outer
		}
		goto done
	}
done:
	if n := closures[0](); n > 0 {
		return n
	} else if m := closures[1](); m > 0 {
		return m
	} else {
		select {}
	}
}

func behaviour() {
	assignments()
	order()
	untyped(8)
	fmt.Println(recovery(), jumps())
}
