import { expect, test } from 'vitest';
import { tracedModule, withFiles } from '../testing/node-solutions.ts';
import { describeLogging, LogChoice } from './node-logging.ts';
import { findModule } from './node-module.ts';

const module = findModule(
  withFiles(tracedModule(), {
    'kvraft1/util.go': 'package kvraft\nconst Debug = false\nconst Level = 0\n',
    'raft1/util.go': 'package raft\nconst Chatty = false\n',
    'shared/util.go': 'package shared\nconst Verbose = false\n',
  }),
);

test.each([
  [true, 'kvraft1 Debug, shared Verbose'],
  ['raft', 'kvraft1 Debug, raft1 Debug, shared Verbose'],
  ['Debug', 'kvraft1 Debug'],
  ['Chatty', 'raft1 Chatty'],
  ['raft1,Level=2', 'kvraft1 Level, raft1 Debug'],
] as const)('in lab 4, --log %s sets %s', (log, expected) => {
  const { logSwitches = [] } = new LogChoice(module, log).moduleFor(4);
  const names = logSwitches.map(({ file, name }) => `${file.split('/')[0]} ${name}`);
  expect(names.toSorted().join(', ')).toBe(expected);
});

test('a report says how to add a package whose logging is off', () => {
  const choice = new LogChoice(module, true);
  expect(describeLogging(choice.switches, choice.moduleFor(4))).toContain('use --log raft1.');
});
