package program

import "6.5840/faultlab/host"

// object is a clerk, a lock or a controller. Its constructor may block, so requests for it can
// arrive before it is ready.
type object struct {
	ready chan struct{}
	value interface{}
}

var objects = map[int32]*object{}

func objectOf(number int32) *object {
	o := objects[number]
	if o == nil {
		o = &object{ready: make(chan struct{})}
		objects[number] = o
	}
	return o
}

// MakeObject registers a new clerk, lock or controller under the id that the simulator's request f
// has assigned to it.
func MakeObject(f host.Frame, value interface{}) {
	o := objectOf(f.N)
	o.value = value
	close(o.ready)
}

// Object returns the object with the given number, and waits until it has been created.
func Object(number int32) interface{} {
	o := objectOf(number)
	<-o.ready
	return o.value
}
