import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env, type FaultAction } from '../../sim/index.ts';
import { ListMachine } from '../testing/list-machine.ts';
import { MemoryPersister } from '../testing/memory-persister.ts';
import { ScriptedRaft } from '../testing/scripted-raft.ts';
import type { Rsm, SubmitResult } from './contract.ts';
import { perfectRsm } from '../testing/perfect-rsm.ts';

interface Server {
  readonly env: Env;
  readonly rsm: Rsm;
  readonly machine: ListMachine;
}

/** Runs three servers on `perfectRsm`, each executing `work`. */
async function runScript(
  faults: readonly FaultAction[],
  work: (server: Server) => void,
  { make = perfectRsm(5), clusters = [['s0', 's1', 's2']] } = {},
): Promise<Server[]> {
  const servers = new Map<string, Server>();
  const world = new World(1, { host: nodeHost(), plan: { faults }, isStrict: true });
  for (const me of [0, 1, 2]) {
    const program = (env: Env): void => {
      const machine = new ListMachine();
      const persister = new MemoryPersister();
      const { make: makeRaft } = new ScriptedRaft();
      const peers = clusters.find((ids) => ids.includes(env.id))!.map((id) => env.peer(id));
      const host = { peers, me, persister, maxRaftState: 100, makeRaft };
      const server = { env, rsm: make(env, host, machine), machine };
      servers.set(env.id, server);
      work(server);
    };
    world.addNode(`s${me}`, program, { isSynchronous: true });
  }
  await world.run({ untilMs: 200 });
  expect(world.failure).toBeUndefined();
  return [...servers.values()];
}

const proposeOwnId = ({ env, rsm }: Server): void => rsm.propose!(env.id, () => {});

describe('perfectRsm', () => {
  test('starts every run with an empty log', async () => {
    const make = perfectRsm(5);
    await runScript([], proposeOwnId, { make });
    const [first] = await runScript([], proposeOwnId, { make });
    expect(first!.machine.items).toEqual(['s0', 's1', 's2']);
  });

  test('keeps a separate log for each cluster', async () => {
    const servers = await runScript([], proposeOwnId, { clusters: [['s0', 's1'], ['s2']] });
    expect(servers.map(({ machine }) => machine.items.join())).toEqual(['s0,s1', 's0,s1', 's2']);
  });

  test('applies all requests on all servers in the same order', async () => {
    const answers: SubmitResult[] = [];
    const servers = await runScript([], ({ env, rsm }) => {
      for (const n of [0, 1, 2, 3]) {
        const done = (answer: SubmitResult): void => void answers.push(answer);
        env.setTimer(7 * n, () => rsm.propose!(`${env.id}.${n}`, done));
      }
    });
    const [first] = servers;
    expect(first!.machine.items).toHaveLength(12);
    for (const { machine } of servers) expect(machine.items).toEqual(first!.machine.items);
    expect(answers).toEqual(
      first!.machine.items.map((_item, i, items) => ({
        err: 'OK',
        result: `${i + 1}: ${items.slice(0, i + 1).join(' ')}`,
        index: i + 1,
      })),
    );
  });

  test('replies after its latency, and other servers follow within another', async () => {
    const times: [string, number][] = [];
    await runScript([], ({ env, rsm }) => {
      if (env.id === 's0') {
        env.setTimer(12, () => rsm.propose!('a', () => times.push(['answer', env.now()])));
      } else {
        rsm.readAt!(1, 'how many', () => times.push([env.id, env.now()]));
      }
    });
    expect(times[0]).toEqual(['answer', 17]);
    expect(times.slice(1)).toEqual([
      ['s1', 20],
      ['s2', 20],
    ]);
  });

  test('a restarted server recovers every request that reached the log', async () => {
    const crash: FaultAction = { id: 'f', kind: 'crash', atMs: 32, untilMs: 60, node: 's0' };
    const servers = await runScript([crash], ({ env, rsm }) => {
      if (env.incarnation > 1) return;
      for (const n of [0, 10, 20, 30, 40]) {
        env.setTimer(n, () => rsm.propose!(`${env.id} at ${n}`, () => {}));
      }
    });
    const [first] = servers;
    expect(first!.env.incarnation).toBe(2);
    expect(first!.machine.items).toHaveLength(13);
    expect(first!.machine.items).not.toContain('s0 at 30');
    for (const { machine } of servers) expect(machine.items).toEqual(first!.machine.items);
  });

  test('keeps a copy of each request, as Raft does', async () => {
    const servers = await runScript([], ({ env, rsm }) => {
      if (env.id !== 's0') return;
      const request = { n: 1 };
      rsm.propose!(request, () => {});
      request.n = 2;
    });
    for (const { machine } of servers) expect(machine.items).toEqual([{ n: 1 }]);
  });

  test('reports every server as the leader', async () => {
    const states: unknown[] = [];
    await runScript([], ({ rsm }) => states.push(rsm.getState()));
    expect(states).toEqual([0, 1, 2].map((leader) => ({ term: 1, isLeader: true, leader })));
  });

  test.each([0, -1, Number.NaN])('rejects a latency of %d', (latency) => {
    expect(() => perfectRsm(latency)).toThrow(RangeError);
  });
});
