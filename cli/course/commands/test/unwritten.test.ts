import { expect, test } from 'vitest';
import { findModule } from '../../../../tools/go/build/node-module.ts';
import type { CourseTest } from '../../../../tools/go/course/node-test-suite.ts';
import { fixedLeader, withFiles } from '../../../../tools/go/testing/node-solutions.ts';
import { unwrittenLines } from './unwritten.ts';

const END_OF_3B = `package raft
func (rf *Raft) Start(command any) (int, int, bool) { return rf.add(command) }
func (rf *Raft) persist() {}
func (rf *Raft) Snapshot(index int, snapshot []byte) {}
`;

test('names each unwritten part once, unless no test depends on it', () => {
  const module = findModule(withFiles(fixedLeader, { 'raft1/raft.go': END_OF_3B }));
  const linesFor = (...parts: string[]): string[] =>
    unwrittenLines(
      module,
      parts.map((part) => ({ part }) as CourseTest),
    );

  expect(linesFor('3A', '3B')).toEqual([]);
  expect(linesFor('3A', '3C', '3C', '3D')).toEqual([
    expect.stringMatching(/lab 3C is not written yet \(.*raft\.go:3\)$/),
    expect.stringMatching(/lab 3D is not written yet \(.*raft\.go:4\)$/),
  ]);
  expect(linesFor('4A', '4B')).toEqual([expect.stringContaining('lab 3C')]);
  expect([linesFor('4C'), linesFor('5A')].map((lines) => lines.length)).toEqual([2, 2]);
});
