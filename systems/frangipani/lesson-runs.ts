/** The runs and requests that the Frangipani lesson and its challenge share. */
import type { Move, RunSpec } from '../../framework/authoring/index.ts';

/** The lesson's run starts with two idle file servers. */
export const run: RunSpec = {
  scenario: 'frangipani/quiet',
  seed: '1',
  params: { servers: 2, chaosMs: 3000 },
  edits: {
    clients: [
      { id: 'c0', settings: {}, intents: [{ op: 'list', path: '/', server: 0, thinkMs: 0 }] },
    ],
  },
};

export const call = (op: string, path: string, server: number, atMs: number): Move => ({
  do: 'request',
  intent: { op, path, server, thinkMs: 0 },
  atMs,
});
export const create: Move = call('create', '/f0', 0, 100);

/** The paper's default, in which log records stay in memory. The calls may then be lost. */
export const inMemory: Partial<RunSpec> = {
  scenario: 'frangipani/memory-chaos',
  world: { profile: 'steady' },
  edits: { ...run.edits, withoutFaults: true },
};
