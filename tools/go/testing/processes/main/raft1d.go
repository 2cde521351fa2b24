package main

import (
	"net"
	"net/rpc"
	"os"

	raft "6.5840/raft1"
)

func main() {
	rpc.Register(raft.Make(os.Args[3]))
	listener, err := net.Listen("unix", "/tmp/server-"+os.Args[2])
	if err != nil {
		panic(err)
	}
	rpc.Accept(listener)
}
