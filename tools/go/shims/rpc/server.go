package rpc

import (
	"bytes"
	"errors"
	"net"
	"reflect"
	"syscall/js"

	"6.5840/faultlab/codec"
	"6.5840/faultlab/host"
)

func init() {
	net.FaultlabBind = func(network, address string) string {
		return js.Global().Call("bind", network, address).String()
	}
}

const (
	DefaultRPCPath   = "/_goRPC_"
	DefaultDebugPath = "/debug/rpc"
)

// Server is an RPC server. All servers of a process share one set of methods, which can be called
// on any address that the process listens on.
type Server struct{}

var (
	DefaultServer = &Server{}
	methods       = map[string]reflect.Value{}
)

func NewServer() *Server { return DefaultServer }

func Register(receiver interface{}) error { return DefaultServer.Register(receiver) }
func RegisterName(name string, receiver interface{}) error {
	return DefaultServer.RegisterName(name, receiver)
}

func (s *Server) Register(receiver interface{}) error {
	return s.RegisterName(reflect.Indirect(reflect.ValueOf(receiver)).Type().Name(), receiver)
}

func (s *Server) RegisterName(name string, receiver interface{}) error {
	v := reflect.ValueOf(receiver)
	errorType := reflect.TypeOf((*error)(nil)).Elem()
	hasMethods := false
	for i := 0; i < v.NumMethod(); i++ {
		t := v.Method(i).Type()
		if t.NumIn() == 2 && t.In(1).Kind() == reflect.Ptr && t.NumOut() == 1 && t.Out(0) == errorType {
			methods[name+"."+v.Type().Method(i).Name] = v.Method(i)
			hasMethods = true
		}
	}
	if !hasMethods {
		return errors.New("rpc.Register: type " + name + " has no exported methods of suitable type")
	}
	return nil
}

// The methods that accept or serve connections have no work to do, because the simulator delivers
// all requests through Handle.

func HandleHTTP()                         {}
func Accept(l net.Listener)               { select {} }
func ServeConn(conn net.Conn)             {}
func (s *Server) HandleHTTP(_, _ string)  {}
func (s *Server) Accept(l net.Listener)   { select {} }
func (s *Server) ServeConn(conn net.Conn) {}

// The first byte of a response says whether a reply or an error message follows.
const (
	replyPrefix = 'r'
	errorPrefix = 'e'
)

// Handle executes a request from another process. The frame holds the method and the arguments.
func Handle(f host.Frame) {
	reply, err := dispatch(f.Text(1), f.Parts[2])
	content := bytes.NewBuffer([]byte{replyPrefix})
	if err == nil {
		err = codec.NewEncoder(content).EncodeValue(reply)
	}
	response := content.Bytes()
	if err != nil {
		response = append([]byte{errorPrefix}, err.Error()...)
	}
	host.Send(host.Result, f.Id, 0, response)
}

func dispatch(name string, content []byte) (reflect.Value, error) {
	method, ok := methods[name]
	if !ok {
		return reflect.Value{}, errors.New("rpc: can't find method " + name)
	}
	t := method.Type()
	args := reflect.New(t.In(0))
	if err := codec.NewDecoder(bytes.NewReader(content)).DecodeValue(args); err != nil {
		return reflect.Value{}, err
	}
	reply := reflect.New(t.In(1).Elem())
	switch reply.Elem().Kind() {
	case reflect.Map:
		reply.Elem().Set(reflect.MakeMap(reply.Elem().Type()))
	case reflect.Slice:
		reply.Elem().Set(reflect.MakeSlice(reply.Elem().Type(), 0, 0))
	}
	err, _ := method.Call([]reflect.Value{args.Elem(), reply})[0].Interface().(error)
	return reply, err
}
