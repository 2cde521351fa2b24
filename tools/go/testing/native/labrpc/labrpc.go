// Package labrpc delivers RPCs in real time. It has the API of the course's labrpc, so tests that
// are written for this package also work with the course's.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
	"sync"
	"time"
)

// The maximum delay of a message, and the timeout after which a call without a reply fails.
const (
	delay    = time.Millisecond
	patience = 100 * time.Millisecond
)

type Network struct {
	mu      sync.Mutex
	ends    map[interface{}]*ClientEnd
	servers map[interface{}]*Server
}

// ClientEnd is a connection to one server.
type ClientEnd struct {
	net     *Network
	server  interface{}
	enabled bool
}

type Server struct{ services map[string]*Service }

type Service struct {
	name     string
	receiver reflect.Value
}

func MakeNetwork() *Network {
	return &Network{ends: map[interface{}]*ClientEnd{}, servers: map[interface{}]*Server{}}
}

func MakeServer() *Server { return &Server{map[string]*Service{}} }

func MakeService(receiver interface{}) *Service {
	v := reflect.ValueOf(receiver)
	return &Service{reflect.Indirect(v).Type().Name(), v}
}

func (s *Server) AddService(service *Service) { s.services[service.name] = service }

func (n *Network) locked(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *Network) MakeEnd(name interface{}) *ClientEnd {
	end := &ClientEnd{net: n}
	n.locked(func() { n.ends[name] = end })
	return end
}

func (n *Network) Connect(end, server interface{}) {
	n.locked(func() { n.ends[end].server = server })
}

func (n *Network) Enable(end interface{}, enabled bool) {
	n.locked(func() { n.ends[end].enabled = enabled })
}

func (n *Network) AddServer(name interface{}, server *Server) {
	n.locked(func() { n.servers[name] = server })
}

func (n *Network) DeleteServer(name interface{}) { n.locked(func() { n.servers[name] = nil }) }

// Call returns false if no reply arrives, or if the server was replaced during the call.
func (e *ClientEnd) Call(method string, args, reply interface{}) bool {
	server := func() (s *Server) {
		e.net.locked(func() {
			if e.enabled {
				s = e.net.servers[e.server]
			}
		})
		return
	}
	to := server()
	if to == nil {
		time.Sleep(patience)
		return false
	}
	time.Sleep(delay)
	parts := strings.Split(method, ".")
	f := to.services[parts[0]].receiver.MethodByName(parts[1])
	// Copy the arguments, so that the handler shares no memory with the caller.
	given := reflect.New(f.Type().In(0))
	copied(args, given.Interface())
	answer := reflect.New(f.Type().In(1).Elem())
	f.Call([]reflect.Value{given.Elem(), answer})
	isThere := false
	e.net.locked(func() { isThere = e.net.servers[e.server] == to })
	if isThere {
		copied(answer.Interface(), reply)
	}
	return isThere
}

func copied(from, to interface{}) {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(from); err != nil {
		panic(err)
	}
	if err := gob.NewDecoder(&b).Decode(to); err != nil {
		panic(err)
	}
}
