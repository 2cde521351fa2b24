import { isGoCode } from '../tools/go/wasm/node-loader.ts';
import type { CodeLoader, UserModules } from '../framework/loader/user-code/node-user-code.ts';
import { vitestForBundle } from '../framework/loader/user-code/node-vitest-module.ts';
import { systemNames } from './node-system-names.ts';

const goLoader: CodeLoader = {
  takes: isGoCode,
  async load(path, wanted, log) {
    // Imported on demand, because most runs have no Go code and the import is slow.
    const { loadGo } = await import('../tools/go/wasm/node-load.ts');
    const { watchRaft } = await import('./lab3-raft/node-go-watch.ts');
    return await loadGo(path, watchRaft, wanted, log);
  },
};

/** Loaders for implementations that are written in other languages. */
export const loaders: readonly CodeLoader[] = [goLoader];

/** Resolves `faultlab/*` imports in user code to the copy of Faultlab that is running. */
export const userModules: UserModules = {
  'faultlab/sim': () => import('../sim/index.ts'),
  'faultlab/raft': () => import('../raft/index.ts'),
  'faultlab/mapreduce': () => import('../mapreduce/index.ts'),
  'faultlab/kvsrv': () => import('../kvsrv/index.ts'),
  'faultlab/shardkv': () => import('../shardkv/index.ts'),
  'faultlab/porcupine-ts': () => import('../porcupine-ts/index.ts'),
  'faultlab/nodejs': () => import('../framework/nodejs/index.ts'),
  'faultlab/systems': () => import('../systems/index.ts'),
  ...Object.fromEntries(systemNames().map(contractModule)),
  // The export `packs` loads every system, so code that does not mention it gets the rest only.
  'faultlab/scenarios': ({ code }) =>
    /\bpacks\b/.test(code) ? import('./index.ts') : import('./api.ts'),
  faultlab: () => import('../framework/authoring/core.ts'),
  vitest: ({ folder }) => vitestForBundle(folder),
};

function contractModule(system: string): [string, () => Promise<unknown>] {
  return [`faultlab/systems/${system}`, () => import(`../systems/${system}/contract.ts`)];
}
