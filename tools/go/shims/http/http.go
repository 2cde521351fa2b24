// Package http replaces net/http in files that only call Serve. The real package makes a program
// four times as large.
package http

import "net"

// Serve blocks forever. Requests arrive through the simulator.
func Serve(l net.Listener, handler interface{}) error { select {} }
