import { expect, test } from 'vitest';
import { fixedLeader, withFiles } from '../testing/node-solutions.ts';
import { findModule } from './node-module.ts';
import { findGoStubs } from './node-unwritten.ts';

const ELECTIONS = `package raft
func (rf *Raft) RequestVote(args *Args, reply *Reply) { reply.Granted = true }
func (rf *Raft) Start(command any) (int, int, bool) {
  index := -1
  term := -1
  isLeader := true
  return index, term, isLeader
}
func (rf *Raft) persist() {
  // rf.persister.Save(state, nil)
}
func (rf *Raft) Snapshot(index int, snapshot []byte) {}
`;

test.for([
  ['only elections', ELECTIONS, '3B:3 3C:9 3D:12'],
  ['Windows line endings', ELECTIONS.replaceAll('\n', '\r\n'), '3B:3 3C:9 3D:12'],
  ['a Start with code', ELECTIONS.replace('term := -1', 'term := rf.term'), '3C:9 3D:12'],
  ['a persist that forgets to save', ELECTIONS.replace('//', 'rf.encode() //'), '3B:3 3D:12'],
  ['a save elsewhere', `${ELECTIONS}func save(p *P) { p.Save(nil, nil) }`, '3B:3 3D:12'],
  [
    'an empty Snapshot of another type',
    `${ELECTIONS.replace('{}', '{ rf.trim(index) }')}func (l *Log) Snapshot() {}`,
    '3B:3 3C:9',
  ],
] as const)('finds the unwritten parts of a Raft with %s', ([, source, expected]) => {
  const tester = 'package raft\nfunc restart(p *P) { p.Save(nil, nil) }';
  const folder = withFiles(fixedLeader, { 'raft1/raft.go': source, 'raft1/server.go': tester });

  const stubs = findGoStubs(findModule(folder));

  expect(stubs.map(({ part, line }) => `${part}:${line}`).join(' ')).toBe(expected);
});
