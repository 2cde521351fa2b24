/** The runs that the Spark lessons and their challenge share. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';

export const params: RunSpec['params'] = { clients: 1, operations: 1, thinkMs: 0, chaosMs: 3000 };
export const run: RunSpec = {
  scenario: 'spark/quiet',
  seed: '1',
  params: { ...params, program: 'regression' },
};
export const pageRank: RunSpec['params'] = { ...params, program: 'pagerank' };

export const crashBeforeShuffle: readonly Move[] = [
  { do: 'pause', node: 'w0', atMs: 20 },
  { do: 'crash', node: 'w1', atMs: 150 },
  { do: 'resume', node: 'w0', atMs: 200 },
];
