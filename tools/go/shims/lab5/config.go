package main

import (
	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
)

// config converts the configuration in a frame to the course's type.
func config(f host.Frame) *shardcfg.ShardConfig {
	given := program.ConfigIn(f)
	c := shardcfg.MakeShardConfig()
	c.Num = shardcfg.Tnum(given.Num)
	for i, gid := range given.Shards {
		c.Shards[i] = tester.Tgid(gid)
	}
	for gid, servers := range given.Groups {
		c.Groups[tester.Tgid(gid)] = servers
	}
	return c
}

// text encodes a configuration for the simulator.
func text(c *shardcfg.ShardConfig) []byte {
	given := program.Config{Num: int(c.Num), Groups: map[int][]string{}}
	for _, gid := range c.Shards {
		given.Shards = append(given.Shards, int(gid))
	}
	for gid, servers := range c.Groups {
		given.Groups[int(gid)] = servers
	}
	return given.Text()
}
