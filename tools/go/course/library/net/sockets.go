// Gives Dial and Listen the in-memory sockets of ../os/sockets.go when a test runs in several
// processes. Real sockets would deliver their bytes in real time.

package net

import (
	"io"
	"os"
	"syscall"
	"time"
)

// The number of ports that this process has chosen for listeners on port 0.
var faultlabPorts int

// faultlabIsSimulated reports whether the sockets of a network are in memory.
func faultlabIsSimulated(network, address string) bool {
	isStream := network == "unix" || network == "tcp" || network == "tcp4" || network == "tcp6"
	return os.FaultlabIsLockstep() && isStream && address != ""
}

// faultlabResolve returns an address and its name in package os. Every host is this machine.
func faultlabResolve(network, address string) (Addr, string, error) {
	if network == "unix" {
		return &UnixAddr{Name: address, Net: network}, address, nil
	}
	_, service, err := SplitHostPort(address)
	port, _ := parsePort(service)
	if port == 0 {
		faultlabPorts++
		port = 20_000 + (os.Getpid()%400)*100 + faultlabPorts%100
	}
	return &TCPAddr{IP: IPv4(127, 0, 0, 1), Port: port}, (&TCPAddr{Port: port}).String(), err
}

func faultlabDial(network, address string) (Conn, error) {
	addr, name, err := faultlabResolve(network, address)
	if err != nil {
		return nil, &OpError{Op: "dial", Net: network, Err: err}
	}
	socket, err := os.FaultlabDial(name)
	if err != nil {
		return nil, &OpError{Op: "dial", Net: network, Addr: addr, Err: wrapSyscallError("connect", err)}
	}
	return &faultlabConn{socket, addr}, nil
}

func faultlabListen(network, address string) (Listener, error) {
	addr, name, err := faultlabResolve(network, address)
	if err != nil {
		return nil, &OpError{Op: "listen", Net: network, Err: err}
	}
	socket, err := os.FaultlabListen(name)
	if err != nil {
		return nil, &OpError{Op: "listen", Net: network, Addr: addr, Err: wrapSyscallError("bind", err)}
	}
	return &faultlabConn{socket, addr}, nil
}

// faultlabConn implements both Conn and Listener.
type faultlabConn struct {
	*os.FaultlabSocket
	addr Addr
}

func (c *faultlabConn) Accept() (Conn, error) {
	socket, err := c.FaultlabSocket.Accept()
	if err != nil {
		return nil, c.wrap("accept", err)
	}
	return &faultlabConn{socket, c.addr}, nil
}

func (c *faultlabConn) Read(buffer []byte) (int, error) {
	count, err := c.FaultlabSocket.Read(buffer)
	return count, c.wrap("read", err)
}

func (c *faultlabConn) Write(data []byte) (int, error) {
	count, err := c.FaultlabSocket.Write(data)
	return count, c.wrap("write", err)
}

func (c *faultlabConn) Close() error                     { return c.wrap("close", c.FaultlabSocket.Close()) }
func (c *faultlabConn) Addr() Addr                       { return c.addr }
func (c *faultlabConn) LocalAddr() Addr                  { return c.addr }
func (c *faultlabConn) RemoteAddr() Addr                 { return c.addr }
func (c *faultlabConn) SetDeadline(at time.Time) error   { return c.SetReadDeadline(at) }
func (c *faultlabConn) SetWriteDeadline(time.Time) error { return nil }

// wrap returns the error that a real socket would return.
func (c *faultlabConn) wrap(op string, err error) error {
	switch err {
	case nil, io.EOF:
		return err
	case os.ErrClosed:
		err = ErrClosed
	case syscall.EPIPE:
		err = wrapSyscallError(op, err)
	}
	return &OpError{Op: op, Net: c.addr.Network(), Addr: c.addr, Err: err}
}
