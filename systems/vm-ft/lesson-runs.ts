/** The runs, moves and helpers of the lesson and its challenge. */
import { type Move, type RunSpec, textRequest } from '../../framework/authoring/index.ts';

export const run: RunSpec = {
  scenario: 'vm-ft/quiet',
  seed: '1',
  params: { hosts: 2, clients: 1, operations: 1, keys: 1, chaosMs: 450 },
};

export const append = (atMs: number): Move => textRequest('append', atMs);

export const cutApart: Move = { do: 'partition', sides: [['h0'], ['h1']], atMs: 100 };

/**
 * Starts without a cart, and turns off the checks of internal events, so that a run with a bug
 * continues until a client sees the bug.
 */
export const newCart: Partial<RunSpec> = {
  params: { ...run.params, checkEvents: false },
  edits: { clients: [{ id: 'c0', settings: {}, intents: [] }] },
};

/** The log stops reaching h1, Bob reads, h0 crashes, and Cleo reads after h1 has taken over. */
export const takeover: readonly Move[] = [
  cutApart,
  textRequest('get', 110),
  { do: 'crash', node: 'h0', atMs: 140 },
  textRequest('get', 260),
];
