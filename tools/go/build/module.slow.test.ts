import { mkdirSync, mkdtempSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { assignLabs } from './node-copies.ts';
import { coordinatorAddress } from '../wasm/node-edition-params.ts';
import { filesOf, findModule, findModules, findRenamedPackages } from './node-module.ts';
import { scratchFolder } from '../../test-support/scratch-folder.ts';

const temporary = realpathSync(scratchFolder('faultlab-modules-'));

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(path.join(temporary, 'labs-'));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
  return folder;
}

const RAFT = 'func (rf *Raft) RequestVote(a *A, r *R) { rf.vote() }';
const EMPTY_GET = 'func (kv *KVServer) Get(a *A, r *R) {\n// Your code here.\n}\n';
const HANDLER = 'func (kv *KVServer) Do(a *A, r *R) { kv.do() }';

test('a lab is started if any file of its package has a working handler', () => {
  const started = (files: Record<string, string>): unknown => findModule(folderWith(files)).started;
  expect(started({ 'kvraft/server.go': EMPTY_GET })).toEqual([]);
  expect(started({ 'kvraft/server.go': EMPTY_GET, 'kvraft/rpc.go': HANDLER })).toEqual(['kvraft']);
});

test('a GOPATH layout is named by its own imports', () => {
  const raft = `import "example.com/me/src/labrpc"\n${RAFT}`;
  expect(findModule(folderWith({ 'src/raft/raft.go': raft })).name).toBe('example.com/me/src');
});

test('an unrelated raft folder above the given one is ignored', () => {
  const home = folderWith({ 'raft/node.go': RAFT, 'mit/labs/src/raft/raft.go': RAFT });
  expect(findModule(path.join(home, 'mit')).root).toBe(path.join(home, 'mit/labs/src'));
});

test.skipIf(process.platform === 'win32')('a dangling link is not a source file', () => {
  const folder = folderWith({ 'raft/raft.go': RAFT });
  symlinkSync('nowhere', path.join(folder, 'raft/gone.go'));
  expect(filesOf(findModule(folder))).toEqual(['raft/raft.go']);
});

test('with one copy per lab, each lab comes from its own copy', () => {
  const folder = folderWith({
    'lab2a/raft/raft.go': RAFT,
    'lab2b/raft/raft.go': RAFT,
    'lab3/raft/raft.go': RAFT,
    'lab3/kvraft/server.go': HANDLER,
  });
  const copies = assignLabs(findModules(folder));
  expect(copies.map(({ module, labs }) => [path.basename(module.root), labs])).toEqual([
    ['lab2b', [3]],
    ['lab3', [4]],
  ]);
});

test('a lab in a folder with another name is found, so that it can be reported', () => {
  const folder = folderWith({
    'Lab2/server.go': `package kvsrv\n${HANDLER}`,
    'Lab3/raft/raft.go': `package raft\n${RAFT}`,
  });
  const renamed = [{ folder: path.join(folder, 'Lab2'), name: 'kvsrv' }];
  expect(findRenamedPackages(folder)).toEqual(renamed);
});

test.each([
  ['"/tmp/5840-mr-" + RandString(20)', '/var/tmp/mr-socket'],
  ['fmt.Sprintf("127.0.0.1:%d", port)', '127.0.0.1:20000'],
])("the coordinator's address has the form that the folder's tests use: %s", (value, address) => {
  const root = folderWith({ 'mr/util.go': `func coordinatorSock() string { return ${value} }` });
  expect(coordinatorAddress({ root })).toBe(address);
});

test('two solutions of the same lab are not taken for one', () => {
  const folder = folderWith({ 'first/raft/raft.go': RAFT, 'second/raft/raft.go': RAFT });
  expect(() => assignLabs(findModules(folder))).toThrow('several folders contain the same lab');
});
