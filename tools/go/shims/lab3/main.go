// This program is a server of lab 3: the solution's Raft, below a service in the simulator.
package main

import (
	"reflect"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	raft "6.5840/raft1"
)

func main() {
	program.Layers["raft"] = makeRaft
	program.Run()
}

func makeRaft(f host.Frame) {
	s := &service{messages: make(chan host.Frame, 1)}
	function := reflect.TypeOf(raft.Make)
	for i := 0; i < function.NumIn(); i++ {
		if t := function.In(i); t.Kind() == reflect.Chan {
			s.applyCh = reflect.MakeChan(reflect.ChanOf(reflect.BothDir, t.Elem()), 0)
		}
	}
	if !s.applyCh.IsValid() {
		program.RejectConstructor(raft.Make, "it takes no channel")
	}
	s.raft = program.Fill(raft.Make, f, s.applyCh.Interface())[0]
	s.isConditional = isConditional(s.raft)
	program.Questions["start"] = func(f host.Frame) {
		index, term, isLeader := program.Start(s.raft, host.Command(f.Parts[1]))
		host.Send(host.Result, f.Id, 0, host.Numbers(index, term, program.Yes(isLeader)))
	}
	program.Questions["snapshot"] = s.snapshot
	program.Questions["taken"] = func(f host.Frame) { s.messages <- f }
	program.Go(s.read)
	program.Serve(s.raft)
}

// isConditional reports whether raft has the CondInstallSnapshot of the 2021 and 2022 editions.
func isConditional(raft interface{}) bool {
	if !program.HasMethod(raft, "CondInstallSnapshot") {
		return false
	}
	t := reflect.ValueOf(raft).MethodByName("CondInstallSnapshot").Type()
	return t.NumIn() >= 3 && t.NumOut() == 1 && t.Out(0).Kind() == reflect.Bool
}

// service connects Raft to the service above it, which runs in the simulator.
type service struct {
	raft    interface{}
	applyCh reflect.Value
	// True if the service must call CondInstallSnapshot before it installs a snapshot.
	isConditional bool
	// True while the simulator's service is applying a message from applyCh. The service's
	// acknowledgement, and any snapshot that it takes meanwhile, are then delivered on the channel
	// `messages`.
	isTaking    bool
	messages    chan host.Frame
	lastApplied int
}

// read receives from applyCh and calls Snapshot in the same goroutine, as the course's tester does.
// A Raft that holds its lock while it sends on applyCh therefore deadlocks here too.
func (s *service) read() {
	for {
		m, ok := s.applyCh.Recv()
		if !ok {
			return
		}
		if !s.apply(m) {
			continue
		}
		s.isTaking = true
		for f := range s.messages {
			if f.Text(0) == "taken" {
				break
			}
			s.compact(f)
		}
		s.isTaking = false
	}
}

func (s *service) snapshot(f host.Frame) {
	if s.isTaking {
		s.messages <- f
	} else {
		s.compact(f)
	}
}

// compact passes a snapshot to Raft.
func (s *service) compact(f host.Frame) {
	host.HasSnapshot = true
	program.Call(s.raft, "Snapshot", int(f.N), f.Parts[1])
}

// apply sends a message to the simulator. It returns false if the course's tester would ignore it.
func (s *service) apply(m reflect.Value) bool {
	if valid := m.FieldByName("SnapshotValid"); valid.IsValid() && valid.Bool() {
		index, term := program.Int(m.FieldByName("SnapshotIndex")), program.Int(m.FieldByName("SnapshotTerm"))
		snapshot := m.FieldByName("Snapshot").Bytes()
		if s.isConditional && !program.Call(s.raft, "CondInstallSnapshot", term, index, snapshot)[0].Bool() {
			return false
		}
		s.lastApplied = index
		host.Received(m)
		host.Send(host.Apply, uint32(term), index, snapshot)
		return true
	}
	index := program.Int(m.FieldByName("CommandIndex"))
	if !m.FieldByName("CommandValid").Bool() || s.isConditional && index <= s.lastApplied {
		return false
	}
	s.lastApplied = index
	command := host.CommandText(m.FieldByName("Command").Interface())
	host.Received(m)
	host.Send(host.Apply, 0, index, nil, command)
	return true
}
