// Package program is the main loop of a node. The simulator sends frames that create the layers of
// the solution and call their methods.
package program

import "6.5840/faultlab/host"

var (
	// Layers holds the functions that create a layer, by the layer's name.
	Layers = map[string]func(f host.Frame){}
	// Questions holds the functions that call a method of a layer, by the name of the request.
	Questions = map[string]func(f host.Frame){}
)

// Run handles frames from the simulator. It never returns.
func Run() {
	host.Listen(dispatch)
	select {}
}

func dispatch(f host.Frame) {
	switch f.Op {
	case host.Make:
		Go(func() {
			host.Making++
			Layers[f.Text(0)](f)
			host.Making--
		})
	case host.Request:
		host.Handle(f)
	case host.Answer:
		host.Answered(f)
	case host.Ask:
		Go(func() { Questions[f.Text(0)](f) })
	default:
		host.Control(f)
	}
}
