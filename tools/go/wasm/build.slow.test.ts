import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { replaceImports } from '../build/imports.ts';
import { functionsIn } from '../build/source-text.ts';
import { loopsIn } from '../testing/node-loop-finder.ts';
import { instrument } from './instrument.ts';
import { findModule } from '../build/node-module.ts';
import { buildModule } from './node-build.ts';
import { patchedLibrary } from './node-patches.ts';
import { hashSources } from '../build/node-build-inputs.ts';
import { edited, fixedLeader, hasGo, open, run, withFiles } from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';

const RAFT = 'raft1/raft.go';

const ADDED_METHODS = `package tester

func (p *Persister) SaveState(state []byte) { p.raftstate = state }

func (p *Persister) DurableSize() int { return p.saved.RaftStateSize() }
`;

test('only import declarations are rewritten', () => {
  const source = 'package a; import (s "sync"; "os")\nfunc f() string {\n\treturn "sync"\n}';
  const result = replaceImports(source, ({ alias, path: name }) =>
    name === 'sync' ? { alias, path: 'locks' } : undefined,
  );
  expect(result).toBe(source.replace('s "sync"', ' s "locks"'));
});

test
  .skipIf(!hasGo)
  .each([
    'var s = `\nfor {\n`\n/*\ngoto end\n*/\n',
    'func f() { for s != "x" {<> } }',
    'func f() { for _, c := range []chan<- int{a} {<> } }',
    'func f() { for _, n := range [] int{1} {<> } }',
    'func f() { for k := range map[string] int{"a":1} {<> } }',
    'func f() { for func() bool { for {<> } }() {<> } }',
    'func f() { for größe != "🦊" {<> for {<> } } }',
    'func f() { for { "a syntax error } }',
  ])('loops are instrumented as in %j', (expected) => {
  const source = `package a\n${expected.replaceAll('<>', '')}`;
  const marked = instrument(source, loopsIn(source), 'host').replaceAll(' faultlab.Loop();', '<>');

  expect(marked.slice(marked.indexOf('\n') + 1)).toBe(expected);
});

test('generic functions, generic methods and the methods of generic types are listed', () => {
  const source = `package a
func Max[T interface{ ~int | ~[]byte }](a, b T) T { return a }
func (s *Set[T]) Add(v T) {
	func(k T) map[T]int { return nil }(v)
}
func (s *Set[T]) Map[U interface{ ~int }](f func(T) U) []U { return nil }`;

  expect(functionsIn(source)).toMatchObject([
    { name: 'Max', parameters: 'a, b T', body: 'returna' },
    { name: 'Add', receiver: 'Set' },
    { name: 'Map', receiver: 'Set', parameters: 'f func(T) U', body: 'returnnil' },
  ]);
});

test('the hash covers imported packages next to src/', () => {
  const above = temporaryFolder();
  const module = withFiles(edited(fixedLeader, RAFT, '"sync"', '"sync"; "6.5840/util"'), {
    'util/util.go': 'package util',
  });
  renameSync(module, path.join(above, 'src'));
  for (const name of ['go.mod', 'util']) {
    renameSync(path.join(above, 'src', name), path.join(above, name));
  }
  const before = hashSources(findModule(above));
  writeFileSync(path.join(above, 'util/util.go'), 'package util // edited');
  expect(hashSources(findModule(above))).not.toBe(before);
});

test.each([
  ['_util/a.go', 'import "6.5840/_util"'],
  ['_util/a.go', 'import "../_util"'],
  ['_my module/a.go', 'import "example.com/mine"'],
  ['raft1/a.txt', '//go:embed b.json *.txt'],
  ['raft1/my data/deep/.a', '//go:embed "all:my data"'],
])('the hash covers %s after %s, but no log file', (file, line) => {
  const root = withFiles(fixedLeader, {
    'go.mod': 'module 6.5840\ngo 1.22\nreplace example.com/mine => "./_my module"\n',
    'raft1/more.go': `package raft\n${line}\n`,
    [file]: 'package a',
  });
  const before = hashSources(findModule(root));
  writeFileSync(path.join(root, 'raft1/out.log'), '');
  expect(hashSources(findModule(root))).toBe(before);
  writeFileSync(path.join(root, file), 'package a // edited');
  expect(hashSources(findModule(root))).not.toBe(before);
});

test('a Go release that lacks a patched file is reported as unsupported', () => {
  const toolchain = { root: tmpdir(), version: 'go1.99.0', architecture: 'amd64' };
  expect(() => patchedLibrary(toolchain)).toThrow('go1.99.0 is not supported');
});

describe.skipIf(!hasGo)('the build (skipped without Go)', () => {
  test('accepts what native Go accepts, and a required module that is not used', async () => {
    const check = 'checkNativeBehavior(me, p); return &Server{';
    const checks = path.join(import.meta.dirname, '../testing/habits/native.go');
    const module = withFiles(edited(fixedLeader, RAFT, 'return &Server{', check), {
      'raft1/native.go': readFileSync(checks, 'utf8'),
      'tester1/added.go': ADDED_METHODS,
      'go.mod': 'module 6.5840\n\ngo 1.15\n\nrequire example.com/unused v1.0.0\n',
    });
    const { verdict, reason } = await run(module, 'raft/initial-election');
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });

  test('compiles rejected code once, and again after an edit', async () => {
    const root = withFiles(fixedLeader, { 'raft1/more.go': 'package raft\nvar _ = lost' });
    const build = (): Promise<unknown> =>
      buildModule(findModule(root), 'lab3').catch((error: unknown) => error);
    const first = await build();

    expect(await build()).toBe(first);
    writeFileSync(path.join(root, 'raft1/more.go'), 'package raft\nvar _ = gone');
    expect(String(await build())).toContain('undefined: gone');
  });

  test('does not blame the solution for a field that it has added to Persister', async () => {
    const uses = edited(fixedLeader, RAFT, 'return &Server{', 'p.Saves++; return &Server{');
    const module = withFiles(uses, {
      'tester1/persister.go': 'package tester\n\ntype Persister struct{ Saves int }\n',
    });
    await expect(open(module, 'raft/initial-election')).rejects.toThrow(
      'is not supported: Faultlab replaces tester1/persister.go',
    );
  });
});
