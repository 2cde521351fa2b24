// Package shardcfg maps keys to shards as the course does.
package shardcfg

import "hash/fnv"

const NShards = 12

func Key2Shard(key string) int {
	hash := fnv.New32a()
	hash.Write([]byte(key))
	return int(hash.Sum32() % NShards)
}
