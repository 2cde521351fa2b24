// The run queue, and the two policies for choosing from it.
//
// The typical policy imitates Go's scheduler, so that a test fails about as often as it does under
// go test: a goroutine that has just been woken runs next, and the others run in order. The stress
// policy chooses at random. It finds races that Go's scheduler rarely exposes.

package runtime

const (
	// The maximum number of consecutive handoffs. In a handoff, a goroutine that has just been
	// woken runs next, ahead of the queue.
	faultlabMaxHandoffs = 64
	// When the typical policy would run the oldest runnable goroutine, it picks a random one
	// instead with a probability of 1/faultlabShuffleOdds.
	faultlabShuffleOdds = 8
)

var faultlabIsStress bool

// faultlabQueue is a ring buffer of the runnable goroutines, oldest first.
var faultlabQueue struct {
	slots        [1 << 18]guintptr
	head, length uint64
	// True if the last goroutine in the queue was woken or started by the goroutine that ran last.
	hasHandoff bool
	handoffs   int
}

func faultlabSlot(position uint64) *guintptr {
	queue := &faultlabQueue
	return &queue.slots[(queue.head+position)%uint64(len(queue.slots))]
}

func faultlabPush(gp *g, isHandoff bool) {
	queue := &faultlabQueue
	faultlabSlot(queue.length).set(gp)
	queue.length++
	queue.hasHandoff = isHandoff
}

// faultlabPop removes and returns the goroutine that runs next. The queue must not be empty.
func faultlabPop() *g {
	queue := &faultlabQueue
	isHandoff := queue.hasHandoff && queue.handoffs < faultlabMaxHandoffs && !faultlabIsStress
	queue.hasHandoff = false
	if isHandoff {
		queue.handoffs++
		queue.length--
		return faultlabSlot(queue.length).ptr()
	}
	queue.handoffs = 0
	chosen := faultlabSlot(0)
	if faultlabIsStress || faultlabSchedule.below(faultlabShuffleOdds) == 0 {
		chosen = faultlabSlot(faultlabSchedule.below(queue.length))
	}
	gp := chosen.ptr()
	*chosen = *faultlabSlot(0)
	queue.head++
	queue.length--
	return gp
}
