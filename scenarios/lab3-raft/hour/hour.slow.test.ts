import { describe, expect, test } from 'vitest';
import {
  persisterStorage,
  raftOf,
  raftPorts,
  raftRules,
  type RaftPorts,
  type RaftRules,
} from '../../../raft/index.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { hour } from './hour.ts';

const params = { minutes: 1 };

// One seed uses a perfect disk, and the other a disk that tears unsynced writes.
test.each(['1', '5'])(
  'one minute of seed %s stays within all resource limits and has enough activity',
  async (seed) => {
    const { result } = await runScenario(hour, seed, { params });
    const { operations, activity } = result;

    expect(result.reason).toBeUndefined();
    expect(operations).toBeGreaterThan(5000);
    expect(activity['under faults']).toBeGreaterThan(200);
    expect(activity['most log entries']).toBeGreaterThan(50);
    expect(activity['most persisted bytes']).toBeGreaterThan(1500);
    expect(activity['most files on a disk']).toBeGreaterThan(50);
  },
);

/** Returns the reference Raft with one I/O or timing function replaced. */
const withPort = (port: Partial<RaftPorts>): object => ({
  makeRaft: raftOf({ rules: raftRules, ports: { ...raftPorts, ...port } }),
});
const withRule = (rule: Partial<RaftRules>): object => ({
  makeRaft: raftOf({ rules: { ...raftRules, ...rule }, ports: raftPorts }),
});

describe('unbounded growth is detected in', () => {
  test.each([
    ['log entries', 'its log, by never compacting it', withRule({ mayCompact: () => false })],
    [
      'persisted bytes',
      'its persisted state, by appending instead of replacing',
      withPort({
        storage(persister) {
          const save = (state: string, snapshot: string | undefined): void => {
            persister.save(persister.readState() + state, snapshot);
          };
          return persisterStorage({ ...persister, save });
        },
      }),
    ],
    [
      'files on a disk',
      'the number of its files',
      withPort({
        apply(env, apply, message) {
          env.disk.save(`applied/${message.index}`, '');
          raftPorts.apply(env, apply, message);
        },
      }),
    ],
    [
      'bytes on a disk',
      'a file of its own',
      withPort({
        apply(env, apply, message) {
          env.disk.append('applied', `${JSON.stringify(message).padEnd(100)}\n`);
          raftPorts.apply(env, apply, message);
        },
      }),
    ],
    [
      'events in the queue',
      'the number of its timers',
      withPort({
        call(env, peer, method, args, done) {
          env.setTimer(10_000_000, () => {});
          raftPorts.call(env, peer, method, args, done);
        },
      }),
    ],
  ])('the %s: %s', async (what, _how, layers) => {
    const { result } = await runScenario(hour, '1', {
      params: { ...params, servers: 3 },
      layers,
      disk: 'perfect',
      faults: [],
    });

    expect(result.class).toBe('performance');
    expect(result.check).toBe(`bound on ${what}`);
  });
});

test('the heap check divides the growth by the operations', async () => {
  const plan = makePlan(hour, '1', { params: { minutes: 10, servers: 1, operationsPerSecond: 1 } });
  const checkAfter = async (growth: number): Promise<string | undefined> => {
    const sizes = [0, growth];
    const heapBytes = (): number => sizes.shift()!;
    return (await runPlan(hour, plan, { host: nodeHost(), heapBytes })).result.checkTitle;
  };

  expect(await checkAfter(100_000)).toBeUndefined();
  expect(await checkAfter(1_000_000)).toBe(
    'memory use does not grow with the number of operations',
  );
});
