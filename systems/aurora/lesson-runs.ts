/** The run and the moves that the lesson on quorums and its challenge share. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';

const DEPOSIT = { op: 'write', steps: [{ key: 'k0', add: 50 }], thinkMs: 0 };

/** The run that all steps start from: one protection group, and one client with one deposit. */
export const run: RunSpec = {
  scenario: 'aurora/quiet',
  seed: '1',
  params: { groups: 1, keys: 2, chaosMs: 3000 },
  edits: { clients: [{ id: 'c0', settings: {}, intents: [DEPOSIT] }] },
};

export const deposit = (atMs: number): Move => ({ do: 'request', intent: DEPOSIT, atMs });
export const crash = (atMs: number, ...nodes: string[]): Move[] =>
  nodes.map((node) => ({ do: 'crash', node, atMs }));
