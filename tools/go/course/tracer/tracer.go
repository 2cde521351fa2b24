// Package tracer records a run of the course's tests. ../trace/node-traced-sources.ts adds it to
// the student's module and inserts the calls to it, and ../trace/raw-trace.ts reads its records.
//
// The tracer never blocks, draws no random number and calls no method of the student's types, so a
// traced run equals the untraced one. Only one goroutine runs at a time, so it needs no locks.
package tracer

import (
	"fmt"
	"hash/crc32"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"time"
)

var (
	// The number of this process among the children of the test, or 0 for the test's own process.
	process, _ = strconv.ParseInt(os.Getenv("FAULTLAB_NUMBER"), 10, 64)
	// The owner of each Raft, clerk and applyCh. The key keeps the object alive.
	owners           = map[interface{}]int64{}
	lastOwner, calls int64
	writtenBytes     int
	record           []byte
	// An outline has only the servers, the faults and the output.
	isOutlined = maxLogBytes > 0
	isDebugged = os.Getenv("FAULTLAB_DEBUG") != ""
	isTraced   = !isDebugged && !isOutlined
)

// owner returns the server or clerk for which the goroutine runs, or 0 for the tester. A server in
// a process of its own has the negated number of that process.
func owner() int64 {
	if process != 0 {
		return -process
	}
	return runtime.FaultlabCurrent().Owner
}

func elapsedNs() int64 {
	return time.Now().UnixNano() - runtime.FaultlabStartNs()
}

func isInOutline(kind string) bool {
	switch kind {
	case "create", "caller", "start", "crash", "peer", "end", "link", "mode", "exit":
		return isOutlined
	}
	return false
}

// hasCalled has the owners whose first call an outline has recorded. The order of those calls gives
// the clerks the same names as in a trace.
var hasCalled = map[int64]bool{}

// emit writes a record if the trace has room for its kind.
// The arguments after the kind are pairs of a key and a value.
func emit(kind string, pairs ...interface{}) {
	if isOutlined && (kind == "call" || kind == "invoke") && !hasCalled[owner()] {
		hasCalled[owner()] = true
		kind, pairs = "caller", nil
	}
	if !(isTraced || isInOutline(kind)) || isDetail(kind) && isFull() {
		return
	}
	if write(kind, pairs...); isDetail(kind) || kind == "fields" {
		spend(len(record))
	}
}

func write(kind string, pairs ...interface{}) {
	if writtenBytes > maxBytes {
		return
	}
	open.goroutine = nil
	record = append(record[:0], "\x1e{\"kind\":\""+kind+"\""...)
	common := []interface{}{"ns", elapsedNs(), "owner", owner(), "call", runtime.FaultlabCurrent().Call}
	pairs = append(common, pairs...)
	for i := 0; i < len(pairs); i += 2 {
		record = append(record, ",\""+pairs[i].(string)+"\":"...)
		if encoded, ok := pairs[i+1].(encodedJSON); ok {
			record = append(record, encoded...)
		} else {
			record = appendValue(record, reflect.ValueOf(pairs[i+1]), 0)
		}
	}
	record = append(record, "}\n"...)
	runtime.FaultlabWriteRecord(record)
	if writtenBytes += len(record); writtenBytes > maxBytes {
		runtime.FaultlabWriteRecord([]byte("\x1e{\"kind\":\"truncated\"}\n"))
	}
}

// Enter makes the goroutine run for the owner of a Raft or a clerk, until the result is called.
func Enter(object interface{}) (leave func()) {
	context := runtime.FaultlabCurrent()
	outer := context.Owner
	// Most calls stay with their owner, and then need no allocation.
	if outer != 0 && owners[object] == outer {
		return func() {}
	}
	if owners[object] == 0 {
		if owners[object] = outer; outer == 0 {
			lastOwner++
			owners[object] = lastOwner
		}
	}
	context.Owner = owners[object]
	return func() { context.Owner = outer }
}

// EnterMachine is Enter for a replicated state machine. The tester of part 4A calls it directly,
// and first does so right after it has created the server.
func EnterMachine(object interface{}) (leave func()) {
	if context := runtime.FaultlabCurrent(); owners[object] == 0 && context.Owner == 0 {
		owners[object] = context.Created
	}
	return Enter(object)
}

// EnterClient is Enter for a clerk, a lock or a controller. A clerk that one of these calls runs
// for its caller.
func EnterClient(object interface{}) (leave func()) {
	if runtime.FaultlabCurrent().Invocation != 0 {
		return func() {}
	}
	return Enter(object)
}

