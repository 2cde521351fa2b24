// This program is a node of lab 5: a server of a group, or a client.
package main

import (
	"6.5840/faultlab/clerks"
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	shardkv "6.5840/shardkv1"
	"6.5840/shardkv1/shardctrler"
	"6.5840/shardkv1/shardgrp"
	tester "6.5840/tester1"
)

func main() {
	program.Layers["group"] = func(f host.Frame) {
		tester.MaxRaftState = program.SettingsOf(f).MaxRaftState
		program.Serve(program.Fill(shardgrp.StartServerShardGrp, f)...)
	}
	program.Layers["ctrler"] = func(f host.Frame) {
		tester.Store = f.Text(program.Servers)
		program.MakeObject(f, program.Fill(shardctrler.MakeShardCtrler, f)[0])
	}
	clerks.Clerk("clerk", func(f host.Frame) interface{} {
		tester.Store = f.Text(program.Servers)
		ctrler := program.Fill(shardctrler.MakeShardCtrler, f)[0]
		return program.Fill(shardkv.MakeClerk, f, ctrler)[0]
	})
	program.Questions["initConfig"] = withCtrler(func(c *shardctrler.ShardCtrler, f host.Frame) { c.InitConfig(config(f)) })
	program.Questions["changeConfigTo"] = withCtrler(func(c *shardctrler.ShardCtrler, f host.Frame) { c.ChangeConfigTo(config(f)) })
	program.Questions["initController"] = withCtrler(func(c *shardctrler.ShardCtrler, f host.Frame) { c.InitController() })
	program.Questions["query"] = func(f host.Frame) {
		host.Send(host.Result, f.Id, 0, text(program.Object(f.N).(*shardctrler.ShardCtrler).Query()))
	}
	program.Run()
}

// withCtrler returns a handler that runs call on the controller that the frame names.
func withCtrler(call func(*shardctrler.ShardCtrler, host.Frame)) func(host.Frame) {
	return func(f host.Frame) {
		call(program.Object(f.N).(*shardctrler.ShardCtrler), f)
		host.Send(host.Result, f.Id, 0)
	}
}
