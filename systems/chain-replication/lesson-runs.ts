/** The runs, moves and helpers of the lesson and its challenge. */
import { type Move, type RunSpec, textRequest } from '../../framework/authoring/index.ts';

/**
 * The run that the steps start from: a chain of three servers, and a client c0. The client performs
 * one operation at the start, so that it already knows which server is the tail.
 */
export const run: RunSpec = {
  scenario: 'chain/quiet',
  seed: '1',
  params: { clients: 1, operations: 1, keys: 1, chaosMs: 2500 },
};

export const append = (atMs: number): Move => textRequest('append', atMs);

/** Bob adds milk while the link from s1 to s2 is slow, and Cleo reads before the milk arrives. */
export const slowLink: readonly Move[] = [
  append(100),
  { do: 'delay', from: 's1', to: 's2', type: 'forward', n: 0, delayMs: 40 },
  textRequest('get', 110),
];

export const cutOffS2: Move = { do: 'partition', sides: [['s2'], ['m0', 's0', 's1']], atMs: 200 };

/** Bob's update gets no further than s1, which then crashes. */
export const crashedMiddle: readonly Move[] = [
  append(100),
  { do: 'drop', from: 's1', to: 's2', type: 'forward', n: 0 },
  { do: 'crash', node: 's1', atMs: 103 },
];
