// Package tester is what solutions use of the course's tester.
package tester

import (
	"fmt"
	"time"

	"6.5840/faultlab/host"
)

// Tgid is the number of a group of servers.
type Tgid int

const (
	GRP0 = 0
	GRP1 = 1
)

// UseRaftStateMachine would put a Raft of the course under the solution's RSM.
var UseRaftStateMachine = false

// MaxRaftState is how large Raft's state may become before a snapshot is due; -1 = there are none.
var MaxRaftState = -1

// TesterClnt and IService are what servers are made with, and what they are.
type (
	TesterClnt struct{}
	IService   interface{}
)

// Clnt is a client's way to servers, by their names.
type Clnt struct{}

// Call returns false if the request or its reply was lost.
func (*Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	if server == Store {
		return host.DoPlain(server, method, args, reply)
	}
	return host.Do(server, method, args, reply)
}

// Store is the server of group 0, which keeps the configurations: one in TypeScript, since those of
// lab 2 lose their data in a crash.
var Store string

// ServerName is how clerks call a server of a group.
func ServerName(group Tgid, server int) string {
	if group == GRP0 && Store != "" {
		return Store
	}
	return fmt.Sprintf("server-%d-%d", group, server)
}

// Annotations of a solution are words for the trace.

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
