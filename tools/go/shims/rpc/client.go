// Package rpc replaces net/rpc in the student's files. It has the same interface, but calls go
// through the simulated network. See sockets.ts for the other side.
package rpc

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"

	"6.5840/faultlab/codec"
	"6.5840/faultlab/host"
)

// ServerError is an error that the remote method has returned.
type ServerError string

func (e ServerError) Error() string { return string(e) }

var ErrShutdown = errors.New("connection is shut down")

// Client is a connection to another process.
type Client struct {
	address string
	// connection identifies the remote process to the simulator.
	connection []byte
	isClosed   bool
}

// Call is a call that is in progress or has completed.
type Call struct {
	ServiceMethod string
	Args, Reply   interface{}
	Error         error
	Done          chan *Call
}

// Dial connects to the process that listens on the address.
func Dial(network, address string) (*Client, error) {
	if connection := host.CallSimulator("socket", "dial", 0, []byte(network), []byte(address)); len(connection) > 0 {
		return &Client{address: address, connection: connection}, nil
	}
	refused := os.NewSyscallError("connect", syscall.ECONNREFUSED)
	return nil, &net.OpError{Op: "dial", Net: network, Addr: &net.UnixAddr{Name: address, Net: network}, Err: refused}
}

func DialHTTP(network, address string) (*Client, error)           { return Dial(network, address) }
func DialHTTPPath(network, address, path string) (*Client, error) { return Dial(network, address) }

func (c *Client) Call(method string, args interface{}, reply interface{}) error {
	if c.isClosed {
		return ErrShutdown
	}
	var request bytes.Buffer
	if err := codec.NewEncoder(&request).Encode(args); err != nil {
		return err
	}
	response := host.CallSimulator("socket", "call", 0, c.connection, []byte(method), request.Bytes())
	switch {
	case c.isClosed:
		return ErrShutdown
	case len(response) == 0:
		// The remote process has exited. As in net/rpc, later calls fail with ErrShutdown.
		c.isClosed = true
		return io.ErrUnexpectedEOF
	case response[0] == errorPrefix:
		return ServerError(response[1:])
	}
	err := codec.NewDecoder(bytes.NewReader(response[1:])).Decode(reply)
	if host.Traced && reply != nil {
		host.TellCall(c.address, method, args, true, reply)
	}
	return err
}

func (c *Client) Go(method string, args interface{}, reply interface{}, done chan *Call) *Call {
	if done == nil {
		done = make(chan *Call, 10)
	}
	call := &Call{ServiceMethod: method, Args: args, Reply: reply, Done: done}
	go func() {
		call.Error = c.Call(method, args, reply)
		done <- call
	}()
	return call
}

func (c *Client) Close() error {
	if c.isClosed {
		return ErrShutdown
	}
	c.isClosed = true
	return nil
}
