// Package tester replaces the parts of the course's tester that solutions use. The build adds
// Persister from ../raft/persister.go.
package tester

import (
	"fmt"
	"time"

	"6.5840/faultlab/host"
)

// Tgid identifies a group of servers.
type Tgid int

const (
	GRP0 = 0
	GRP1 = 1
)

// UseRaftStateMachine exists because the course's skeleton reads it. It is always false, so the
// student's Raft is used.
var UseRaftStateMachine = false

// MaxRaftState is the size of Raft's state at which a snapshot is due. -1 disables snapshots.
var MaxRaftState = -1

// TesterClnt and IService appear in the signatures of the functions that start servers.
type (
	TesterClnt struct{}
	IService   interface{}
)

// Clnt lets a client call servers by name.
type Clnt struct{}

// Call returns false if the request or its reply was lost.
func (*Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	if server == Store && !IsStoreInGo {
		return host.DoPlain(server, method, args, reply)
	}
	return host.Do(server, method, args, reply)
}

// Store names the server of group 0, which holds the shard configurations.
var Store string

// IsStoreInGo is true if Store is the student's server of lab 2, and false if it is Faultlab's.
var IsStoreInGo bool

// ServerName returns the name by which clerks address a server.
func ServerName(group Tgid, server int) string {
	if group == GRP0 && Store != "" {
		return Store
	}
	return fmt.Sprintf("server-%d-%d", group, server)
}

// The Annotate functions mark events in the course's visualization. Here they write to the trace.

func Annotate(tag, text, details string)                             { println(tag + ": " + text) }
func AnnotateInterval(tag string, start int64, text, details string) { println(tag + ": " + text) }
func AnnotateContinuous(tag, text, details string)                   { println(tag + ": " + text) }
func AnnotateContinuousEnd(tag string)                               {}
func AnnotateInfo(text, details string)                              { println(text) }
func AnnotateInfoInterval(start int64, text, details string)         { println(text) }
func GetAnnotateTimestamp() int64                                    { return time.Now().UnixNano() }

func AnnotatePoint(tag, text, details string)                  { Annotate(tag, text, details) }
func AnnotatePointColor(tag, text, details, color string)      { Annotate(tag, text, details) }
func AnnotateContinuousColor(tag, text, details, color string) { Annotate(tag, text, details) }
func AnnotateIntervalColor(tag string, start int64, text, details, color string) {
	Annotate(tag, text, details)
}

func AnnotateCheckerBegin(details string)                   { println(details) }
func AnnotateCheckerEnd(text, details, color string)        { println(text) }
func AnnotateCheckerSuccess(text, details string)           { println(text) }
func AnnotateCheckerNeutral(text, details string)           { println(text) }
func AnnotateCheckerFailure(text, details string)           { println(text) }
func AnnotateCheckerFailureBeforeExit(text, details string) { println(text) }

func PostAnnotatorInfoInterval(start int64, text, details string) { println(text) }
func GetAnnotatorTimestamp() int64                                { return GetAnnotateTimestamp() }
