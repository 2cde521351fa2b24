/** Completes the Raft skeleton part by part, as a student would, and runs each version. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { gradedTests } from '../../../tools/grade/grading.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { partialPlaygroundSpec } from '../../../framework/loader/live/playground-spec.ts';
import { findStubs } from '../../../framework/loader/user-code/node-stubs.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { labPacks } from '../../../scenarios/labs.ts';
import { userModules } from '../../../scenarios/node-user-modules.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-grown-');

/**
 * The student's methods, which replace those of the skeleton. A line that ends with the name of a
 * part is left out until that part.
 */
const METHODS = `
deadline = 0;
get last() { return this.snapshotIndex + this.log.length - 1; }
get others() { return [...this.peers.keys()].filter((i) => i !== this.me); }
at(index) { return this.log[index - this.snapshotIndex]; }
postpone() { this.deadline = this.env.monotonic() + this.env.random.between(300, 600); }
see(term) {
  if (term <= this.currentTerm) return;
  [this.currentTerm, this.votedFor, this.role] = [term, undefined, 'follower'];
  this.persist(); // 3C
}
follows(term) {
  this.see(term);
  if (term < this.currentTerm) return false;
  this.role = 'follower';
  this.postpone();
  return true;
}
async call(i, method, args) {
  const { currentTerm: term, role } = this;
  const reply = await this.peers[i].call(method, { term, ...args });
  this.see(reply?.term ?? 0);
  return term === this.currentTerm && role === this.role ? reply : undefined;
}
async runElectionTimer() {
  for (this.postpone(); ; await this.env.sleep(100)) {
    if (this.role === 'leader') this.broadcast();
    else if (this.env.monotonic() >= this.deadline) this.elect();
  }
}
elect() {
  [this.currentTerm, this.votedFor, this.role] = [this.currentTerm + 1, this.me, 'candidate'];
  this.persist(); // 3C
  this.postpone();
  const args = { candidateId: this.me, lastLogIndex: this.last, lastLogTerm: this.log.at(-1).term };
  let votes = 1;
  this.others.forEach(async (i) => {
    const reply = await this.call(i, 'RequestVote', args);
    if (!reply?.voteGranted || 2 * ++votes <= this.peers.length) return;
    this.role = 'leader';
    this.nextIndex = this.peers.map(() => this.last + 1);
    this.matchIndex = this.peers.map(() => 0);
    this.broadcast();
  });
}
requestVote({ term, candidateId, lastLogIndex, lastLogTerm }) {
  this.see(term);
  let voteGranted = term === this.currentTerm && (this.votedFor ?? candidateId) === candidateId;
  voteGranted &&= (lastLogTerm - this.log.at(-1).term || lastLogIndex - this.last) >= 0; // 3B
  if (voteGranted) this.votedFor = candidateId;
  if (voteGranted) this.persist(); // 3C
  if (voteGranted) this.postpone();
  return { term: this.currentTerm, voteGranted };
}
broadcast() { for (const i of this.others) void this.replicate(i); }
async replicate(i) {
  const prevLogIndex = this.nextIndex[i] - 1;
  if (prevLogIndex < this.snapshotIndex) return this.sendSnapshot(i); // 3D
  const entries = this.log.slice(prevLogIndex + 1 - this.snapshotIndex);
  const args = { prevLogIndex, prevLogTerm: this.at(prevLogIndex).term, entries };
  const reply = await this.call(i, 'AppendEntries', { ...args, leaderCommit: this.commitIndex });
  if (reply?.success) this.matched(i, prevLogIndex + entries.length); // 3B
  else if (reply) this.nextIndex[i] = reply.committed + 1; // 3B
}
matched(i, index) {
  this.matchIndex[i] = Math.max(this.matchIndex[i], index);
  this.nextIndex[i] = this.matchIndex[i] + 1;
  const stored = this.matchIndex.with(this.me, this.last).sort((a, b) => b - a);
  const majority = stored[this.peers.length >> 1];
  if (this.at(majority)?.term === this.currentTerm) this.commit(majority);
}
appendEntries({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
  const success = this.follows(term) && this.at(prevLogIndex)?.term === prevLogTerm;
  if (success && entries.some((entry, i) => this.at(prevLogIndex + 1 + i)?.term !== entry.term)) {
    this.log = [...this.log.slice(0, prevLogIndex + 1 - this.snapshotIndex), ...entries];
    this.persist(); // 3C
  }
  if (success) this.commit(Math.min(leaderCommit, prevLogIndex + entries.length)); // 3B
  return { term: this.currentTerm, success, committed: this.lastApplied };
}
commit(upTo) {
  this.commitIndex = Math.max(this.commitIndex, upTo);
  while (this.lastApplied < this.commitIndex) {
    const index = ++this.lastApplied;
    this.apply({ kind: 'command', index, command: this.at(index).command });
  }
}
append(command) {
  if (this.role !== 'leader') return;
  this.log.push({ term: this.currentTerm, command });
  this.persist(); // 3C
  this.broadcast();
}
start(command) { this.append(command); return { index: this.last, ...this.getState() }; } // 3B
persist(snapshot = this.persister.readSnapshot()) {
  const state = [this.currentTerm, this.votedFor, this.log, this.snapshotIndex];
  this.persister.save(JSON.stringify(state), snapshot);
}
constructor(...args) {
  super(...args);
  const state = this.persister.readState();
  if (state) [this.currentTerm, this.votedFor, this.log, this.snapshotIndex] = JSON.parse(state);
  this.lastApplied = this.snapshotIndex;
}
compact(index, term, snapshot) {
  if (index <= this.snapshotIndex) return;
  const rest = this.at(index)?.term === term ? this.log.slice(index + 1 - this.snapshotIndex) : [];
  [this.log, this.snapshotIndex] = [[{ term, command: null }, ...rest], index];
  this.persist(snapshot);
}
snapshot(index, snapshot) { this.compact(index, this.at(index)?.term, snapshot); } // 3D
async sendSnapshot(i) {
  const args = { lastIncludedIndex: this.snapshotIndex, lastIncludedTerm: this.log[0].term };
  args.snapshot = this.persister.readSnapshot();
  if (await this.call(i, 'InstallSnapshot', args)) this.matched(i, args.lastIncludedIndex);
}
installSnapshot({ term, lastIncludedIndex: index, lastIncludedTerm, snapshot }) {
  if (this.follows(term) && index > this.lastApplied) {
    this.compact(index, lastIncludedTerm, snapshot);
    this.commitIndex = this.lastApplied = index;
    this.apply({ kind: 'snapshot', index, term: lastIncludedTerm, snapshot });
  }
  return { term: this.currentTerm };
}`;

