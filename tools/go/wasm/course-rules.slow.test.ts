/** Tests that the simulator's labrpc and Persister follow the rules of the course's own. */
import { describe, expect, test } from 'vitest';
import {
  edited,
  fixedLeader,
  hasGo,
  open,
  run,
  unlockedServer,
  withFiles,
} from '../testing/node-solutions.ts';

const raft = 'raft1/raft.go';

function sendingStruct(decodedType: string): string {
  return withFiles(edited(fixedLeader, raft, '&args', 'args'), {
    'labrpc/labrpc.go': `package labrpc\nfunc dispatch() { reflect.New(${decodedType}) }`,
  });
}

describe.skipIf(!hasGo)('a lab in Go', () => {
  test('fails at the line where its clerk misspells the service', async () => {
    const module = edited(unlockedServer, 'kvsrv1/client.go', 'KVServer.Put', 'KvServer.Put');
    const { reason, stack } = await run(module, 'TestReliablePut');

    expect(reason).toMatch('unknown service in KvServer.Put; expecting one of KVServer.Get');
    expect(stack).toMatch('kvsrv1/client.go:25');
  });

  test('may pass a struct for a pointer only if its labrpc allows that', async () => {
    const strict = await run(sendingStruct('req.argsType'), 'raft/basic-agree');
    const lenient = await run(sendingStruct('method.Type.In(1)'), 'raft/basic-agree');

    expect(strict.reason).toMatch('of type *raft.Args, but the call passes raft.Args');
    expect(lenient.verdict).toBe('pass');
  });

  test('can crash between two saves, except in a plan of 0.14.0', async () => {
    const saves = `if p.RaftStateSize() == 1 { panic("half saved") }
      p.Save([]byte("a"), nil)
      p.Save([]byte("ab"), nil)
      return &Server`;
    const target = await open(
      edited(fixedLeader, raft, 'return &Server', saves),
      'raft/crash-at-save',
    );
    const drawn = target.draw('1');
    const plan = { ...drawn, faults: [{ ...drawn.faults[0]!, nth: 1 }] };
    const { result } = await target.run({ from: { plan }, isTraced: false });

    expect(result.reason).toMatch('half saved');
  });
});
