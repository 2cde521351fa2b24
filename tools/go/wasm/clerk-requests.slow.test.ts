import { describe, expect, test } from 'vitest';
import { edited, explained, hasGo, open, run, unlockedServer } from '../testing/node-solutions.ts';

const SCENARIO = 'kv/unreliable-net';
const ANSWERED = 'a clerk returns only after a server has sent a result';
const PROVEN = 'a clerk returns a definite result only if its replies prove it';

describe.skipIf(!hasGo)('the requests of a clerk in Go', () => {
  test('show that it has returned without a reply, unless the observers are off', async () => {
    const lenient = await run(unlockedServer, SCENARIO, { params: { checkRules: false } });
    expect((await run(unlockedServer, SCENARIO)).check).toBe(ANSWERED);
    expect(lenient.check).not.toBe(ANSWERED);
  });

  test('show that it has returned ErrVersion after a lost reply', async () => {
    const retrying = [
      'Get", &rpc.GetArgs{Key: key}',
      'Put", &rpc.PutArgs{Key: key, Value: value, Version: version}',
    ]
      .map((args) => `ck.clnt.Call(ck.server, "KVServer.${args}, &reply)`)
      .reduce(
        (module, call) => edited(module, 'kvsrv1/client.go', call, `for !${call} {}`),
        unlockedServer,
      );
    expect((await run(retrying, SCENARIO)).check).toBe(PROVEN);
    expect(await explained(await open(retrying, SCENARIO))).toMatch(/> +\d+ \| +return reply\.Err/);
  });
});
