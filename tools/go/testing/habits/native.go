// Checks that a program behaves as in native Go. This file is added to the fixed-leader stub, which
// calls checkNativeBehavior from Make.
package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"net"

	"6.5840/labgob"
	tester "6.5840/tester1"
)

// Detail is registered by server 0 only, and sent to the others.
type Detail struct{ Attempt int }

func checkNativeBehavior(me int, persister *tester.Persister) {
	require := func(holds bool, what string) {
		if !holds {
			panic(what)
		}
	}
	rand.Seed(1)
	require(rand.Int63() != rand.New(rand.NewSource(1)).Int63(), "rand.Seed has an effect")

	listener, err := net.Listen("tcp", "localhost:0")
	require(err == nil && listener != nil, "cannot listen on localhost")

	orders := map[string]bool{}
	for i, set := 0, map[int]bool{1: true, 2: true, 3: true}; i < 50; i++ {
		order := ""
		for key := range set {
			order += fmt.Sprint(key)
		}
		orders[order] = true
	}
	require(len(orders) > 1, "map order does not vary")

	if me == 0 {
		labgob.Register(Detail{})
	}
	var stream bytes.Buffer
	var decoded []interface{}
	require(labgob.NewEncoder(&stream).Encode([]interface{}{Detail{1}, []int64{2}}) == nil, "cannot encode")
	require(gob.NewDecoder(&stream).Decode(&decoded) == nil && decoded[0] == Detail{1}, "cannot decode")

	persister.SaveState([]byte("state"))
	require(persister.DurableSize() == len("state"), "an added method of Persister does not save")
	persister.Save(nil, nil)
}
