// Package raft uses the newer features of Go, which every way of running a solution must accept.
package raft

import (
	"fmt"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

type queue[T any] struct {
	mu    sync.Mutex
	items []T
}

type numbers = queue[int]

// all is an iterator that blocks.
func (q *queue[T]) all() iter.Seq2[int, T] {
	return func(yield func(int, T) bool) {
		for i := range len(q.items) {
			time.Sleep(time.Millisecond)
			q.mu.Lock()
			item := q.items[i]
			q.mu.Unlock()
			if !yield(i, item) {
				return
			}
		}
	}
}

// convert is a generic method.
func (q *queue[T]) convert[U any](f func(T) U) (converted []U) {
	for _, item := range q.all() {
		converted = append(converted, f(item))
	}
	return converted
}

func (q *queue[T]) find(isWanted func(T) bool) int {
	for i, item := range q.all() {
		if isWanted(item) {
			return i
		}
	}
	return -1
}

func await(flag *atomic.Bool) bool {
	for range 500_000_000 {
		if flag.Load() {
			return true
		}
	}
	return false
}

// checkLanguage panics if a feature gives a wrong result.
func checkLanguage() {
	q := &numbers{items: slices.Collect(slices.Values([]int{3, 4, 5}))}
	var sum atomic.Int64
	var pullers sync.WaitGroup
	for count := range 3 {
		pullers.Go(func() {
			next, stop := iter.Pull2(q.all())
			defer stop()
			for range count + 2 {
				_, item, _ := next()
				sum.Add(int64(item))
			}
		})
	}
	pullers.Wait()
	var flag atomic.Bool
	go flag.Store(true)
	last := new(max(q.find(func(n int) bool { return n == 5 }), 1))
	halves := q.convert[float64](func(n int) float64 { return float64(n) / 2 })
	got := fmt.Sprint(sum.Load(), await(&flag), *last, halves, q.convert(func(n int) bool { return n > 3 }))
	if got != "31 true 2 [1.5 2 2.5] [false true true]" {
		panic(got)
	}
}
