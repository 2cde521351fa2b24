package main

import (
	"hash/fnv"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
	ctrler "6.5840/shardctrler"
	"6.5840/shardkv"
)

// shardPrefix returns a letter to put before key, so that an older solution stores the key in the
// shard that the scenarios expect. The scenarios choose a key's shard by its hash, but the course
// up to 2024 chose it by the key's first byte.
func shardPrefix(key string) string {
	hash := fnv.New32a()
	hash.Write([]byte(key))
	return keyInShard(int(hash.Sum32() % ctrler.NShards))
}

// keyInShard returns a one-letter key in the given shard. The first byte of a key determines its
// shard.
func keyInShard(shard int) string {
	letter := 'a'
	for int(letter)%ctrler.NShards != shard {
		letter++
	}
	return string(letter)
}

// admin changes the configuration by calling Join and Leave on the solution's shard controller.
type admin struct {
	service   *ctrler.Clerk
	makeClerk func() *shardkv.Clerk
}

func (a admin) changeTo(groups map[int][]string) {
	present := a.service.Query(-1).Groups
	joining, leaving := map[int][]string{}, []int{}
	for gid, servers := range groups {
		if _, isThere := present[gid]; !isThere {
			joining[gid] = servers
		}
	}
	for gid := range present {
		if _, stays := groups[gid]; !stays {
			leaving = append(leaving, gid)
		}
	}
	if len(joining) > 0 {
		a.service.Join(joining)
	}
	if len(leaving) > 0 {
		a.service.Leave(leaving)
	}
	// Join and Leave return before the shards have moved. The change is complete once a new clerk,
	// which does not know the previous owners, can read from every shard.
	clerk := a.makeClerk()
	for shard := 0; shard < ctrler.NShards; shard++ {
		clerk.Get(keyInShard(shard))
	}
}

func registerAdmin() {
	program.Layers["ctrler"] = func(f host.Frame) {
		service := program.Fill(ctrler.MakeClerk, f)[0].(*ctrler.Clerk)
		program.MakeObject(f, admin{service, func() *shardkv.Clerk {
			return program.Fill(shardkv.MakeClerk, f, end)[0].(*shardkv.Clerk)
		}})
	}
	change := func(f host.Frame) {
		program.Object(f.N).(admin).changeTo(program.ConfigIn(f).Groups)
		host.Send(host.Result, f.Id, 0)
	}
	program.Questions["initConfig"] = change
	program.Questions["changeConfigTo"] = change
	// There is nothing to recover, because the groups move the shards by themselves.
	program.Questions["initController"] = func(f host.Frame) { host.Send(host.Result, f.Id, 0) }
	program.Questions["query"] = func(f host.Frame) {
		c := program.Object(f.N).(admin).service.Query(-1)
		given := program.Config{Num: c.Num, Shards: c.Shards[:], Groups: c.Groups}
		host.Send(host.Result, f.Id, 0, given.Text())
	}
}
