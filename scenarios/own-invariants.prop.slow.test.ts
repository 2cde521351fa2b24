/** Compares the calls that an invariant gets with the states of the nodes after every event. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { LabStates } from '../framework/harness/run/internal/lab-states.ts';
import { kvInvariant } from '../kvsrv/index.ts';
import { raftInvariant } from '../raft/index.ts';
import type { NodeState, Step } from '../sim/index.ts';
import { Kernel } from '../sim/kernel/kernel.ts';
import { withCluster } from '../tools/testing/labs.ts';

const SERVERS = ['s0', 's1', 's2'];
const FIELDS = {
  kv: ['entries'],
  raft: 'role term votedFor commitIndex lastApplied snapshotIndex lastIndex matchIndex'.split(' '),
};

function textOf(state: NodeState, fields: readonly string[]): string {
  const values = fields.map((name): unknown => Reflect.get(state, name));
  const lists = values.map((one) => (one instanceof Map ? Object.fromEntries(one) : one));
  return `${state.isUp ? 'up' : 'down'} ${state.incarnation} ${JSON.stringify(lists)}`;
}

/** Returns the distinct states that `inspect` will give for each server, after each event. */
function inspectEveryEvent(fields: readonly string[]): Map<string, string[]> {
  const seen = new Map(SERVERS.map((id) => [id, [] as string[]]));
  const expose = vi.spyOn(LabStates.prototype, 'expose');
  vi.spyOn(Kernel.prototype, 'leave').mockImplementation(function (this: Kernel) {
    Object.assign(this, { inStep: false, current: undefined });
    const states = expose.mock.contexts[0] as LabStates | undefined;
    for (const [id, texts] of seen) {
      const state = states?.inspect(id);
      const text = state ? textOf(state, fields) : texts.at(-1)?.replace(/^up/, 'down');
      if (text !== undefined && text !== texts.at(-1)) texts.push(text);
    }
  });
  return seen;
}

afterEach(() => void vi.restoreAllMocks());

interface Run {
  seed: number;
  keys: number;
  /** The put before which a server crashes, and that server. */
  crashes: [number, string][];
}

const runs = fc.record<Run>({
  seed: fc.nat(1000),
  keys: fc.integer({ min: 1, max: 200 }),
  crashes: fc.array(fc.tuple(fc.nat(199), fc.constantFrom(...SERVERS)), {
    minLength: 1,
    maxLength: 3,
  }),
});

test.each([
  ['kv', kvInvariant],
  ['raft', raftInvariant],
] as const)(
  'an invariant of %s is called for exactly the states of a run',
  async (kind, define) => {
    const property = fc.property(runs, async ({ seed, keys, crashes }) => {
      vi.restoreAllMocks();
      const inspected = inspectEveryEvent(FIELDS[kind]);
      const steps: Pick<Step<NodeState>, 'node' | 'before'>[] = [];
      const spy = define('spy', ({ node, before }) => steps.push({ node, before }) > 0);
      await withCluster(
        'kvraft',
        { seed, invariants: [spy], maxRaftState: 4000 },
        async (cluster) => {
          const client = cluster.client();
          for (let i = 0; i < keys; i++) {
            const down = crashes.filter(([at]) => at % keys === i).map(([, id]) => id);
            for (const id of down) cluster.crash(id);
            if (down.length > 0) await cluster.sleep(20);
            for (const id of new Set(down)) cluster.restart(id);
            await client.put(`k${i}`, 'v', 0);
          }
          await client.put('k0', 'w', 1);
          await cluster.sleep(500);
          for (const id of SERVERS) expect(cluster.inspect(id)!.entries.size).toBe(keys);
        },
      );
      // The states are read only now, so they must not have changed since their calls.
      for (const id of SERVERS) {
        const own = steps.filter(({ node }) => node.id === id);
        expect(own.map(({ node }) => textOf(node, FIELDS[kind]))).toEqual(inspected.get(id));
        for (const [i, { before }] of own.entries())
          expect(before).toBe(own[i - 1]?.node.isUp === true ? own[i - 1]!.node : undefined);
      }
    });
    const examples = [1, 200].map((keys): [Run] => [{ seed: 1, keys, crashes: [[150, 's0']] }]);
    await fc.assert(property, { seed: 1, numRuns: 5, examples });
  },
);
