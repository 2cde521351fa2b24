import { expect, test } from 'vitest';
import { fixedLeader, labsOf2024, withFiles } from '../testing/node-solutions.ts';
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
  ['a Start with a term', ELECTIONS.replace('term := -1', 'term := rf.term'), '3B:3 3C:9 3D:12'],
  ['a Start with an index', ELECTIONS.replace('term := -1', 'index++'), '3C:9 3D:12'],
  ['a Start that appends', ELECTIONS.replace('term := -1', 'rf.add(command)'), '3C:9 3D:12'],
  [
    'a Start that prints',
    ELECTIONS.replace('term := -1', 'DPrintf("%d", index, command)'),
    '3B:3 3C:9 3D:12',
  ],
  ['a double assignment', ELECTIONS.replace('index := -1', 'a, index := 0, -1'), '3B:3 3C:9 3D:12'],
  ['a second return', ELECTIONS.replace('term := -1', 'if ok { return 1, 1, ok }'), '3C:9 3D:12'],
  ['a timer', `${ELECTIONS}func (t *Timer) Start() int { return 1 }`, '3B:3 3C:9 3D:12'],
  [
    'a touched Snapshot',
    ELECTIONS.replace('{}', '{ _ = index; rf.snapshot = nil }'),
    '3B:3 3C:9 3D:12',
  ],
  ['a Snapshot that delegates', ELECTIONS.replace('{}', '{ rf.dump(snapshot) }'), '3B:3 3C:9'],
  ['a persist that only locks', ELECTIONS.replace('//', 'rf.mu.Lock() //'), '3B:3 3C:9 3D:12'],
  ['a save in an import', ELECTIONS.replace('\n', '; import "6.5840/store"\n'), '3B:3 3D:12'],
  ['a persist that forgets to save', ELECTIONS.replace('//', 'rf.encode() //'), '3B:3 3D:12'],
  ['a save elsewhere', `${ELECTIONS}func save(p *P) { p.Save(nil, nil) }`, '3B:3 3D:12'],
  [
    'an empty Snapshot of another type',
    `${ELECTIONS.replace('{}', '{ rf.trim(index) }')}func (l *Log) Snapshot() {}`,
    '3B:3 3C:9',
  ],
] as const)('finds the unwritten parts of a Raft with %s', ([, source, expected]) => {
  const tester = 'package raft\nfunc restart(p *P) { p.Save(nil, nil) }';
  const folder = withFiles(fixedLeader, {
    'raft1/raft.go': source,
    'raft1/server.go': tester,
    'store/store.go': tester,
  });

  const stubs = findGoStubs(findModule(folder));

  expect(stubs.map(({ part, line }) => `${part}:${line}`).join(' ')).toBe(expected);
});

test.for([
  ['_ = message.Snapshot', '3D 4C'],
  ['kv.rf.Size()', '3D 4C'],
  ['kv.rf.Snapshot(1, data)', '3D'],
  ['kv.rf.Cut(1, data)', ''],
  ['kv.persister.Save(state, data)', ''],
] as const)('a service of 2024 that runs %s leaves "%s" unwritten', ([statement, expected]) => {
  const folder = withFiles(labsOf2024, {
    'raft/raft.go': `package raft
      func (rf *Raft) GetState() (int, bool) { return 1, true }
      func (rf *Raft) Snapshot(index int, snapshot []byte) {}
      func (rf *Raft) Size() int { return 1 }
      func (rf *Raft) Cut(index int, snapshot []byte) { rf.log = rf.log[index:] }`,
    'kvraft/apply.go': `package kvraft\nfunc (kv *KVServer) apply() { ${statement} }`,
  });

  const parts = findGoStubs(findModule(folder)).map(({ part }) => part);

  expect(parts.join(' ')).toBe(expected);
});
