import type { Challenge, ClusterState } from '../../framework/authoring/index.ts';
import type { Messages } from './consensus.ts';
import type { PaxosEvent } from './contract.ts';
import { dropAcceptTo, proposeAtS2, run } from './lesson-runs.ts';

/** Returns the number of different values that have been proposed in phase 2. */
function countValues({ servers }: ClusterState): number {
  const events = servers.flatMap((server) => server.revealed<PaxosEvent>('events'));
  return new Set(events.flatMap((event) => (event.type === 'proposed' ? [event.value] : []))).size;
}

export const challenge: Challenge = {
  title: 'Propose a value that contradicts the chosen one',
  text:
    'With this bug, a proposer adopts the first accepted value that an acceptor reports, instead ' +
    'of the highest-numbered one. Make a server propose one value after a different value has ' +
    'been chosen.',
  run,
  bug: 'PX2',
  goal: { check: 'every proposed value is allowed by the promises of a majority' },
  maxMoves: 6,
  hints: [
    'The bug matters only if two acceptors have accepted different values.',
    'The first promise that a proposer receives is from its own acceptor. Make s0 the only ' +
      'server that accepts pizza.',
    'Crash s0, and propose another value at s2. When that value is chosen, restart s0.',
  ],
  milestones: [
    { text: 'Two different values are proposed', isReached: (state) => countValues(state) > 1 },
    {
      text: 'An acceptor reports an earlier proposal in its promise',
      isReached: ({ messages }) =>
        messages.some(
          ({ type, content }) =>
            type === 'promise' &&
            (content as { content: Messages['promise'] }).content.accepted !== undefined,
        ),
    },
  ],
  diff: {
    file: 'systems/paxos/consensus.ts',
    correct: 'const [highest] = accepted.toSorted((a, b) => compare(b.n, a.n));',
    buggy: 'const [highest] = accepted;',
  },
  solution: [
    dropAcceptTo('s1'),
    dropAcceptTo('s2'),
    { do: 'crash', node: 's0', atMs: 10 },
    proposeAtS2(20),
    { do: 'restart', node: 's0', atMs: 100 },
  ],
  debrief:
    'The promises reported two values. Only s0 had accepted pizza, whereas sushi had a higher ' +
    'proposal number and was chosen. A proposer must adopt the highest-numbered value, because ' +
    'no other value can have been chosen.',
};
