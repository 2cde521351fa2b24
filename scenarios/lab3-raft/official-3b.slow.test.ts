import { expect, test } from 'vitest';
import { makeRaft, type Command, type MakeRaft, type Raft } from '../../raft/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';

const registry = new Registry(packs);

/**
 * Returns the reference Raft, except that the `n`-th command that each server receives as leader is
 * handled by the given `start` function.
 */
function atStart(n: number, start: (raft: Raft, command: Command) => ReturnType<Raft['start']>) {
  const make: MakeRaft = (...args) => {
    const raft = makeRaft(...args);
    let accepted = 0;
    return {
      ...raft,
      start(command) {
        if (!raft.getState().isLeader) return raft.start(command);
        return ++accepted === n ? start(raft, command) : raft.start(command);
      },
    };
  };
  return { makeRaft: Object.assign(make, { isSynchronous: true }) };
}

const rejecting = atStart(4, (raft) => ({ ...raft.getState(), index: -1, isLeader: false }));
const skipping = atStart(4, (raft, command) => {
  raft.start('somebody else');
  return raft.start(command);
});
const swapping = atStart(4, (raft) => raft.start('another command'));

const APPEARS = 'every command that the leader accepts is committed';
const STRICTER = [
  'a leader accepts every command',
  'concurrent commands get consecutive indices',
] as const;

test.each([
  ['raft/count', [STRICTER[0], 'commands get consecutive indices', APPEARS]],
  ['raft/concurrent-starts', [APPEARS, STRICTER[1], APPEARS]],
])('%s fails the course test, and also fails with the stricter rules', async (name, expected) => {
  for (const [i, layers] of [rejecting, skipping, swapping].entries()) {
    const check = expected[i]!;
    const verdicts = { all: 'violation', course: isStricter(check) ? 'pass' : 'violation' };
    for (const [rules, verdict] of Object.entries(verdicts)) {
      const options = { layers, params: { rules } };
      const { result } = await runScenario(registry.scenario(name), 1, options);
      expect(result).toMatchObject(
        verdict === 'pass' ? { verdict } : { verdict, checkTitle: check },
      );
    }
  }
});

function isStricter(check: string): boolean {
  return STRICTER.some((name) => name === check);
}
