// Runs several processes in lockstep. The test process is the root, and owns the clock. At most one
// process runs at a time: the root resumes a child through a pipe, and blocks until the child
// yields. This file passes the turn and the clock. ../os/ gives the payloads their meaning.

package runtime

import "unsafe"

// A child yields after this much virtual time, even if it has runnable goroutines.
const faultlabSliceNs = 1_000_000

// The kinds of frame on the pipes.
const (
	// The receiver gets the turn.
	faultlabTurn = iota
	// The root asks the child to print its stuck goroutines, or all of its blocked goroutines.
	faultlabPrintStuck
	faultlabPrintAll
	// The child exits. The frame holds its last messages.
	faultlabExit
	// The child has printed why the whole run must stop.
	faultlabStopRun
)

// faultlabFrame is the header of a frame. The payload follows it.
type faultlabFrame struct {
	kind, length, nowNs int64
	// From the root: the number of its runnable goroutines, which compete with the child's.
	waiting uint64
	// From a child: when it wants to run again, and the work that it has done in this turn.
	wakeNs, workNs, spentNs, cpuMs int64
}

const faultlabFrameSize = int(unsafe.Sizeof(faultlabFrame{}))

// FaultlabPeer is the process at the other end of a pair of pipes.
type FaultlabPeer struct {
	in, out int32
	// The frame that will be sent next, with room for its header, and the last frame received.
	outgoing, incoming []byte
	next               *FaultlabPeer
}

var faultlabTurns struct {
	// In a child, the root and the child's own name. In the root, nil and an empty string.
	root *FaultlabPeer
	name string
	// The root's children, as a linked list with the oldest one first.
	children *FaultlabPeer
	// The goroutine of a child that is waiting in FaultlabAwaitYield.
	yielder       guintptr
	sliceEndNs    int64
	waitingInRoot uint64
	// True while this process waits for another one, which the watchdog must not count.
	isWaiting bool
}

func faultlabNewPeer(in, out int32) *FaultlabPeer {
	const capacity = 1 << 14
	outgoing := make([]byte, faultlabFrameSize, capacity)
	return &FaultlabPeer{in: in, out: out, outgoing: outgoing, incoming: make([]byte, capacity)}
}

// faultlabJoinRoot makes this process a child if the root has started it, and waits for its first
// turn.
func faultlabJoinRoot() {
	turns := &faultlabTurns
	if turns.name = gogetenv("FAULTLAB_PROCESS"); turns.name == "" {
		return
	}
	pipe := int32(faultlabSetting("FAULTLAB_PIPE"))
	turns.root = faultlabNewPeer(pipe, pipe+1)
	faultlab.startNs = faultlabSetting("FAULTLAB_START_NS")
	// The root enforces the limits on time and work.
	faultlab.deadlineNs, faultlabWork.maxNs = maxWhen, maxWhen
	faketime = 0
	faultlabAwaitTurn()
}

// FaultlabRoot returns the root, or nil if this process is the root.
func FaultlabRoot() *FaultlabPeer {
	return faultlabTurns.root
}

// FaultlabStartNs returns the virtual time at which the test started.
func FaultlabStartNs() int64 {
	return faultlab.startNs
}

// FaultlabAddChild registers a child by the root's ends of its two pipes.
func FaultlabAddChild(in, out int) *FaultlabPeer {
	link := &faultlabTurns.children
	for *link != nil {
		link = &(*link).next
	}
	*link = faultlabNewPeer(int32(in), int32(out))
	return *link
}

// Remove forgets a child that has exited, and closes its pipes.
func (peer *FaultlabPeer) Remove() {
	link := &faultlabTurns.children
	for *link != peer {
		link = &(*link).next
	}
	*link = peer.next
	closefd(peer.in)
	closefd(peer.out)
}

// Queue adds bytes to the payload that the peer gets with its next turn.
func (peer *FaultlabPeer) Queue(payload []byte) {
	peer.outgoing = append(peer.outgoing, payload...)
}

// Resume lets a child run until it yields. It returns the child's payload, which is valid until the
// next call, and the time after which the child wants to run again, or -1 if it has no timer.
func (peer *FaultlabPeer) Resume() (payload []byte, sleepNs int64, isAlive bool) {
	peer.send(faultlabFrame{kind: faultlabTurn, waiting: faultlabQueue.length})
	frame, payload := peer.receive()
	if frame.kind == faultlabStopRun {
		// The child may still be printing its stack. Wait until it has ended.
		peer.receive()
		faultlabPrintTotals()
		exit(1)
	}
	faultlabAddWork(frame.workNs, frame.spentNs)
	faultlabCPU.childrenMs += frame.cpuMs
	sleepNs = max(0, frame.wakeNs-faketime)
	if frame.wakeNs == maxWhen {
		sleepNs = -1
	}
	return payload, sleepNs, frame.kind != faultlabExit
}

