// Package tester starts servers as processes, as the course's tester does since 2026.
package tester

import (
	"net/rpc"
	"os"
	"os/exec"
	"time"
)

// TesterClnt is the tester's connection to one server.
type TesterClnt struct {
	*rpc.Client
	Command *exec.Cmd
}

// Start starts server id of group 0, and connects to it once it listens.
func Start(id, fault string) *TesterClnt {
	command := exec.Command("../main/raft1d", "0", id, fault)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	if err := command.Start(); err != nil {
		panic(err)
	}
	for ; ; time.Sleep(100 * time.Millisecond) {
		if client, err := rpc.Dial("unix", "/tmp/server-"+id); err == nil {
			return &TesterClnt{client, command}
		}
	}
}