// Create is called by a function that creates a server, with the server's applyCh if it has one.
// The goroutine and those that it starts run for the new server, until the result is called.
func Create(applyCh interface{}) (leave func()) {
	context := runtime.FaultlabCurrent()
	outer := context.Owner
	if outer == 0 {
		lastOwner++
		context.Owner = lastOwner
		emit("create", "stack", callers())
	}
	context.Created = context.Owner
	if applyCh != nil {
		owners[reflect.ValueOf(applyCh).UnsafePointer()] = context.Owner
	}
	return func() { context.Owner = outer }
}

// Call is called when an RPC starts. The result must be called when it returns.
func Call(end interface{}, method string, args, reply interface{}, ok *bool) (returned func()) {
	context := runtime.FaultlabCurrent()
	outer := context.Call
	calls++
	context.Call = process*1e9 + calls
	if isTraced && isFull() {
		return func() {}
	}
	emit("call", "cause", outer, "end", end, "method", method, "value", args, "stack", callers(),
		"invocation", context.Invocation)
	return func() { emit("return", "ok", *ok) }
}

// CurrentCall returns the RPC that the goroutine is making or forwarding.
func CurrentCall() int64 {
	return runtime.FaultlabCurrent().Call
}

// Route is called when the network starts to process a request.
func Route(call int64, server interface{}, isReachable bool) {
	runtime.FaultlabCurrent().Call = call
	if !isFull() {
		emit("route", "server", server, "ok", isReachable)
	}
}

// Handle is called before an RPC handler runs. The result must be called when it has returned.
func Handle(receiver reflect.Value, method string, reply reflect.Value) (handled func()) {
	// Skip the RPCs with which the tester of 2026 controls its server processes.
	service := reflect.Indirect(receiver).Type()
	if strings.HasSuffix(service.PkgPath(), "/tester1") || strings.HasSuffix(method, "RPC") {
		return func() {}
	}
	leave, call := Enter(receiver.Interface()), CurrentCall()
	if isFull() {
		return leave
	}
	emit("handle", "method", method)
	return func() {
		sampleOwner(owner())
		runtime.FaultlabCurrent().Call = call
		emit("reply", "value", reply.Interface())
		leave()
	}
}

// Serve is called for each object that will handle RPCs, right after its server was created.
func Serve(receiver interface{}) {
	created := runtime.FaultlabCurrent().Created
	if process != 0 {
		created = -process
	}
	value := reflect.ValueOf(receiver)
	if value.Kind() != reflect.Ptr || value.IsNil() || value.Elem().Kind() != reflect.Struct {
		return
	}
	owners[receiver] = created
	if value.Elem().Type().Name() == "Raft" {
		watch(value.Elem(), created)
	}
}

// AddServer is called when the server that the goroutine has created last gets its name.
func AddServer(name interface{}) {
	emit("start", "server", name, "owner", runtime.FaultlabCurrent().Created)
}

// Network records a change of the network, such as a link that is disabled.
func Network(kind string, name, value interface{}) {
	emit(kind, "name", name, "value", value)
}

// Saved is called when Raft saves its state, with the snapshot if the call has one.
func Saved(state []byte, snapshots ...[]byte) {
	if !isTraced || isFull() {
		return
	}
	here := site{step: steps}
	runtime.Callers(3, here.stack[:])
	snapshot := "null"
	for _, bytes := range snapshots {
		snapshot = fmt.Sprintf(`{"size":%d,"checksum":%d}`, len(bytes), crc32.ChecksumIEEE(bytes))
	}
	emit("save", "site", here.encode(), "bytes", len(state), "snapshot", encodedJSON(snapshot))
}

// Applied is called when the tester has received a message from an applyCh.
func Applied(applyCh, message interface{}) {
	server := owner()
	if process == 0 {
		server = owners[reflect.ValueOf(applyCh).UnsafePointer()]
	}
	emit("apply", "owner", server, "value", message, "site", siteOf(server, "<-"))
}

// Operation is called when the tester records a finished operation of a clerk. The tester's times
// count from 1970, or from the start of the test.
func Operation(client int, callNs, returnNs int64, input, output interface{}) {
	if start := runtime.FaultlabStartNs(); callNs >= start {
		callNs, returnNs = callNs-start, returnNs-start
	}
	emit("operation", "client", client, "callNs", callNs, "returnNs", returnNs, "input", input, "output", output)
}