// FaultlabAwaitYield blocks a goroutine of a child until the child should yield.
func FaultlabAwaitYield() {
	faultlabTurns.yielder.set(getg())
	gopark(nil, nil, waitReasonSleep, traceBlockSleep, 1)
}

// faultlabTakeYielder returns the goroutine in FaultlabAwaitYield if the child should yield now.
func faultlabTakeYielder() *g {
	turns := &faultlabTurns
	gp := turns.yielder.ptr()
	if gp == nil || faultlabQueue.length > 0 && faketime < turns.sliceEndNs {
		return nil
	}
	turns.yielder = 0
	gp.faultlab.isBlocked = false
	casgstatus(gp, _Gwaiting, _Grunnable)
	return gp
}

// FaultlabYieldToRoot ends a child's turn. It returns the root's payload for the next turn, which
// is valid until the next call.
func FaultlabYieldToRoot() []byte {
	wakeNs := faketime
	if faultlabQueue.length == 0 {
		wakeNs = timeSleepUntil()
	}
	faultlabEndTurn(faultlabTurn, wakeNs)
	return faultlabAwaitTurn()
}

func faultlabEndTurn(kind, wakeNs int64) {
	work := &faultlabWork
	frame := faultlabFrame{kind: kind, wakeNs: wakeNs, workNs: work.totalNs, spentNs: work.spentNs}
	frame.cpuMs = faultlabCPU.ownMs - faultlabCPU.reportedMs
	faultlabCPU.reportedMs += frame.cpuMs
	// The root keeps the totals.
	work.totalNs, work.spentNs = 0, 0
	faultlabTurns.root.send(frame)
}

func faultlabAwaitTurn() []byte {
	turns := &faultlabTurns
	for {
		frame, payload := turns.root.receive()
		switch frame.kind {
		case faultlabTurn:
			turns.sliceEndNs, turns.waitingInRoot = faketime+faultlabSliceNs, frame.waiting
			return payload
		case faultlabExit:
			exit(0)
		}
		systemstack(func() { faultlabPrintBlocked(frame.kind == faultlabPrintAll) })
		turns.root.signal(faultlabTurn)
	}
}

// faultlabAskChildren lets each child print its blocked goroutines. It does not change the run.
//
//go:nowritebarrierrec
func faultlabAskChildren(kind int64) {
	for peer := faultlabTurns.children; peer != nil; peer = peer.next {
		var reply faultlabFrame
		peer.signal(kind)
		peer.read(noescape(unsafe.Pointer(&reply)), faultlabFrameSize)
	}
}

// signal sends a frame without a payload. The scheduler and the watchdog may call it, because it
// does not allocate.
func (peer *FaultlabPeer) signal(kind int64) {
	frame := faultlabFrame{kind: kind, nowNs: faketime}
	peer.write(noescape(unsafe.Pointer(&frame)), faultlabFrameSize)
}

func (peer *FaultlabPeer) send(frame faultlabFrame) {
	faultlabFlushRecords()
	frame.length, frame.nowNs = int64(len(peer.outgoing)-faultlabFrameSize), faketime
	start := unsafe.Pointer(&peer.outgoing[0])
	*(*faultlabFrame)(start) = frame
	peer.write(start, len(peer.outgoing))
	peer.outgoing = peer.outgoing[:faultlabFrameSize]
}

// receive reads one frame and takes over its time. If the peer has died, the kind is faultlabExit.
func (peer *FaultlabPeer) receive() (frame faultlabFrame, payload []byte) {
	for have, need := 0, faultlabFrameSize; have < need; {
		count := peer.read(unsafe.Pointer(&peer.incoming[have]), len(peer.incoming)-have)
		if count <= 0 {
			return faultlabFrame{kind: faultlabExit}, nil
		}
		if have += count; have >= faultlabFrameSize {
			frame = *(*faultlabFrame)(unsafe.Pointer(&peer.incoming[0]))
			need = faultlabFrameSize + int(frame.length)
		}
		if need > len(peer.incoming) {
			peer.incoming = append(peer.incoming, make([]byte, need-len(peer.incoming))...)
		}
	}
	faketime = max(faketime, frame.nowNs)
	return frame, peer.incoming[faultlabFrameSize:][:frame.length]
}

func (peer *FaultlabPeer) read(buffer unsafe.Pointer, size int) int {
	faultlabTurns.isWaiting = true
	count := read(peer.in, buffer, int32(size))
	for count == -_EINTR {
		count = read(peer.in, buffer, int32(size))
	}
	faultlabTurns.isWaiting = false
	return int(count)
}

// write ignores errors, because the next read notices that the peer has died.
func (peer *FaultlabPeer) write(buffer unsafe.Pointer, size int) {
	for done := 0; done < size; {
		count := write1(uintptr(peer.out), add(buffer, uintptr(done)), int32(size-done))
		if count < 0 && count != -_EINTR {
			return
		}
		done += int(max(count, 0))
	}
}
