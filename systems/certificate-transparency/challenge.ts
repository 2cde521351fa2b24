import type { Challenge } from '../../framework/authoring/index.ts';
import { forge, lie, run } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: "Hide a forged certificate from the domain's owner",
  text:
    'You are the log. The monitor has a bug: it does not check the entries that it downloads ' +
    "against the signed root. Get Ann's browser to accept a forged certificate without the " +
    'monitor ever finding out.',
  run,
  bug: 'CT5',
  goal: { check: 'a forged certificate is exposed' },
  maxMoves: 3,
  startMs: 300,
  hints: [
    'Your lies are in the "Send request" menu. Ann\'s browser asks for an inclusion proof, so ' +
      'the forged certificate must really be in the tree.',
    'Browsers and the monitor compare their signed roots, so you must sign the same tree for all ' +
      'of them. You can still lie about the entries when the monitor downloads them.',
  ],
  milestones: [
    {
      text: "Ann's browser accepts a forged certificate",
      isReached: ({ operations }) =>
        operations.some(
          ({ input, output }) => (input as { op: string }).op === 'forge' && output === true,
        ),
    },
    {
      text: 'The monitor does not find it',
      isReached: (state) => state.node('monitor').fields['found'] === undefined,
    },
    {
      text: 'No browser or monitor accuses the log',
      isReached: ({ servers }) => servers.every(({ fields }) => fields['accusation'] === undefined),
    },
  ],
  diff: {
    file: 'systems/certificate-transparency/rules.ts',
    correct: 'matchesEntries: (computed, signed) => computed === signed,',
    buggy: 'matchesEntries: () => true,',
  },
  solution: [lie('disguise', 300), forge(350)],
  debrief:
    'Every signed root and proof was valid, but you sent the monitor a harmless entry in place ' +
    'of the forged one. A correct monitor hashes the entries, and notices that the result ' +
    'differs from the signed root.',
};
