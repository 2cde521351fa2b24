// Package kvtest replaces the parts of the course's package that solutions import.
package kvtest

import (
	"math/rand"

	"6.5840/kvsrv1/rpc"
)

type IKVClerk interface {
	Get(string) (string, rpc.Tversion, rpc.Err)
	Put(string, string, rpc.Tversion) rpc.Err
}

// RandValue returns a random string of n letters.
func RandValue(n int) string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	b := make([]byte, n)
	for i := range b {
		b[i] = letters[rand.Intn(len(letters))]
	}
	return string(b)
}
