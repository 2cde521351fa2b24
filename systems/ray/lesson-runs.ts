/** The runs that the Ray lessons and their challenge share. */
import type { RunSpec } from '../../framework/authoring/index.ts';

export const params: RunSpec['params'] = { clients: 1, operations: 1, thinkMs: 0, chaosMs: 3000 };
export const run: RunSpec = {
  scenario: 'ray/quiet',
  seed: '1',
  params: { ...params, program: 'borrow' },
};
export const reuse: RunSpec['params'] = { ...params, program: 'reuse' };
