// Package labrpc replaces the course's package of the same name with the simulated network.
package labrpc

import "6.5840/faultlab/host"

// ClientEnd is a connection to one server.
type ClientEnd struct{ name string }

// Connect sets the server that Call sends to.
func (e *ClientEnd) Connect(name string) { e.name = name }

// Call returns false if the request or its reply was lost.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	return host.Do(e.name, method, args, reply)
}
