/** The run and the moves that the lesson and its challenge share. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';
import type { Lie } from './lying-log.ts';

export const run: RunSpec = {
  scenario: 'ct/quiet',
  seed: '1',
  params: { browsers: 2, chaosMs: 2500 },
};

/** Returns a move in which an attacker logs a forged certificate, and shows it to b0. */
export const forge = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'forge', browser: 'b0' },
  atMs,
});

export const lie = (op: Lie, atMs: number): Move => ({ do: 'request', intent: { op }, atMs });
