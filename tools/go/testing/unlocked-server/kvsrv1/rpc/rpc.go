package rpc

type (
	Err      string
	Tversion uint64
)

const (
	OK         = "OK"
	ErrNoKey   = "ErrNoKey"
	ErrVersion = "ErrVersion"
)

type PutArgs struct {
	Key     string
	Value   string
	Version Tversion
}

type PutReply struct{ Err Err }

type GetArgs struct{ Key string }

type GetReply struct {
	Value   string
	Version Tversion
	Err     Err
}
