// Shares the work on type definitions among encoders, and among decoders. labrpc makes a new
// encoder and decoder for each message, so gob would describe, parse and compile the same types
// every time. The bytes on the wire do not change.
//
// The state of a coder depends only on the sequence of definitions that it has sent or received.
// These sequences form a tree, and all coders at one node of the tree share that node's maps.

package gob

import (
	"bytes"
	"io"
	"maps"
	"reflect"
)

// The maximum number of children of a node. Further states are computed again each time.
const faultlabMaxBranches = 64

// faultlabSent is the state of the encoders that have sent the same definitions.
type faultlabSent struct {
	sent map[reflect.Type]typeId
	// The type that leads here from the parent, and the messages that define it.
	via      *userTypeInfo
	messages [][]byte
	children []*faultlabSent
}

var faultlabNothingSent = &faultlabSent{sent: map[reflect.Type]typeId{}}

func (enc *Encoder) faultlabStart() {
	if enc.faultlabState = faultlabNothingSent; faultlabIsCaching {
		enc.sent = faultlabNothingSent.sent
	} else {
		enc.sent = map[reflect.Type]typeId{}
	}
}

// sendTypeDescriptor replaces gob's method, which is renamed to faultlabSendTypeDescriptor.
func (enc *Encoder) sendTypeDescriptor(w io.Writer, state *encoderState, ut *userTypeInfo) {
	described := ut.base
	if ut.externalEnc != 0 {
		described = ut.user
	}
	if _, isSent := enc.sent[described]; isSent || !faultlabIsCaching {
		enc.faultlabSendTypeDescriptor(w, state, ut)
		return
	}
	parent := enc.faultlabState
	for _, child := range parent.children {
		if child.via != ut {
			continue
		}
		enc.faultlabState, enc.sent = child, child.sent
		for _, message := range child.messages {
			state.b.Write(message)
			enc.writeMessage(w, state.b)
		}
		return
	}
	child := &faultlabSent{sent: maps.Clone(enc.sent), via: ut}
	enc.faultlabState, enc.sent = child, child.sent
	enc.faultlabSendTypeDescriptor(w, state, ut)
	if enc.err == nil && len(parent.children) < faultlabMaxBranches {
		parent.children = append(parent.children, child)
	}
}

// faultlabDefined records a definition that gob has just encoded.
func (enc *Encoder) faultlabDefined(message []byte) {
	if faultlabIsCaching {
		enc.faultlabState.messages = append(enc.faultlabState.messages, bytes.Clone(message))
	}
}

// faultlabReceived is the state of the decoders that have received the same definitions.
type faultlabReceived struct {
	wireType     map[typeId]*wireType
	decoderCache map[reflect.Type]map[typeId]**decEngine
	ignorerCache map[typeId]**decEngine
	// The definition that leads here from the parent.
	id         typeId
	definition []byte
	children   []*faultlabReceived
}

func faultlabNewReceived(types map[typeId]*wireType) *faultlabReceived {
	return &faultlabReceived{
		wireType:     types,
		decoderCache: map[reflect.Type]map[typeId]**decEngine{},
		ignorerCache: map[typeId]**decEngine{},
	}
}

var faultlabNothingReceived = faultlabNewReceived(map[typeId]*wireType{})

func (dec *Decoder) faultlabStart() {
	if faultlabIsCaching {
		dec.faultlabEnter(faultlabNothingReceived)
	} else {
		dec.faultlabEnter(faultlabNewReceived(map[typeId]*wireType{}))
	}
}

func (dec *Decoder) faultlabEnter(state *faultlabReceived) {
	dec.faultlabState, dec.wireType = state, state.wireType
	dec.decoderCache, dec.ignorerCache = state.decoderCache, state.ignorerCache
}

// recvType replaces gob's method, which is renamed to faultlabRecvType.
func (dec *Decoder) recvType(id typeId) {
	if !faultlabIsCaching {
		dec.faultlabRecvType(id)
		return
	}
	parent, unread := dec.faultlabState, dec.buf.Bytes()
	for _, child := range parent.children {
		// A definition marks its own end, so input that starts with it is that definition.
		if child.id == id && bytes.HasPrefix(unread, child.definition) {
			dec.buf.Drop(len(child.definition))
			dec.faultlabEnter(child)
			return
		}
	}
	// Parse the definition with the parent's engines, but add it to a copy of the parent's types.
	child := faultlabNewReceived(maps.Clone(parent.wireType))
	dec.wireType = child.wireType
	dec.faultlabRecvType(id)
	dec.faultlabEnter(child)
	if dec.err == nil && len(parent.children) < faultlabMaxBranches {
		child.id, child.definition = id, bytes.Clone(unread[:len(unread)-dec.buf.Len()])
		parent.children = append(parent.children, child)
	}
}
