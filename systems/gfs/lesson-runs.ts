/** The run and the client requests that the GFS lesson, its challenge and free play share. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';

const APPEND = { op: 'append', path: '/log0', thinkMs: 0 };

/** A run with three chunkservers, in which client c0 appends the first record to a file. */
export const run: RunSpec = {
  scenario: 'gfs/quiet',
  seed: '1',
  params: { chunkservers: 3, chaosMs: 3000 },
  edits: { clients: [{ id: 'c0', settings: {}, intents: [APPEND] }] },
};

export const append = (atMs: number): Move => ({ do: 'request', intent: APPEND, atMs });
export const write = (offset: number, size: number, atMs: number): Move => ({
  do: 'request',
  intent: { op: 'write', path: '/data0', offset, size, thinkMs: 0 },
  atMs,
});
export const readThirdReplica = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'read', path: '/log0', replica: 2, thinkMs: 0 },
  atMs,
});