type Edit = readonly [find: string, replacement: string];

let versions = 0;

/** Writes the skeleton as it is after `part` and the edits, and returns the file's path. */
function grownTo(part: string, ...edits: readonly Edit[]): string {
  const skeleton = readFileSync(packageFile('examples/skeletons/labs/raft.ts'), 'utf8');
  const lines = METHODS.split('\n').filter((line) => (/3[B-D]$/.exec(line)?.[0] ?? '') <= part);
  let source = `${skeleton}\nclass Grown extends MyRaft {${lines.join('\n')}}`;
  for (const [find, replacement] of [['new MyRaft', 'new Grown'], ...edits]) {
    expect(source).toContain(find);
    source = source.replace(find, replacement);
  }
  const file = join(folder, `raft-${++versions}.ts`);
  writeFileSync(file, source);
  return file;
}

const registry = new Registry(labPacks);

async function run(impl: string, scenario: string): Promise<RunResult> {
  const fixture = await Fixture.open(registry, { scenario, impl, overrides: {} }, userModules);
  return (await fixture.run({ from: { seed: '1' }, isTraced: false })).result;
}

const testsOf = (part: string): string[] =>
  gradedTests(labPacks, [part], ['makeRaft']).map(({ scenario }) => scenario);

test.each([
  ['3A', testsOf('3A')],
  ['3B', testsOf('3B')],
  ['3C', ['TestPersist23C', 'raft/forgetful-voter', 'raft/forgotten-entry']],
  ['3D', ['raft/snapshot-shapes', 'raft/crash-at-save', 'TestSnapshot4C']],
])('part %s passes with all invariants, and without any later part', async (part, scenarios) => {
  const file = grownTo(part);
  for (const scenario of scenarios) {
    const { verdict, reason, unchecked } = await run(file, scenario);
    expect({ verdict, unchecked }, `${scenario}: ${reason}`).toEqual({ verdict: 'pass' });
  }
});

test.each<[string, Edit, string]>([
  ['a leader commits only', ['stored[this.peers.length >> 1]', 'stored[0]'], 'TestBackup3B'],
  ['Leader Append-Only', ['this.log.push(', 'this.log.splice(1, 1, '], 'TestBasicAgree3B'],
  ['survive a crash', ['if (state)', 'if (false)'], 'TestPersist13C'],
])("the skeleton's view reveals a violation of '%s'", async (check, edit, scenario) => {
  expect(JSON.stringify(await run(grownTo('3C', edit), scenario))).toContain(check);
});

test('free play opens a run without commands until part 3B is written', () => {
  const stubs = findStubs([packageFile('examples/skeletons/labs/raft.ts')]).map(({ part }) => part);
  const scenarioAfter = (done: string): string | undefined =>
    partialPlaygroundSpec(
      labPacks[2]!,
      stubs.filter((part) => part > done),
    )?.scenario;

  expect(scenarioAfter('3A')).toBe('raft/election-chaos');
  expect(scenarioAfter('3B')).toBeUndefined();
});

const NO_VIEW: Edit = ['view(): RaftView', 'unused(): RaftView'];

test.each<[string, Edit]>([
  ['no view', NO_VIEW],
  ['different roles', ['role: this.role,', "role: 'follower',"]],
  ['different terms', ['currentTerm: this.currentTerm,', 'currentTerm: 0,']],
  ['not the placeholder', ['logView(this.log, this.snapshotIndex)', 'logView(this.log)']],
  ['not the placeholder', ['logView(this.log,', 'logView(this.log.slice(1),']],
  ['not a result of logView', ['logView(this.log, this.snapshotIndex)', 'this.log']],
])(
  'a correct Raft with an unusable view passes, and the result says "%s"',
  async (reason, edit) => {
    expect(await run(grownTo('3D', edit), 'raft/only-snapshot')).toMatchObject({
      verdict: 'pass',
      unchecked: [expect.stringContaining(reason)],
    });
  },
);

test.each(['raft/forgetful-voter', 'raft/first-votes', 'raft/story-votes-are-kept'])(
  '%s catches a vote that only the next heartbeat persists',
  async (scenario) => {
    const file = grownTo(
      '3C',
      NO_VIEW,
      ['if (voteGranted) this.persist();', ''],
      ['return true;', 'this.persist(); return true;'],
    );
    expect((await run(file, scenario)).reason).toMatch(/voted for both/);
  },
);
