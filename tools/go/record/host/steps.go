// This file is added to ../../shims/host in a build that records the solution's code.

package host

import (
	"unsafe"

	"6.5840/faultlab/recorder"
)

// The steps of one call into the program are dropped once they fill half of this buffer.
var steps [1 << 20]byte

// The simulator reads the steps after each call into the program, and resets their length.
func init() {
	mailbox.stepsPtr = address(unsafe.Pointer(&steps))
	onSend, onReceive = recorder.Output, recorder.Received
	recorder.IsOn = func() bool {
		return mailbox.skipsSteps == 0 && int(mailbox.stepsLen) < len(steps)/2
	}
	recorder.Write = func(step []byte) {
		mailbox.stepsLen += uint32(copy(steps[mailbox.stepsLen:], step))
	}
}
