/** Tests that verdicts depend neither on the form of a value nor on the kind of a message. */
import { expect, test } from 'vitest';
import type { RunResult } from '../framework/definitions/judge/result.ts';
import {
  makeReplicatedKvServer as referenceServer,
  type MakeReplicatedKvServer,
} from '../kvsrv/index.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import type { Change } from './source-changes.ts';
import { registry } from './testing/caught.ts';
import { loadChanged } from './testing/node-changed-example.ts';

async function run(scenario: string, example: string, ...changes: Change[]): Promise<RunResult> {
  const implementation = await loadChanged(`examples/${example}-async.ts`, changes);
  const options = { implementation, repeat: false };
  return (await runScenario(registry.scenario(scenario), 1, options)).result;
}

test('a snapshot of a deposed leader must not restart the election timer', async () => {
  const accept = 'if (this.acceptLeader(args.term) && index';
  const change: Change = [accept, `this.restartElectionTimer(); ${accept}`];

  expect((await run('raft/stale-repairs', 'raft', change)).reason).toMatch(
    /^no leader was elected/,
  );
});

test('the term in the reply to a snapshot must be adopted', async () => {
  const result = await run('raft/stale-repairs', 'raft', [
    '    this.adoptTerm(reply.term);',
    `if (method !== 'InstallSnapshot') this.adoptTerm(reply.term);
    else if (reply.term > args.term) return undefined;`,
  ]);

  expect(result.reason).toMatch(/still claims to be the leader/);
});

test.each([
  ['ignores it', 'args.term >= this.currentTerm', /still claims to be the leader/],
  [
    'adopts it, but keeps its role',
    '(this.currentTerm = Math.max(this.currentTerm, args.term)) === args.term',
    /has 2 leaders|both/,
  ],
])('a snapshot with a higher term deposes no leader that %s', async (_, accepts, reason) => {
  const result = await run(
    'raft/stale-repairs',
    'raft',
    [
      'if (this.acceptLeader(args.term) && index',
      `const isAccepted = ${accepts};
      if (isAccepted) this.restartElectionTimer();
      if (isAccepted && index`,
    ],
    ['    return this;\n', '    return undefined;\n'],
  );

  expect(result.reason).toMatch(reason);
});

test('a clerk must remember a lost reply from the last server', async () => {
  const result = await run('kvraft/each-rpc', 'kvraft', [
    'isMaybe ||= attempt.isMaybe;',
    'isMaybe ||= attempt.isMaybe && this.leader > 0;',
  ]);

  expect(result.check).toBe('a clerk returns a definite result only if its replies prove it');
});

test("a get without a result is an error of the clerk, and not one of Faultlab's", async () => {
  const result = await run('kvraft/each-rpc', 'kvraft', [
    "if (attempt.kind === 'answered') return attempt.reply;",
    "if (attempt.kind === 'answered') return;",
  ]);

  expect(result.verdict).toBe('crash');
  expect(result.reason).toContain('get() must return {err}, not undefined');
});

test('replicas may return equal results with their fields in another order', async () => {
  const makeReplicatedKvServer: MakeReplicatedKvServer = (env, host) =>
    referenceServer(env, {
      ...host,
      makeRsm: (_, own, machine) =>
        host.makeRsm(env, own, {
          snapshot: () => machine.snapshot(),
          restore: (snapshot) => machine.restore(snapshot),
          doOp(request, index) {
            const fields = Object.entries(machine.doOp(request, index) as object);
            return Object.fromEntries(env.id === 's0' ? fields.toReversed() : fields);
          },
        }),
    });
  const implementation = { name: 'reordered', evaluate: () => ({ makeReplicatedKvServer }) };

  const { result } = await runScenario(registry.scenario('kvraft/old-leader'), 1, {
    implementation,
  });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

test('the memory of a server with a waiting task is not reported as measured', async () => {
  const { verdict, unchecked } = await run('kv/growth', 'kv');

  expect([verdict, unchecked]).toEqual(['pass', [expect.stringContaining('waiting tasks')]]);
});
