import type { Intent, RunSpec } from '../../framework/authoring/index.ts';

/** Returns a run without faults, in which one client performs `intents` in order. */
export function runOf(...intents: Intent[]): RunSpec {
  return {
    scenario: 'lambda/quiet',
    seed: '1',
    params: { workers: 2, caches: 5, chaosMs: 1500 },
    edits: { clients: [{ id: 'c0', settings: {}, intents }] },
  };
}
