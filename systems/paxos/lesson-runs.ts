/** The runs, moves and helpers of the lesson and its challenge. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';

/**
 * The lesson's run has three servers. Client c0 proposes the value c0.0 at server s0, and every
 * message takes 0.5 ms.
 */
export const run: RunSpec = { scenario: 'paxos/quiet', seed: '1', params: { waitMs: 50 } };

export const dropAcceptTo = (to: string): Move => ({
  do: 'drop',
  from: 's0',
  to,
  type: 'accept',
  n: 0,
});

export const proposeAtS2 = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'propose', seq: 0, server: 's2', thinkMs: 0 },
  atMs,
});

export const crashS0: Move = { do: 'crash', node: 's0', atMs: 2.2 };
