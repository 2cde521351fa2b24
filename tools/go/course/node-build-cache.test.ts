import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { findModules } from '../build/node-module.ts';
import { courseTests, withFiles } from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';
import { withBuildCache, type CachedStep } from './node-build-cache.ts';
import { readTestSuite } from './node-test-suite.ts';

const FILES = {
  'raft/raft.go': 'package raft\nimport "6.824/rpc"',
  'raft/test_test.go': 'package raft',
  'rpc/rpc.go': 'package rpc\nimport "6.824/codec"',
  'codec/codec.go': 'package codec',
  'mr/worker.go': 'package mr',
};

let step: Omit<CachedStep, 'output'>;

beforeEach(() => {
  vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
  const suite = readTestSuite(findModules(withFiles(courseTests, {}))[0]!);
  const toolchain = { version: 'go1.26.1', root: '/go', architecture: 'amd64', settings: 'v1' };
  step = {
    build: { suite, variant: 'plain', toolchain },
    files: new Map(Object.entries(FILES)),
    isOutdated: () => false,
    runtime: new Map([['proc.go', 'package runtime']]),
    flags: ['-tags=faketime'],
    target: 'raft',
    signal: new AbortController().signal,
  };
});
afterEach(() => void vi.unstubAllEnvs());

/** Returns the output of a step whose compiler would write `text`. */
async function outputOf(text: string, changes: Partial<CachedStep> = {}): Promise<string> {
  const output = path.join(temporaryFolder(), 'raft.test');
  await withBuildCache({ ...step, output, ...changes }, () => {
    writeFileSync(output, text);
    return Promise.resolve(undefined);
  });
  return readFileSync(output, 'utf8');
}

const edit = (file: string): Partial<CachedStep> => ({
  files: new Map([...step.files, [file, `${step.files.get(file)} // edited`]]),
});

const withGo = (changes: object): Partial<CachedStep> => ({
  build: { ...step.build, toolchain: { ...step.build.toolchain, ...changes } },
});

function write(file: string): Partial<CachedStep> {
  writeFileSync(path.join(step.build.suite.module.root, file), 'edited');
  return {};
}

test.each<[string, () => Partial<CachedStep>]>([
  ['a source', () => edit('raft/raft.go')],
  ['a new source', () => edit('raft/log.go')],
  ['a package that is imported indirectly', () => edit('codec/codec.go')],
  ['a test', () => edit('raft/test_test.go')],
  ['go.mod', () => write('go.mod')],
  ['a file that is not Go', () => write('raft/fast.s')],
  ['the version of Go', () => withGo({ version: 'go1.26.2' })],
  ["the compiler's settings", () => withGo({ settings: 'v3' })],
  ['the flags', () => ({ flags: ['-race'] })],
  ["Faultlab's runtime", () => ({ runtime: new Map([['proc.go', 'package runtime // new']]) })],
])('builds again after a change of %s', async (_name, change) => {
  await outputOf('old');
  expect(await outputOf('unchanged')).toBe('old');
  expect(await outputOf('new', change())).toBe('new');
});

test('reuses a binary after an edit of a package that it does not import', async () => {
  await outputOf('old');
  expect(await outputOf('new', edit('mr/worker.go'))).toBe('old');
});

test('does not cache the output of an interrupted build', async () => {
  await outputOf('half', { signal: AbortSignal.abort() });
  expect(await outputOf('whole')).toBe('whole');
});
