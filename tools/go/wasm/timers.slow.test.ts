import { expect, test, vi } from 'vitest';
import { edited, fixedLeader, hasGo, run, withFiles } from '../testing/node-solutions.ts';

/** Stops and resets timers at random. With GARBAGE set, it also causes frequent collections. */
const TIMERS = `package raft

import ("math/rand"; "os"; "time"; "6.5840/labrpc")

var garbage []byte

func (s *Server) Ping(args *Args, reply *Reply) {}

func shuffleTimers(peer *labrpc.ClientEnd) {
	var timers []*time.Timer
	for range [6]int{} { timers = append(timers, time.AfterFunc(time.Hour, func() {})) }
	for {
		for _, timer := range timers {
			if rand.Intn(2) == 0 { timer.Stop() } else { timer.Reset(time.Duration(rand.Intn(30e6))) }
		}
		if os.Getenv("GARBAGE") != "" { garbage = make([]byte, 1<<20) }
		peer.Call("Server.Ping", &Args{}, &Reply{})
		time.Sleep(time.Duration(rand.Intn(30e6)))
	}
}`;

test.skipIf(!hasGo)('a collection does not change when stopped and reset timers wake', async () => {
  const started = edited(
    fixedLeader,
    'raft1/raft.go',
    'return &Server{',
    'go shuffleTimers(peers[(me+1)%len(peers)]); return &Server{',
  );
  const module = withFiles(started, { 'raft1/timers.go': TIMERS });
  const plain = await run(module, 'raft/initial-election');
  vi.stubEnv('GARBAGE', '1');
  const collected = await run(module, 'raft/initial-election').finally(() => vi.unstubAllEnvs());
  expect(plain.events).toBeGreaterThan(500);
  expect(collected.digest).toBe(plain.digest);
});
