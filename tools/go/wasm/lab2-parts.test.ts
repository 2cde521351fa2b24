import { expect, onTestFinished, test } from 'vitest';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findModule } from '../build/node-module.ts';
import { lab2Notes } from './node-lab2-parts.ts';
import { createOverlay } from './node-overlay.ts';

test.each([
  ['MakeLock', true, []],
  ['NewLock', false, ["kvsrv1/lock has no function MakeLock, so Faultlab's code replaces it"]],
])('if lab 2 has %s, lab 4 calls its lock: %s', (make, isCalled, notes) => {
  const root = mkdtempSync(path.join(tmpdir(), 'faultlab-lab2-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(path.join(root, 'kvsrv1/lock'), { recursive: true });
  writeFileSync(path.join(root, 'go.mod'), 'module 6.5840');
  writeFileSync(path.join(root, 'kvsrv1/kv.go'), 'package kvsrv\n');
  writeFileSync(path.join(root, 'kvsrv1/lock/lock.go'), `package lock\nfunc ${make}() {}\n`);
  const module = findModule(root);

  expect(
    [...createOverlay(module, (files) => files.map(() => [])).keys()].some((name) =>
      name.endsWith('lab4/lock.go'),
    ),
  ).toBe(isCalled);
  expect(lab2Notes(module, 'lab4')).toEqual(notes);
});
