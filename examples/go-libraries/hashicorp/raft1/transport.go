package raft

import (
	"bytes"
	"errors"
	"io"
	"strconv"
	"time"

	hashicorp "github.com/hashicorp/raft"

	"hashicorpadapter/labrpc"
)

// rpcTimeout limits each RPC. The library sends one request at a time to each follower, and labrpc
// may take seconds to report that a request was lost.
const rpcTimeout = 500 * time.Millisecond

type (
	serverID = hashicorp.ServerID
	address  = hashicorp.ServerAddress
)

// Reply is the library's response to an RPC, or its error.
type Reply[Response any] struct {
	Response Response
	Error    string
}

// SnapshotRequest carries a snapshot, which the library would stream after its request.
type SnapshotRequest struct {
	Request hashicorp.InstallSnapshotRequest
	Data    []byte
}

// transport implements hashicorp.Transport with labrpc.
type transport struct {
	peers       []*labrpc.ClientEnd
	me          int
	requests    chan hashicorp.RPC
	onHeartbeat func(hashicorp.RPC)
}

func newTransport(peers []*labrpc.ClientEnd, me int) *transport {
	return &transport{peers: peers, me: me, requests: make(chan hashicorp.RPC)}
}

func addressOf(server int) address { return address(strconv.Itoa(server)) }

func (t *transport) Consumer() <-chan hashicorp.RPC            { return t.requests }
func (t *transport) LocalAddr() address                        { return addressOf(t.me) }
func (t *transport) EncodePeer(_ serverID, a address) []byte   { return []byte(a) }
func (t *transport) DecodePeer(encoded []byte) address         { return address(encoded) }
func (t *transport) SetHeartbeatHandler(f func(hashicorp.RPC)) { t.onHeartbeat = f }

// AppendEntriesPipeline is not supported, because a pipeline needs a connection that keeps order.
func (t *transport) AppendEntriesPipeline(serverID, address) (hashicorp.AppendPipeline, error) {
	return nil, hashicorp.ErrPipelineReplicationNotSupported
}

func (t *transport) AppendEntries(_ serverID, to address, request *hashicorp.AppendEntriesRequest, response *hashicorp.AppendEntriesResponse) error {
	return call(t, to, "Raft.AppendEntries", *request, response)
}

func (t *transport) RequestVote(_ serverID, to address, request *hashicorp.RequestVoteRequest, response *hashicorp.RequestVoteResponse) error {
	return call(t, to, "Raft.RequestVote", *request, response)
}

func (t *transport) RequestPreVote(_ serverID, to address, request *hashicorp.RequestPreVoteRequest, response *hashicorp.RequestPreVoteResponse) error {
	return call(t, to, "Raft.RequestPreVote", *request, response)
}

func (t *transport) TimeoutNow(_ serverID, to address, request *hashicorp.TimeoutNowRequest, response *hashicorp.TimeoutNowResponse) error {
	return call(t, to, "Raft.TimeoutNow", *request, response)
}

func (t *transport) InstallSnapshot(_ serverID, to address, request *hashicorp.InstallSnapshotRequest, response *hashicorp.InstallSnapshotResponse, data io.Reader) error {
	return call(t, to, "Raft.InstallSnapshot", SnapshotRequest{*request, must(io.ReadAll(data))}, response)
}

// call sends a request and waits for its response, at most for rpcTimeout.
func call[Request, Response any](t *transport, to address, method string, request Request, response *Response) error {
	peer := t.peers[must(strconv.Atoi(string(to)))]
	var reply Reply[Response]
	done := make(chan bool, 1)
	go func() { done <- peer.Call(method, &request, &reply) }()
	timer := time.NewTimer(rpcTimeout)
	defer timer.Stop()
	select {
	case <-timer.C:
		return errors.New("timeout")
	case ok := <-done:
		if !ok {
			return errors.New("no reply")
		}
	}
	if reply.Error != "" {
		return errors.New(reply.Error)
	}
	*response = reply.Response
	return nil
}

// The methods of Raft below are the RPC handlers.

func (rf *Raft) AppendEntries(request *hashicorp.AppendEntriesRequest, reply *Reply[hashicorp.AppendEntriesResponse]) {
	handle := rf.transport.enqueue
	// As in the library's TCP transport, a heartbeat bypasses the library's main goroutine.
	if request.PrevLogEntry == 0 && len(request.Entries) == 0 && request.LeaderCommitIndex == 0 {
		handle = rf.transport.onHeartbeat
	}
	serve(handle, hashicorp.RPC{Command: request}, reply)
}

func (rf *Raft) RequestVote(request *hashicorp.RequestVoteRequest, reply *Reply[hashicorp.RequestVoteResponse]) {
	serve(rf.transport.enqueue, hashicorp.RPC{Command: request}, reply)
}

func (rf *Raft) RequestPreVote(request *hashicorp.RequestPreVoteRequest, reply *Reply[hashicorp.RequestPreVoteResponse]) {
	serve(rf.transport.enqueue, hashicorp.RPC{Command: request}, reply)
}

func (rf *Raft) TimeoutNow(request *hashicorp.TimeoutNowRequest, reply *Reply[hashicorp.TimeoutNowResponse]) {
	serve(rf.transport.enqueue, hashicorp.RPC{Command: request}, reply)
}

func (rf *Raft) InstallSnapshot(request *SnapshotRequest, reply *Reply[hashicorp.InstallSnapshotResponse]) {
	rpc := hashicorp.RPC{Command: &request.Request, Reader: bytes.NewReader(request.Data)}
	serve(rf.transport.enqueue, rpc, reply)
}

func (t *transport) enqueue(rpc hashicorp.RPC) { t.requests <- rpc }

// serve passes a request to the library, and waits for its response.
func serve[Response any](handle func(hashicorp.RPC), rpc hashicorp.RPC, reply *Reply[Response]) {
	responses := make(chan hashicorp.RPCResponse, 1)
	rpc.RespChan = responses
	handle(rpc)
	if result := <-responses; result.Error != nil {
		reply.Error = result.Error.Error()
	} else {
		reply.Response = *result.Response.(*Response)
	}
}
