import fs, { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { deleteUnused, keep } from '../build/node-cache.ts';
import {
  cachedInference,
  hashInferenceCode,
  type InferenceInputs,
} from './raft-fields/node-field-cache.ts';

const cache = mkdtempSync(path.join(tmpdir(), 'faultlab-programs-'));
const scratch = mkdtempSync(path.join(tmpdir(), 'faultlab-fields-'));
afterAll(() => {
  for (const folder of [cache, scratch]) rmSync(folder, { recursive: true });
});

test('programs stay for two weeks after they were used last', () => {
  const day = (n: number): Date => new Date(Date.UTC(2026, 0, n));
  for (const [name, used] of [
    ['of January 1', day(1)],
    ['of January 10', day(10)],
  ] as const) {
    const folder = path.join(cache, name);
    mkdirSync(folder);
    writeFileSync(path.join(folder, 'main.wasm'), '');
    keep(folder, used);
  }

  deleteUnused(cache, day(14));
  expect(readdirSync(cache)).toHaveLength(2);
  deleteUnused(cache, day(16));
  expect(readdirSync(cache)).toEqual(['of January 10']);
  deleteUnused(path.join(cache, 'none'), day(16));
});

test('a cache over its size limit loses the oldest programs, but none that is in use', () => {
  const [limited, now] = [path.join(scratch, 'limited'), new Date()];
  for (const hours of [0, 1, 2]) {
    const folder = path.join(limited, String(hours));
    mkdirSync(path.join(folder, 'version'), { recursive: true });
    writeFileSync(path.join(folder, 'version/output'), Buffer.alloc(100));
    keep(folder, new Date(now.getTime() - hours * 3_600_000));
  }
  deleteUnused(limited, now, 250);
  expect(readdirSync(limited)).toEqual(['0', '1']);
  deleteUnused(limited, now, 0);
  expect(readdirSync(limited)).toEqual(['0']);
});

test('a program stays if another command starts to use it while the cache is measured', () => {
  const folder = path.join(scratch, 'shared', 'program');
  mkdirSync(folder, { recursive: true });
  keep(folder, new Date(0));
  const measure = vi.spyOn(fs, 'lstatSync').mockImplementationOnce(() => {
    keep(folder);
    return fs.statSync(folder);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    measure.mockRestore();
    syncBuiltinESMExports();
  });

  deleteUnused(path.dirname(folder));

  expect(readdirSync(path.dirname(folder))).toEqual(['program']);
});

test("the inference of fields works if the program's folder has been deleted", async () => {
  const config = { file: undefined, raftFields: {} };
  const inputs = { folder: path.join(scratch, 'deleted'), variables: {}, config, codeHash: 'a' };

  expect(await cachedInference(inputs, () => Promise.resolve({ note: 'a' }))).toEqual({
    note: 'a',
  });
});

test('the inference of fields runs again if any of its inputs has changed', async () => {
  const config = { file: undefined, raftFields: {} };
  const inputs: InferenceInputs = { folder: scratch, variables: {}, config, codeHash: 'a' };
  const noteFor = async (changes: Partial<InferenceInputs>, note: string): Promise<unknown> =>
    (await cachedInference({ ...inputs, ...changes }, () => Promise.resolve({ note }))).note;

  expect(await noteFor({}, 'first')).toBe('first');
  expect(await noteFor({}, 'unchanged')).toBe('first');
  expect(await noteFor({ codeHash: 'b' }, 'code')).toBe('code');
  expect(await noteFor({ variables: { DEBUG: '1' } }, 'variables')).toBe('variables');
  expect(await noteFor({ config: { ...config, raftFields: false } }, 'config')).toBe('config');
});

test("the hash of the inference's code changes with Raft's invariants", () => {
  const root = path.join(scratch, 'faultlab');
  for (const folder of [
    'tools/go',
    'sim',
    'raft',
    'framework/harness/run',
    'scenarios/lab3-raft/invariants',
  ]) {
    mkdirSync(path.join(root, folder), { recursive: true });
  }
  const hashWith = (source: string): string => {
    writeFileSync(path.join(root, 'scenarios/lab3-raft/invariants/log.ts'), source);
    return hashInferenceCode(root);
  };

  expect(hashWith('old')).toBe(hashWith('old'));
  expect(hashWith('old')).not.toBe(hashWith('new'));
});
