/** The runs, moves and helpers of the lesson and its challenge. */
import { type Move, type RunSpec, textRequest } from '../../framework/authoring/index.ts';

/** Three replicas without faults. The monitor has set up the first epoch by 300 ms. */
export const quiet: RunSpec = {
  scenario: 'grove/quiet',
  seed: '1',
  params: { spares: 0, silenceMs: 5000 },
  edits: { clients: [] },
};

export const addMilk: Move = textRequest('append', 300);

/** The milk reaches s1 late, and two clients read in the meantime. */
export const slowBackup: readonly Move[] = [
  addMilk,
  { do: 'partition', sides: [['s0'], ['s1']], atMs: 299 },
  textRequest('get', 310),
  textRequest('get', 320),
  { do: 'heal', atMs: 340 },
];

export const quietNames: Readonly<Record<string, string>> = { 'c0.0': 'milk' };
