import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { forStudent } from './student-report.ts';

test.each([
  ['class/a.ts', 'class/a.ts', 'a.ts'],
  ['class/a', 'class/a/src/raft.ts', 'src/raft.ts'],
  ['raft', 'raft', '.'],
  ['class/a.zip', '.faultlab/grade/class/a.zip/code/lab', 'lab'],
])('the commands for the submission %s work in the folder of its student', (name, file, own) => {
  const report = [
    `npx faultlab run raft/chaos --impl ${file}`,
    `npx faultlab test ${file} --tests clean`,
    `npx faultlab view .faultlab/grade/${name}/raft/chaos/1`,
  ];
  expect(forStudent(report.join('\n'), { name, file, tests: 'clean' }).split('\n')).toEqual([
    `npx faultlab run raft/chaos --impl ${own}`,
    `npx faultlab test ${own}`,
  ]);
});

test.each([
  ['class/a', 'class/a (makeRaft)', 'a (makeRaft)'],
  ['class/a.ts', 'uncaught error (class/a.ts:1:39)', 'uncaught error (a.ts:1:39)'],
  ['class/a.zip', 'class/a.zip: cannot be unpacked', 'a.zip: cannot be unpacked'],
  ['class/a.zip', '.faultlab/grade/class/a.zip/code: is empty', 'a.zip: is empty'],
  ['class/a', 'the test files in /staff/6.5840, on', 'the test files in 6.5840, on'],
  ['./class/a/', 'read class/a/handouts/lab.md#part', 'read handouts/lab.md#part'],
  ['class/a', `at ${resolve('class/a/src/kv.ts')}:5`, 'at src/kv.ts:5'],
  [resolve('../class/a'), 'at ../class/a/kv.ts:5', 'at kv.ts:5'],
  ['class/a (2)', 'at class/a\n   (2)/kv.ts:5', 'at kv.ts:5'],
  ['class/a', 'subclass/a/b and class/ab', 'subclass/a/b and class/ab'],
  ['raft', 'raft/chaos fails at raft/server.ts:5', 'raft/chaos fails at server.ts:5'],
])('in the report on %s, %j becomes %j', (name, text, expected) => {
  expect(forStudent(text, { name, file: name, tests: '/staff/6.5840' })).toBe(expected);
});
