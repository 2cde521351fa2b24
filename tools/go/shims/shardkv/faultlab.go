package shardkv

// RaftOfFaultlab returns the server's Raft, from the field that the course's tests also read.
func (kv *ShardKV) RaftOfFaultlab() interface{} { return kv.rf }
