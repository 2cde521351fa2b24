import { expect, test } from 'vitest';
import { makeRaft, type MakeRaft } from '../../raft/index.ts';
import { closedRaft } from '../../raft/testing/closed-raft.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { lab3 } from './pack.ts';

/** A Raft that neither admits to being the leader nor accepts commands for the first 20 s. */
const slowRaft: MakeRaft = (env, ...rest) => {
  const raft = closedRaft(makeRaft)(env, ...rest);
  const isReady = (): boolean => env.now() >= 20_000;
  return {
    ...raft,
    getState: () => ({ ...raft.getState(), ...(!isReady() && { isLeader: false }) }),
    start: (command) => (isReady() ? raft.start(command) : { index: 0, term: 0, isLeader: false }),
  };
};

test.each(['raft/re-election', 'raft/basic-agree', 'raft/log-shapes'])(
  'limitFactor lets a slow Raft pass %s',
  async (name) => {
    const scenario = new Registry([lab3]).scenario(name);
    const verdictWith = async (limitFactor: number): Promise<string> => {
      const options = { layers: { makeRaft: slowRaft }, params: { limitFactor } };
      return (await runScenario(scenario, 1, options)).result.verdict;
    };

    expect([await verdictWith(1), await verdictWith(5)]).toEqual(['violation', 'pass']);
  },
);

test.each([
  [20_000, 'pass'],
  [40_000, 'violation'],
])(
  'a Raft that applies a command after %i ms gets a %s from a wait of 31 s',
  async (ms, verdict) => {
    const lateRaft: MakeRaft = (env, peers, me, persister, apply) =>
      closedRaft(makeRaft)(env, peers, me, persister, (...args) => {
        env.setTimer(ms, () => void apply(...args));
      });
    const scenario = new Registry([lab3]).scenario('raft/concurrent-starts');

    const { result } = await runScenario(scenario, 1, { layers: { makeRaft: lateRaft } });

    expect(result.verdict).toBe(verdict);
  },
);
