package program

import (
	"reflect"
	"strings"

	"6.5840/faultlab/host"
)

// Serve registers the RPC handlers of the services that a server's constructor has returned, and
// reports them to the simulator together with the layout of the Raft struct.
func Serve(made ...interface{}) {
	var methods []string
	var shape []byte
	for _, service := range flat(made) {
		methods = append(methods, host.Serve(service)...)
		host.Watch(service)
		if isRaft(service) {
			raft := service
			shape = host.Shape(service)
			Questions["state"] = func(f host.Frame) {
				term, isLeader := getState(raft)
				host.Send(host.Result, f.Id, 0, host.Numbers(term, Yes(isLeader)))
			}
		}
	}
	host.Send(host.Made, 0, 0, []byte(strings.Join(methods, "\n")), shape)
}

// isRaft reports whether service has the methods by which the course's tests use a Raft.
func isRaft(service interface{}) bool {
	return HasMethod(service, "GetState") && HasMethod(service, "Start")
}

// flat replaces each slice among values with its elements.
func flat(values []interface{}) []interface{} {
	var all []interface{}
	for _, value := range values {
		v := reflect.ValueOf(value)
		if !v.IsValid() || v.Kind() != reflect.Slice {
			all = append(all, value)
			continue
		}
		for i := 0; i < v.Len(); i++ {
			all = append(all, v.Index(i).Interface())
		}
	}
	return all
}
