import { expect, test } from 'vitest';
import { repeatingClient, transfer } from '../../framework/authoring/index.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import type { FaultAction } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { twoPhaseCommit } from './system.ts';

const paxosCommit = twoPhaseCommit.scenarios.find(({ name }) => name === '2pc/paxos-commit')!;
const LEADER = { select: 'those who lead' };
const FOLLOWERS = { select: 'those who do not lead' };

test('a deposed leader cannot abort a transaction whose votes are all chosen', async () => {
  const plan = makePlan(paxosCommit, '1', { params: { coordinators: 1, chaosMs: 6000 } });
  const clients = [repeatingClient('c0', { ...transfer('k1', 'k2'), thinkMs: 2000 }, 2)];
  const during = { atMs: 1990, untilMs: 5000 };
  const faults: FaultAction[] = [
    // The leader replicates both votes, but never learns that they are chosen.
    { id: 'deaf', kind: 'cut', from: FOLLOWERS, to: LEADER, ...during },
    { id: 'mute', kind: 'cut', from: LEADER, to: FOLLOWERS, ...during, atMs: 3000 },
    // Its successor commits the transfer at w0, which then forgets it. w1 stays prepared.
    { id: 'no commit', kind: 'cut', from: FOLLOWERS, to: 'w1', ...during },
    // The old leader resends PREPARE until w0 replies ABORTED.
    {
      id: 'no vote',
      kind: 'loss',
      from: 'w0',
      types: ['prepare.reply'],
      ppm: 1_000_000,
      ...during,
      untilMs: 4500,
    },
  ];

  const { result } = await runScenario(paxosCommit, {
    ...plan,
    profile: 'steady',
    clients,
    faults,
  });
  expect(result.verdict).toBe('pass');
});
