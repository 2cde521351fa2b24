// The messages between processes, and the root's routing of them. Every function here except
// faultlabRequest must be called with faultlabMutex held.

package os

import (
	"runtime"
	"syscall"
	"unsafe"
)

// The kinds of message. The first four are requests, to which the root sends a faultlabReply.
const (
	// Listen on the address in data, or stop listening on it.
	faultlabListen = iota
	faultlabUnlisten
	// Connect to the address in data. The listening process gets this message too.
	faultlabDial
	// Ask whether the process with the ID in tag is running.
	faultlabIsAlive
	// The result of a request. tag is an error number, or 0.
	faultlabReply
	// Bytes for a connection. tag is the RPC on whose behalf they were written.
	faultlabData
	faultlabClose
	// Tells a child to run on the core in tag. It does not affect the run.
	faultlabMove
)

type faultlabHeader struct {
	kind, length int64
	// Identifies a request, or one end of a connection. The two ends of a connection differ only in
	// the lowest bit, and the dialing end has the ID of its request.
	id  int64
	tag int64
}

const faultlabHeaderSize = int(unsafe.Sizeof(faultlabHeader{}))

type faultlabMessage struct {
	kind, id, tag int64
	data          []byte
}

// faultlabEnd is one end of a connection, and the process that holds it.
type faultlabEnd struct {
	id  int64
	pid int
}

var (
	// The process that listens on each address. It is 0 if that process has stopped listening.
	faultlabAddresses = map[string]int{}
	// The open ends of all connections, oldest first, and the same by their IDs.
	faultlabEnds    []faultlabEnd
	faultlabHolders = map[int64]int{}

	faultlabRequests     = map[int64]chan syscall.Errno{}
	faultlabRequestCount int64
)

// faultlabNewID returns an even number that no other process uses.
func faultlabNewID() int64 {
	faultlabRequestCount++
	return int64(faultlabPid)<<32 | faultlabRequestCount<<1
}

// faultlabRequest sends a request to the root, and blocks until it has the reply.
func faultlabRequest(message faultlabMessage) error {
	reply := make(chan syscall.Errno, 1)
	faultlabMutex.Lock()
	if message.id == 0 {
		message.id = faultlabNewID()
	}
	faultlabRequests[message.id] = reply
	faultlabSend(message)
	faultlabMutex.Unlock()
	if errno := <-reply; errno != 0 {
		return errno
	}
	return nil
}

// faultlabSend passes a message from this process to the root.
func faultlabSend(message faultlabMessage) {
	if root := runtime.FaultlabRoot(); root != nil {
		faultlabQueue(root, message)
	} else {
		faultlabRoute(faultlabRootPid, message)
	}
}

func faultlabQueue(peer *runtime.FaultlabPeer, message faultlabMessage) {
	header := faultlabHeader{message.kind, int64(len(message.data)), message.id, message.tag}
	peer.Queue(unsafe.Slice((*byte)(unsafe.Pointer(&header)), faultlabHeaderSize))
	peer.Queue(message.data)
}

// faultlabEachMessage decodes a payload. A message's data is valid only while visit runs.
func faultlabEachMessage(payload []byte, visit func(faultlabMessage)) {
	for len(payload) > 0 {
		var header faultlabHeader
		copy(unsafe.Slice((*byte)(unsafe.Pointer(&header)), faultlabHeaderSize), payload)
		data := payload[faultlabHeaderSize:][:header.length]
		visit(faultlabMessage{header.kind, header.id, header.tag, data})
		payload = payload[faultlabHeaderSize+len(data):]
	}
}

// faultlabRoute handles a message that has reached the root.
func faultlabRoute(from int, message faultlabMessage) {
	if message.kind < faultlabReply {
		errno := faultlabServe(from, message)
		faultlabForward(from, faultlabMessage{kind: faultlabReply, id: message.id, tag: int64(errno)})
		return
	}
	if message.kind == faultlabClose {
		faultlabRemoveEnd(message.id)
	}
	message.id ^= 1
	faultlabForward(faultlabHolders[message.id], message)
}

func faultlabServe(from int, request faultlabMessage) syscall.Errno {
	address := string(request.data)
	listener, wasUsed := faultlabAddresses[address]
	switch request.kind {
	case faultlabListen:
		// A program removes a socket's file before it listens again, so only a port can be in use.
		if listener != 0 && address[0] == ':' {
			return syscall.EADDRINUSE
		}
		faultlabAddresses[address] = from
	case faultlabUnlisten:
		if listener == from {
			faultlabAddresses[address] = 0
		}
	case faultlabDial:
		if !wasUsed && address[0] != ':' {
			return syscall.ENOENT
		} else if listener == 0 {
			return syscall.ECONNREFUSED
		}
		for _, end := range []faultlabEnd{{request.id, from}, {request.id ^ 1, listener}} {
			faultlabEnds = append(faultlabEnds, end)
			faultlabHolders[end.id] = end.pid
		}
		request.id ^= 1
		faultlabForward(listener, request)
	case faultlabIsAlive:
		if request.tag != faultlabRootPid && faultlabLiveChild(int(request.tag)) == nil {
			return syscall.ESRCH
		}
	}
	return 0
}

// faultlabForward passes a message from the root to a process, unless that process has exited.
func faultlabForward(to int, message faultlabMessage) {
	if to == faultlabRootPid {
		faultlabDeliver(message)
	} else if child := faultlabLiveChild(to); child != nil {
		faultlabQueue(child.peer, message)
		child.wake()
	}
}

func faultlabRemoveEnd(id int64) {
	delete(faultlabHolders, id)
	for i := len(faultlabEnds) - 1; i >= 0; i-- {
		if faultlabEnds[i].id == id {
			faultlabEnds = append(faultlabEnds[:i], faultlabEnds[i+1:]...)
			return
		}
	}
}

// faultlabCloseSocketsOf does for a process that has exited what the operating system would do.
func faultlabCloseSocketsOf(pid int) {
	for address, listener := range faultlabAddresses {
		if listener == pid {
			faultlabAddresses[address] = 0
		}
	}
	for _, end := range append([]faultlabEnd(nil), faultlabEnds...) {
		if end.pid == pid {
			faultlabRoute(pid, faultlabMessage{kind: faultlabClose, id: end.id})
		}
	}
}
