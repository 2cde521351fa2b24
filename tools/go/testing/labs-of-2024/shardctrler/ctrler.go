// Package shardctrler is a test stub that stores the configurations on one unreplicated server.
package shardctrler

import (
	"sync"

	"6.5840/labrpc"
	"6.5840/raft"
)

const NShards = 10

type Config struct {
	Num    int
	Shards [NShards]int
	Groups map[int][]string
}

type ShardCtrler struct {
	mu      sync.Mutex
	rf      *raft.Raft
	configs []Config
}

func StartServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister) *ShardCtrler {
	return &ShardCtrler{rf: raft.Make(servers, me, persister, nil), configs: make([]Config, 1)}
}

func (sc *ShardCtrler) Raft() *raft.Raft { return sc.rf }

func (sc *ShardCtrler) Query(num *int, reply *Config) {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	if *num < 0 || *num >= len(sc.configs) {
		*num = len(sc.configs) - 1
	}
	*reply = sc.configs[*num]
}

// Change assigns the shards to the groups in round-robin order.
func (sc *ShardCtrler) Change(groups *map[int][]string, reply *bool) {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	next := Config{Num: len(sc.configs), Groups: *groups}
	for shard, gid := 0, 0; shard < NShards; gid++ {
		if _, isThere := next.Groups[gid]; isThere {
			next.Shards[shard] = gid
			shard++
		}
		gid %= 100
	}
	sc.configs = append(sc.configs, next)
}

// Clerk retries each request at the first server until it gets a reply.
type Clerk struct{ server *labrpc.ClientEnd }

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk { return &Clerk{servers[0]} }

func (ck *Clerk) Query(num int) Config {
	var config Config
	for !ck.server.Call("ShardCtrler.Query", &num, &config) {
	}
	return config
}

func (ck *Clerk) change(edit func(groups map[int][]string)) {
	groups := map[int][]string{}
	for gid, servers := range ck.Query(-1).Groups {
		groups[gid] = servers
	}
	edit(groups)
	for !ck.server.Call("ShardCtrler.Change", &groups, new(bool)) {
	}
}

func (ck *Clerk) Join(joining map[int][]string) {
	ck.change(func(groups map[int][]string) {
		for gid, servers := range joining {
			groups[gid] = servers
		}
	})
}

func (ck *Clerk) Leave(gids []int) {
	ck.change(func(groups map[int][]string) {
		for _, gid := range gids {
			delete(groups, gid)
		}
	})
}
