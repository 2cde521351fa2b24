// Each of these tests fails.
package shardkv

import (
	"testing"
	"time"

	"6.5840/labrpc"
	"6.5840/shardkv1/shardctrler"
	"6.5840/shardkv1/shardgrp"
)

const server = "server-1-0"

func start() (*labrpc.Network, *shardgrp.Clerk, *shardctrler.ShardCtrler) {
	network := labrpc.MakeNetwork()
	network.AddServer(server, labrpc.MakeService(shardgrp.StartServerShardGrp()))
	network.Connect("end", server)
	network.Enable("end", true)
	ck := &shardgrp.Clerk{End: network.MakeEnd("end")}
	return network, ck, &shardctrler.ShardCtrler{Group: ck}
}

func checkGet(t *testing.T, ck *shardgrp.Clerk) {
	if _, err := ck.Get("k0"); err != shardgrp.OK {
		t.Fatalf("Get(k0) returns error = %v", err)
	}
}

func TestWrongErr5A(t *testing.T) {
	_, ck, _ := start()
	checkGet(t, ck)
}

func TestOutdatedDelete5A(t *testing.T) {
	_, ck, sck := start()
	sck.Step("InstallShard", 3)
	sck.Step("DeleteShard", 2)
	checkGet(t, ck)
}

func TestIgnoredInstall5A(t *testing.T) {
	_, ck, sck := start()
	for _, num := range []int{3, 4, 2} {
		sck.Step("InstallShard", num)
	}
	checkGet(t, ck)
}

func TestRestart5A(t *testing.T) {
	network, ck, _ := start()
	ck.Put("k0", "a")
	network.DeleteServer(server)
	time.Sleep(time.Second)
	network.AddServer(server, labrpc.MakeService(shardgrp.StartServerShardGrp()))
	checkGet(t, ck)
}

func TestUnregistered5A(t *testing.T) {
	start()
	shardgrp.Persist(shardgrp.Op{})
}

func TestRecovery5B(t *testing.T) {
	_, _, sck := start()
	sck.InitController()
	if sck.Query() == 1 {
		t.Fatal("didn't recover")
	}
}

func TestLargeNumber5A(t *testing.T) {
	_, _, sck := start()
	sck.Step("InstallShard", 1<<62+1)
	t.Fatal("wrong num")
}

func TestUnknownMessage5A(t *testing.T) {
	_, ck, _ := start()
	ck.Put("k0", "a")
	checkGet(t, ck)
	t.Fatal("the servers are untidy")
}

func TestSlow5A(t *testing.T) {
	_, ck, _ := start()
	for {
		ck.Put("k0", "a")
	}
}

func TestPanic5A(t *testing.T) {
	_, ck, _ := start()
	ck.Put("panic", "too long")
}
