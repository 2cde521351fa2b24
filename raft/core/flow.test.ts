import { expect, test } from 'vitest';
import { answered, leader, log, persisted, started, voted } from '../testing/build.ts';
import { paperRules } from '../testing/paper-rules.ts';
import { Core } from './core.ts';
import type { Effects } from './effects.ts';
import type { AppendEntriesArgs } from './messages.ts';
import { NOTHING } from './state.ts';

test.each([
  [true, [[], [1, 2], [3], []]],
  [false, [[], [], [], []]],
])('if announcesCommit is %s, acknowledgements send the commit to %j', (announces, expected) => {
  const core = new Core({ ...paperRules, announcesCommit: () => announces }, 0, 5, NOTHING);
  core.step({ type: 'ElectionTimeout' });
  persisted(core);
  for (const from of [1, 2]) voted(core, from);
  started(core);

  // The second reply commits the entry, the third is late, and the fourth is a duplicate.
  const sent = [1, 2, 3, 3].map((from) => answered(core, from, { entries: log(1) }).requests);

  expect(sent).toMatchObject(
    expected.map((all) => all.map((to) => ({ to, args: { entries: [], leaderCommit: 1 } }))),
  );
});

const LARGE = 'x'.repeat(2000);

/** Returns the AppendEntries requests of a step to server 1. */
function sentBy({ requests }: Effects): AppendEntriesArgs[] {
  return requests.filter(({ to }) => to === 1).map(({ args }) => args as AppendEntriesArgs);
}

const beat = (core: Core): AppendEntriesArgs => sentBy(core.step({ type: 'HeartbeatTimeout' }))[0]!;

function failed(core: Core, args: AppendEntriesArgs): Effects {
  return core.step({ type: 'Reply', from: 1, method: 'AppendEntries', args, reply: undefined });
}

function lacksAll(core: Core, args: Partial<AppendEntriesArgs>): Effects {
  return answered(core, 1, args, { success: false, conflictTerm: 0, conflictIndex: 1 });
}

test('a heartbeat asks whether a large batch has arrived, and a rejection repeats it once', () => {
  const core = leader();
  const batch = sentBy(started(core, LARGE));
  const probes = [beat(core), beat(core)];

  for (const probe of probes) expect(probe).toMatchObject({ prevLogIndex: 1, entries: [] });
  expect(probes.map((probe) => sentBy(lacksAll(core, probe)))).toEqual([batch, []]);
});

test('a large batch is not repeated if only its reply was lost', () => {
  const core = leader();
  const [probe] = sentBy(failed(core, sentBy(started(core, LARGE))[0]!));

  expect(sentBy(started(core, 'y'))).toEqual([]);
  expect(sentBy(answered(core, 1, probe!))).toMatchObject([{ entries: [{ command: 'y' }] }]);
  expect(core.state.commitIndex).toBe(1);
});

test('an unreachable follower gets only heartbeats, until it replies', () => {
  const core = leader();
  started(core);
  for (let time = 0; time < 2; time++) failed(core, beat(core));

  for (let time = 0; time < 10; time++) {
    const heartbeat = beat(core);
    expect(heartbeat.entries).toEqual([]);
    expect([failed(core, heartbeat), started(core)].flatMap(sentBy)).toEqual([]);
  }
  expect(sentBy(lacksAll(core, beat(core)))[0]!.entries).toHaveLength(11);
});

test.each([
  [1, 0, [3, 6, 12, 24]],
  [2, 0, [3, 3, 3, 3]],
  [2, 1, [3, 6, 12, 24]],
  [6, 5, [3, 6, 12, 24]],
  [6, 4, [3, 3, 3, 3]],
])('batches that take %d heartbeats, %d for the disk, have %j entries', (beats, disk, expected) => {
  const core = leader({ entries: Array.from({ length: 50 }, () => ({ term: 1, command: LARGE })) });
  let [batch] = sentBy(lacksAll(core, { prevLogIndex: 50 }));

  for (const length of expected) {
    expect(batch!.entries).toHaveLength(length);
    for (let time = 0; time < beats; time++) beat(core);
    [batch] = sentBy(answered(core, 1, batch!, { diskBeats: disk }));
  }
});
