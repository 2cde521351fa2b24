// In-memory stream sockets between the processes of a test. ../net/ wraps them for package net.
// An address is the path of a Unix socket, or a colon and a port. Writes never block.

package os

import (
	"io"
	"runtime"
	"sync"
	"syscall"
	"time"
)

// FaultlabSocket is one end of a connection, or a listener.
type FaultlabSocket struct {
	id      int64
	address string
	changed sync.Cond
	// The writes of the other end that have not been read, or the connections not yet accepted.
	unread                 []faultlabMessage
	unaccepted             []*FaultlabSocket
	isClosed, isPeerClosed bool
	deadline               time.Time
	timer                  *time.Timer
}

var (
	faultlabConnections = map[int64]*FaultlabSocket{}
	faultlabListeners   = map[string]*FaultlabSocket{}
)

func faultlabNewSocket(id int64, address string) *FaultlabSocket {
	return &FaultlabSocket{id: id, address: address, changed: sync.Cond{L: &faultlabMutex}}
}

// faultlabDeliver handles a message that has reached the process that it is meant for.
func faultlabDeliver(message faultlabMessage) {
	socket := faultlabConnections[message.id]
	switch {
	case message.kind == faultlabReply:
		faultlabRequests[message.id] <- syscall.Errno(message.tag)
		delete(faultlabRequests, message.id)
		return
	case message.kind == faultlabMove:
		faultlabPin(int(message.tag))
		return
	case message.kind == faultlabDial:
		if socket = faultlabListeners[string(message.data)]; socket == nil {
			faultlabSend(faultlabMessage{kind: faultlabClose, id: message.id})
			return
		}
		faultlabConnections[message.id] = faultlabNewSocket(message.id, socket.address)
		socket.unaccepted = append(socket.unaccepted, faultlabConnections[message.id])
	case socket == nil:
		return
	case message.kind == faultlabData:
		message.data = append([]byte(nil), message.data...)
		socket.unread = append(socket.unread, message)
	default:
		socket.isPeerClosed = true
	}
	socket.changed.Broadcast()
}

// FaultlabListen returns a listener. The address must not be empty.
func FaultlabListen(address string) (*FaultlabSocket, error) {
	socket := faultlabNewSocket(0, address)
	faultlabMutex.Lock()
	if faultlabListeners[address] == nil || address[0] != ':' {
		faultlabListeners[address] = socket
	}
	faultlabMutex.Unlock()
	return socket, faultlabRequest(faultlabMessage{kind: faultlabListen, data: []byte(address)})
}

// FaultlabDial connects to a listener. The address must not be empty.
func FaultlabDial(address string) (*FaultlabSocket, error) {
	faultlabMutex.Lock()
	socket := faultlabNewSocket(faultlabNewID(), address)
	faultlabConnections[socket.id] = socket
	faultlabMutex.Unlock()
	err := faultlabRequest(faultlabMessage{kind: faultlabDial, id: socket.id, data: []byte(address)})
	if err != nil {
		socket.Close()
	}
	return socket, err
}

// Accept returns the next connection of a listener, or ErrClosed.
func (socket *FaultlabSocket) Accept() (*FaultlabSocket, error) {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	for len(socket.unaccepted) == 0 && !socket.isClosed {
		socket.changed.Wait()
	}
	if socket.isClosed {
		return nil, ErrClosed
	}
	accepted := socket.unaccepted[0]
	socket.unaccepted = socket.unaccepted[1:]
	return accepted, nil
}

// Read returns bytes of at most one write, so that the reader continues the writer's RPC in traces.
func (socket *FaultlabSocket) Read(buffer []byte) (int, error) {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	for ; ; socket.changed.Wait() {
		switch {
		case socket.isClosed:
			return 0, ErrClosed
		case !socket.deadline.IsZero() && !time.Now().Before(socket.deadline):
			return 0, ErrDeadlineExceeded
		case len(socket.unread) > 0:
			first := &socket.unread[0]
			runtime.FaultlabCurrent().Call = first.tag
			count := copy(buffer, first.data)
			if first.data = first.data[count:]; len(first.data) == 0 {
				socket.unread = socket.unread[1:]
			}
			return count, nil
		case socket.isPeerClosed:
			return 0, io.EOF
		}
	}
}

func (socket *FaultlabSocket) Write(data []byte) (int, error) {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	switch {
	case socket.isClosed:
		return 0, ErrClosed
	case socket.isPeerClosed:
		return 0, syscall.EPIPE
	case len(data) > 0:
		faultlabSend(faultlabMessage{faultlabData, socket.id, runtime.FaultlabCurrent().Call, data})
	}
	return len(data), nil
}

// SetReadDeadline makes Read fail from the given time on. The zero time means never.
func (socket *FaultlabSocket) SetReadDeadline(deadline time.Time) error {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	if socket.timer != nil {
		socket.timer.Stop()
	}
	if socket.deadline = deadline; !deadline.IsZero() {
		socket.timer = time.AfterFunc(time.Until(deadline), socket.changed.Broadcast)
	}
	return nil
}

func (socket *FaultlabSocket) Close() error {
	faultlabMutex.Lock()
	defer faultlabMutex.Unlock()
	if socket.isClosed {
		return ErrClosed
	}
	socket.close()
	return nil
}

func (socket *FaultlabSocket) close() {
	socket.isClosed = true
	socket.changed.Broadcast()
	if socket.id != 0 {
		delete(faultlabConnections, socket.id)
		faultlabSend(faultlabMessage{kind: faultlabClose, id: socket.id})
		return
	}
	for _, connection := range socket.unaccepted {
		connection.close()
	}
	if faultlabListeners[socket.address] == socket {
		delete(faultlabListeners, socket.address)
		// The reply is not awaited, so it goes to a channel that nothing reads.
		id := faultlabNewID()
		faultlabRequests[id] = make(chan syscall.Errno, 1)
		faultlabSend(faultlabMessage{kind: faultlabUnlisten, id: id, data: []byte(socket.address)})
	}
}
