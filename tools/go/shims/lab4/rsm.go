package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/kvraft1/rsm"
	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
)

// machine forwards the calls of the solution's RSM to a state machine in the simulator.
type machine struct{}

func (machine) DoOp(request interface{}) interface{} {
	return host.Command(host.CallSimulator("machine", "doOp", 0, host.CommandText(request)))
}

func (machine) Snapshot() []byte { return host.CallSimulator("machine", "snapshot", 0) }

func (machine) Restore(snapshot []byte) { host.CallSimulator("machine", "restore", 0, snapshot) }

func makeRsm(f host.Frame) {
	labgob.Register(rsm.Op{}) // The course's tests register this type too.
	made := program.Fill(rsm.MakeRSM, f, machine{})[0].(*rsm.RSM)
	program.Questions["submit"] = func(f host.Frame) {
		err, result := made.Submit(host.Command(f.Parts[1]))
		if err == rpc.OK {
			host.Send(host.Result, f.Id, 1, host.CommandText(result))
		} else {
			host.Send(host.Result, f.Id, 0, []byte(err))
		}
	}
	program.Serve(made.Raft())
}
